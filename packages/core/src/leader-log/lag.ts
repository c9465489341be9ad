/**
 * A leader sends a short message for each commit and each round of reads, at the pace of its fastest quorum. These could fill the slow
 * line of another follower. With `lagMax`, a follower that lags is left out. To the protocol, these are lost messages.
 */

import type { FlowOptions } from "./flow.ts";

export type LagLimit = Pick<FlowOptions, "lagMax">;

/**
 * Whether a follower is left out of the leader's new `round`, until the next heartbeat. That is so for `lagMax` rounds in a row at most,
 * so one that has only paused is soon asked in each round again.
 */
export function lagsInRounds(
  { lagMax = Infinity }: LagLimit,
  follower: { readonly round: number },
  round: number,
): boolean {
  return round - follower.round > lagMax && round % (lagMax + 1) !== 0;
}

/**
 * Whether a follower is not told of a commit, if entries up to the index `sent` went to it, and so many messages with them are
 * `unanswered`. It hears of the commit with its next entries.
 */
export function lagsInEntries(
  { lagMax = Infinity }: LagLimit,
  unanswered: number,
  sent: number,
  committed: number,
): boolean {
  return unanswered >= lagMax && sent < committed;
}
