/** The properties of a transition's effect on its own node. */

import type { Signature } from "@quorate/core";
import type { FingerprintedCursor, Predicate } from "../engine/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { named } from "../engine/named.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { isEqual } from "../values/equal.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { callTwice, EvaluationError, givenBoolean } from "../values/purity.ts";
import type { Cluster, NodeView } from "./cluster.ts";
import type { NodeViews } from "./node-views.ts";

type NodeStepProperties = NonNullable<Cluster["options"]["nodeSteps"]>;
type NodeStepProperty = readonly [name: string, holds: NodeStepProperties[string]];
type NodeStepViews = [before: NodeView<Signature>, after: NodeView<Signature>];

export class NodeSteps {
  readonly #properties: readonly NodeStepProperty[];
  readonly #views: NodeViews;
  readonly #orders: FieldOrders;
  readonly #missingFields: MissingFields | null;
  /** Whether any step so far breaks a property. Until then the predicates need not call them. */
  #isAnyBroken = false;
  /** By node: the pairs of local states that keep all properties. Many happenings lead from one to the same other one. */
  readonly #kept: PairMap[] = [];
  /** What properties have thrown, by step. */
  readonly #errors = new Map<string, EvaluationError>();

  constructor(
    properties: NodeStepProperties | undefined,
    views: NodeViews,
    orders: FieldOrders,
    missingFields: MissingFields | null = null,
  ) {
    this.#missingFields = missingFields;
    this.#properties = Object.entries(properties ?? {});
    this.#views = views;
    this.#orders = orders;
  }

  /**
   * Whether a node's step from one local state to another breaks a property, or makes one throw. The error is kept for the predicates:
   * the step may be computed only to look ahead, such as a timeout beyond its budget.
   */
  isBroken(node: number, before: number, after: number): boolean {
    if (this.#properties.length === 0 || before === after) return false;
    const kept = (this.#kept[node] ??= new PairMap());
    if (kept.get(before, after) !== ABSENT) return false;
    const views = this.#viewsOf(node, before, after);
    try {
      if (views === null || this.#properties.every((property) => this.#keeps(property, views))) {
        kept.add(before, after, 0);
        return false;
      }
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      this.#errors.set(`${node} ${before} ${after}`, error);
    }
    this.#isAnyBroken = true;
    return true;
  }

  /** The properties, each checked for all nodes whose local states differ between `from` and `to`. */
  predicates(nodes: number, from: FingerprintedCursor, to: Cursor): readonly Predicate[] {
    const locals = Array.from({ length: nodes }, (_, node) => node);
    return this.#properties.map((property) => ({
      name: property[0],
      test: () =>
        !this.#isAnyBroken ||
        locals.every((node) => {
          const [before, after] = [from.words[from.at + node] as number, to.words[to.at + node] as number];
          const error = this.#errors.get(`${node} ${before} ${after}`);
          if (error !== undefined) throw error;
          const views = this.#viewsOf(node, before, after);
          return views === null || this.#keeps(property, views);
        }),
    }));
  }

  /** A node before and after a step, as properties see it; null if they see no difference. */
  #viewsOf(node: number, before: number, after: number): NodeStepViews | null {
    if (before === after) return null;
    const views = [this.#views.view(node, before), this.#views.view(node, after)] satisfies NodeStepViews;
    return isEqual(views[0], views[1]) ? null : views;
  }

  #keeps([name, holds]: NodeStepProperty, views: NodeStepViews): boolean {
    const answer = (before: NodeView<Signature>, after: NodeView<Signature>): boolean =>
      givenBoolean(withNamedViews(holds, before, after));
    const reader = `the node step property ${name}`;
    const isKept = callTwice(reader, views, answer, { orders: this.#orders });
    this.#missingFields?.watch(reader, views, holds);
    return isKept;
  }
}

/** Calls a property with views that reject unknown fields, unless it needs the plain ones: `structuredClone` takes no others. */
function withNamedViews(holds: NodeStepProperty[1], ...[before, after]: NodeStepViews): unknown {
  try {
    return holds(named("a node", before), named("a node", after));
  } catch (error) {
    if (error instanceof Error && error.name === "DataCloneError") return holds(before, after);
    throw error;
  }
}
