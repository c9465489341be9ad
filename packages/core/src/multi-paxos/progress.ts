/** The leader's data about one acceptor. */

import { lastIndex } from "../log/index.ts";
import type { Config, MultiPaxosState, Progress, ProgressBase, Slot } from "./types.ts";

/** The acceptor has everything up to `chosen`. */
export function streamAfter({ durable }: MultiPaxosState, of: ProgressBase, chosen: Slot): Progress {
  const { node, round, silent } = of;
  return { node, round, silent, type: "stream", sent: Math.min(chosen, lastIndex(durable.log)), inflight: [] };
}

/** The last slot up to which the acceptor certainly has everything. */
export function matchOf(progress: Progress): Slot {
  return progress.type === "stream" ? (progress.inflight[0]?.after ?? progress.sent) : 0;
}

/** The last slot up to which the acceptor has accepted all after `slot`; `slot` or less if it lacks the next one. */
export function acceptedAfter(progress: Progress, slot: Slot): Slot {
  if (progress.type !== "stream") return 0;
  return progress.inflight.find(({ last }) => last > slot)?.after ?? progress.sent;
}

/** The acceptor has accepted the slots after `after` up to `last`. */
export function withAccepted(progress: Progress, after: Slot, last: Slot): Progress {
  if (progress.type !== "stream") return progress;
  return { ...progress, inflight: progress.inflight.filter((of) => of.after < after || of.last > last) };
}

/** The same with everything in flight overdue once the acceptor answers the round `round`. */
export function overdueBy(round: number, progress: Progress): Progress {
  return withOverdue(progress, (overdue) => Math.min(overdue, round));
}

/**
 * The same when the round `round` begins for reads. There can be thousands of these a second, so they don't count as heartbeats for
 * what is in flight. What is overdue already stays so.
 */
export function duringReads({ resendAfterHeartbeats }: Config, round: number, progress: Progress): Progress {
  // A setting of 1 assumes that links keep the order, so the answer to this round shows a loss too.
  const delay = resendAfterHeartbeats > 1 ? 1 : 0;
  return withOverdue(progress, (overdue) => (overdue >= round ? overdue + delay : overdue));
}

function withOverdue(progress: Progress, change: (overdue: number) => number): Progress {
  switch (progress.type) {
    case "unknown":
      return progress;
    case "stream":
      return {
        ...progress,
        inflight: progress.inflight.map((batch) => ({ ...batch, overdue: change(batch.overdue) })),
      };
    case "snapshot":
      return { ...progress, overdue: change(progress.overdue) };
  }
}
