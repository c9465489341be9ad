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

/** The results of projections, see `projection`, computed once for each local state. */
export class ProjectedNodes {
  /** By id, the results as functions receive them. */
  readonly results: GivenValues<unknown>;
  readonly #table: Table<unknown>;
  readonly #views: NodeViews;
  readonly #recorder: Recorder;
  readonly #hasher: Hasher;
  /** By projection and node: local state to result. */
  readonly #known = new WeakMap<Projection, IdMap[]>();

  constructor(views: NodeViews, recorder: Recorder, hasher: Hasher) {
    this.#table = new Table("a projection", hasher);
    this.#views = views;
    this.#recorder = recorder;
    this.#hasher = hasher;
    this.results = new GivenValues(recorder, (id) => recorder.give(this.#table.value(id)));
  }

  /** By local state of a node, the ids of a projection's results so far. */
  resultsOf(projection: Projection, node: number): IdMap {
    let byNode = this.#known.get(projection);
    if (byNode === undefined) this.#known.set(projection, (byNode = []));
    return (byNode[node] ??= new IdMap());
  }

  /** The id of a projection's result for a node in a local state. */
  resultOf(projection: Projection, node: number, local: number): number {
    const known = this.resultsOf(projection, node);
    const found = known.get(local);
    if (found !== ABSENT) return found;
    const id = this.#project(projection, this.#views.view(node, local));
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
