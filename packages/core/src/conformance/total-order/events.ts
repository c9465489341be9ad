/** The events of a cluster with a total order protocol, as plain data that fast-check generates and shrinks. */

import * as fc from "fast-check";
import type { NodeId, Signature } from "../../protocol.ts";
import type { RequestBeyond } from "../../total-order/index.ts";
import { arbitrarySchedule } from "../schedule.ts";
import type { OrderSubject, TimerUse } from "./subject.ts";

/**
 * An event.
 *
 * - flow: all disks write, and up to `count` messages arrive, the oldest first, or in any order unless `shuffle` is 0. After
 *   each `bounce` of them, if that is not 0, the receiver crashes once it has answered, and restarts
 * - fire: a timer of that name fires at `count` nodes
 * - partition: messages between `side` and the others are lost from now on; heal: no longer
 * - ask: a request, mostly to a leader. Commands, ids and snapshots are filled in then
 */
export type OrderEvent<S extends Signature> =
  | { readonly type: Performed; readonly which: number }
  | { readonly type: "flow"; readonly count: number; readonly shuffle: number; readonly bounce: number }
  | { readonly type: "fire"; readonly timer: S["timer"]; readonly which: number; readonly count: number }
  | { readonly type: "partition"; readonly side: readonly NodeId[] }
  | { readonly type: "heal" }
  | { readonly type: "ask"; readonly which: number; readonly request: Asked<S> };

/** The events that the in-memory cluster performs itself. */
type Performed = "deliver" | "persist" | "flush" | "start" | "duplicate" | "lose" | "crash";

/** A request without the parts that `Clients` fills in. */
export type Asked<S extends Signature> = CommonAsked | RequestBeyond<S>;

export type CommonAsked =
  | { readonly type: "broadcast"; readonly count: number }
  | { readonly type: "read" }
  | { readonly type: "compact"; readonly keep: number };

const WHICH_MAX = 2 ** 20 - 1;

/** The frequency of each event. Crashes are rare and messages flow, or nothing would ever be committed. */
const PERFORMED: { readonly [type in Performed]: number } = {
  deliver: 20,
  persist: 8,
  flush: 6,
  start: 6,
  duplicate: 5,
  lose: 3,
  crash: 1,
};

/** Any list of up to `lengthMax` events in a cluster of `nodes`; all lengths are equally likely. */
export function orderSchedules<S extends Signature>(
  subject: OrderSubject<S>,
  nodes: readonly NodeId[],
  lengthMax: number,
): fc.Arbitrary<readonly OrderEvent<S>[]> {
  return fc.noBias(arbitrarySchedule(events(subject, nodes), lengthMax));
}

function events<S extends Signature>(subject: OrderSubject<S>, nodes: readonly NodeId[]): fc.Arbitrary<OrderEvent<S>> {
  const which = fc.nat(WHICH_MAX);
  const timers: readonly (readonly [S["timer"], TimerUse])[] = Object.entries<TimerUse>(subject.timers);
  return fc.oneof(
    ...Object.entries(PERFORMED).map(([type, weight]) => ({
      arbitrary: fc.record({ type: fc.constant(type as Performed), which }),
      weight,
    })),
    ...timers.map(([timer, { weight }]) => ({
      arbitrary: fc.record({
        type: fc.constant("fire" as const),
        timer: fc.constant(timer),
        which,
        count: fc.constantFrom(1, 1, 2, 3),
      }),
      weight,
    })),
    {
      arbitrary: fc.record({
        type: fc.constant("flow" as const),
        count: fc.oneof(fc.nat(8), fc.nat(60), fc.nat(60)),
        shuffle: fc.oneof(fc.constant(0), which),
        bounce: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 8 })),
      }),
      weight: 24,
    },
    { arbitrary: fc.record({ type: fc.constant("partition" as const), side: fc.subarray([...nodes]) }), weight: 1 },
    { arbitrary: fc.constant({ type: "heal" } as const), weight: 2 },
    { arbitrary: fc.record({ type: fc.constant("ask" as const), which, request: asked(subject, nodes) }), weight: 24 },
  );
}

function asked<S extends Signature>(subject: OrderSubject<S>, nodes: readonly NodeId[]): fc.Arbitrary<Asked<S>> {
  return fc.oneof(
    {
      arbitrary: fc.record({ type: fc.constant("broadcast" as const), count: fc.integer({ min: 1, max: 10 }) }),
      weight: 11,
    },
    // More than the limit of uncommitted entries in some clusters.
    {
      arbitrary: fc.record({ type: fc.constant("broadcast" as const), count: fc.integer({ min: 11, max: 20 }) }),
      weight: 1,
    },
    { arbitrary: fc.constant({ type: "read" } as const), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), keep: fc.nat(20) }), weight: 3 },
    ...subject.ownRequests(nodes),
  );
}
