import type { NodeId, Signature } from "../protocol.ts";
import type { Cluster } from "./cluster.ts";

/** Delivers the messages between `nodes` in order, until one of the type `until` is next. All others stay in flight. */
export function exchange<S extends Signature>(
  cluster: Cluster<S>,
  nodes: readonly NodeId[],
  until?: S["message"]["type"],
): void {
  for (;;) {
    const next = cluster.inFlight.find(({ from, to }) => nodes.includes(from) && nodes.includes(to));
    if (next === undefined || next.message.type === until) return;
    cluster.remove(next);
    cluster.deliver(next);
  }
}
