/** A second, simple implementation of a cluster's `prefix`, on whole states. */

import type { Signature } from "@quorate/core";
import type { Envelope, OutsideInput } from "../cluster/cluster.ts";
import type { PrefixStep } from "../cluster/prefix.ts";

/** A state with its messages in the order of sending. */
type WithNetwork = { readonly network: readonly Envelope<Signature>[] };

/** What the naive cluster can do to a state. Each event throws a RangeError if it can't happen. */
export interface NaiveEvents<T> {
  input(state: T, node: string, input: OutsideInput<Signature>): T;
  stop(state: T, node: string): T;
  restart(state: T, node: string): T;
  /** The state after one write to a disk; null if nothing is unwritten. */
  write(state: T): T | null;
  /** The positions of the messages that can arrive, in ascending order. */
  arrivals(state: T): readonly number[];
}

/** @throws RangeError if a step can't happen */
export function afterPrefix<T extends WithNetwork>(
  first: T,
  prefix: readonly PrefixStep<Signature>[],
  events: NaiveEvents<T>,
): T {
  const written = (before: T): T => {
    let state = before;
    for (let next = events.write(state); next !== null; next = events.write(state)) state = next;
    return state;
  };
  const after = (before: T, step: PrefixStep<Signature>): T => {
    if ("timeout" in step) return events.input(before, step.node, { type: "timeout", timer: step.timeout });
    if ("request" in step) return events.input(before, step.node, { type: "request", request: step.request });
    if ("stop" in step) return events.stop(before, step.stop);
    if ("restart" in step) return events.restart(before, step.restart);
    if ("lose" in step) {
      const { lose } = step;
      if (lose !== "all" && !before.network.some(lose)) throw new RangeError("No such message is in flight.");
      return { ...before, network: before.network.filter((sent) => lose !== "all" && !lose(sent)) };
    }
    for (let state = before; ;) {
      const { network } = state;
      const at =
        events
          .arrivals(state)
          .find((index) => step.deliver === "all" || step.deliver(network[index] as Envelope<Signature>)) ?? -1;
      const next = network[at];
      if (next === undefined && (state === before || step.until !== undefined))
        throw new RangeError("No such message can arrive.");
      if (next === undefined || step.until?.(next) === true) return state;
      const rest = { ...state, network: network.toSpliced(at, 1) };
      state = written(events.input(rest, next.to, { type: "receive", from: next.from, message: next.message }));
    }
  };
  return prefix.reduce((state, step) => written(after(written(state), step)), first);
}
