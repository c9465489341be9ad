import type { Signature } from "@quorate/core";
import { IdMap } from "../engine/id-map.ts";
import { named } from "../engine/named.ts";
import { ABSENT } from "../engine/pair-map.ts";
import type { Recorder } from "../engine/recorder.ts";
import { Table } from "../engine/table.ts";
import { GivenValues } from "../engine/views.ts";
import type { Hasher } from "../values/hash.ts";
import { callTwice, internResult, Restart } from "../values/purity.ts";
import type { NodeView } from "./cluster.ts";
import type { NodeViews } from "./node-views.ts";

/** See `projection`. */
export type Projection = (node: NodeView<Signature>) => unknown;

/** Where a projection comes from. */
interface Origin {
  /** The first evaluation that has used it. */
  readonly evaluation: number;
  /** Whether another one has used it too. If not, the function may make it in each call. */
  isLasting: boolean;
}

/** A projection with its results so far. */
export class ProjectionUse {
  readonly projection: Projection;
  readonly origin: Origin;
  readonly #byNode: IdMap[] = [];

  constructor(projection: Projection, origin: Origin) {
    this.projection = projection;
    this.origin = origin;
  }

  /** By local state of a node, the ids of the results. */
  resultsOf(node: number): IdMap {
    return (this.#byNode[node] ??= new IdMap());
  }
}

/** The results of projections, see `projection`, computed once for each local state. */
export class ProjectedNodes {
  /** By id, the results as functions receive them. */
  readonly results: GivenValues<unknown>;
  readonly #table: Table<unknown>;
  readonly #views: NodeViews;
  readonly #recorder: Recorder;
  readonly #hasher: Hasher;
  readonly #firstUses = new WeakMap<Projection, ProjectionUse>();

  constructor(views: NodeViews, recorder: Recorder, hasher: Hasher) {
    this.#table = new Table("a projection", hasher);
    this.#views = views;
    this.#recorder = recorder;
    this.#hasher = hasher;
    this.results = new GivenValues(recorder, (id) => recorder.give(this.#table.value(id)));
  }

  /** Called each time that a function uses a projection, in whichever state. Those that last share their results. */
  useOf(projection: Projection): ProjectionUse {
    const { evaluation } = this.#recorder;
    const first = this.#firstUses.get(projection);
    if (first === undefined) {
      const use = new ProjectionUse(projection, { evaluation, isLasting: false });
      this.#firstUses.set(projection, use);
      return use;
    }
    const { origin } = first;
    origin.isLasting ||= origin.evaluation !== evaluation;
    // The function may have changed the projection's variables since the last use, so this one gets its own results.
    return origin.isLasting ? first : new ProjectionUse(projection, origin);
  }

  /** The id of a projection's result for a node in a local state. */
  resultOf(use: ProjectionUse, node: number, local: number): number {
    const known = use.resultsOf(node);
    const found = known.get(local);
    if (found !== ABSENT) return found;
    const id = this.#project(use.projection, this.#views.view(node, local));
    known.set(local, id);
    return id;
  }

  #project(projection: Projection, node: NodeView<Signature>): number {
    const name = "a projection of the nodes";
    let hasThrown = false;
    const project = (view: NodeView<Signature>): unknown => {
      try {
        return projection(named("a node", view));
      } catch (error) {
        hasThrown = true;
        throw error;
      }
    };
    const orders = this.#hasher.fieldOrders;
    try {
      const result = this.#recorder.apart(() => callTwice(name, [node], project, { orders }));
      const id = internResult(name, [node], this.#table, result);
      this.#recorder.apart(() => this.#hasher.missingFields?.watch<[NodeView<Signature>]>(name, [node], projection));
      return id;
    } catch (error) {
      // The property may catch what it throws, so it is then called as any other function.
      return this.#recorder.refuse(hasThrown ? new Restart("a projection throws") : error);
    }
  }
}
