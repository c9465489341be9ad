/**
 * The property `acknowledgedStays`: while a node is in an epoch, its log is as long as the leader of that epoch has ever counted. A
 * running node relies on this: if its log is shorter, its disk has lost entries.
 */

import { lastIndex } from "../../log/index.ts";
import type { NodeId, Signature, State } from "../../protocol.ts";
import type { Node } from "../cluster.ts";
import { demand } from "./subject.ts";
import type { LogView } from "./subject.ts";

export class Acknowledged<S extends Signature> {
  readonly #view: LogView<S>;
  /** The highest index that a leader has counted, by node and epoch. */
  readonly #counted = new Map<string, number>();

  constructor(view: LogView<S>) {
    this.#view = view;
  }

  /** Called with the state after each step. */
  onStep(id: NodeId, state: State<S>, nodes: readonly Node<S>[]): void {
    const epoch = this.#view.epoch(state.durable);
    for (const { node, match } of this.#view.matches(state)) {
      const place = `${node}@${epoch}`;
      this.#counted.set(place, Math.max(match, this.#counted.get(place) ?? 0));
    }
    this.#demandKept(id, state.durable);
    for (const node of nodes) this.#demandKept(node.id, node.disk);
  }

  #demandKept(id: NodeId, durable: S["durable"]): void {
    const epoch = this.#view.epoch(durable);
    const counted = this.#counted.get(`${id}@${epoch}`) ?? 0;
    const last = lastIndex(this.#view.log(durable));
    demand(
      last >= counted,
      "acknowledgedStays",
      `${id} has ${last} entries, and the leader of ${epoch} counts ${counted}`,
    );
  }
}
