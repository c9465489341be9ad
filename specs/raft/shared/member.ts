/**
 * Raft with all features that a member of packages/node uses: prevote, checks of quorums, reads by index, ticking clocks, and a
 * slow disk that writes several steps with one flush. Every Raft spec except the one for leases has such a model in the gate. A
 * test in tools compares these features with those of a member.
 */

import { flag, integer } from "@quorate/checker";
import type { FlagParameter, IntegerParameter } from "@quorate/checker";
import type { RaftOptions } from "@quorate/core";

type Persistence = "synchronous" | "asynchronous" | "group-commit";

/** Parameters of all specs that can run nodes as members. */
export const memberParameters: { readonly member: FlagParameter; readonly ticks: IntegerParameter } = {
  member: flag(
    "whether nodes have the features of members in packages/node: prevote, checks of quorums, and slow disks",
  ),
  ticks: integer("ticks of clocks per run, at most, with these features", { min: 0, max: 4, default: 0 }),
};

/** Time is measured in elections: a leader is given up after one tick without messages. */
const FEATURES = {
  preVote: true,
  checkQuorum: { electionTicks: 1 },
  reads: { type: "index" },
  bytesPerMessageMax: 1_000_000,
  chunkBytesInflightMax: 1_000_000,
  lagMax: 32,
} as const;

/** The features of the nodes, and when writes reach their disks: `otherwise` if the nodes don't run as members. */
export function asMembers(
  isMember: boolean,
  otherwise: Persistence = "synchronous",
): { readonly features: Pick<RaftOptions, "preVote" | "checkQuorum" | "reads">; readonly persistence: Persistence } {
  return isMember ? { features: FEATURES, persistence: "group-commit" } : { features: {}, persistence: otherwise };
}
