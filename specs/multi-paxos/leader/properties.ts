/** The properties of a cluster that n1 leads at first, and whose clients read at n2. */

import type { ClusterState } from "@quorate/checker";
import { leaderOf } from "@quorate/core/multi-paxos";
import type { Leader, MultiPaxos } from "@quorate/core/multi-paxos";
import type { ReadHistory } from "../../shared/reads.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";

export type Histories = { readonly totalOrder: TotalOrderHistory; readonly reads: ReadHistory };

type View = ClusterState<MultiPaxos, Histories>;

export const witnesses = {
  delivered: (s: View): boolean => s.history.totalOrder.order.length > 0,

  /** The proposals of two lost messages are sent again in one. */
  resentTogether: (s: View): boolean =>
    firstLeader(s)?.progress.some(
      (of) => of.type === "stream" && of.inflight.some(({ after, last }) => last > after + 1),
    ) ?? false,

  /** The leader takes commands again, while its request to take over may still arrive. */
  transferGivenUp: (s: View): boolean =>
    firstLeader(s)?.transfer === null && s.messages.some(({ message }) => message.type === "takeOver"),

  /** The leader has given up, though it has not heard of a higher ballot. */
  steppedDown: (s: View): boolean => firstLeader(s) === null && s.node("n1").state?.durable.promised === 1,

  /** A follower has the index of a read, and only a part of the snapshot with that slot. */
  readWaitsForSnapshot: (s: View): boolean => {
    const { state } = s.node("n2");
    if (state === null) return false;
    const { reads, role } = state.volatile;
    return reads.length > 0 && role.type === "follower" && role.incoming !== null;
  },
};

function firstLeader(s: View): Leader | null {
  const { state } = s.node("n1");
  return state === null ? null : leaderOf(state);
}
