/** Creates and checks the configuration of a node. */

import { assertPositive, flowLimits } from "../leader-log/index.ts";
import type { FlowOptions } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import { sortedNodes } from "./configuration.ts";
import type { RaftConfig } from "./types.ts";

/** The options of `raftConfig`. Optional features are off by default. */
export type RaftOptions = FlowOptions & {
  readonly self: NodeId;
  /** The name of the cluster. Messages of other clusters are dropped. */
  readonly cluster?: string;
  /** The first configuration, equal on all nodes that start with it. Empty for a node that is to join a cluster. */
  readonly voters?: readonly NodeId[];
  readonly learners?: readonly NodeId[];
  /** Whether to ask for prevotes before a campaign: section 9.6. Default: false. */
  readonly preVote?: boolean;
  /**
   * Whether a leader without answers from a quorum steps down, and nodes ignore candidates while they hear from a leader:
   * sections 6.2 and 4.2.3. `electionTicks` is the shortest length of an election timer, in ticks. Default: null.
   */
  readonly checkQuorum?: { readonly electionTicks: number } | null;
  /**
   * How linearizable reads are confirmed: by asking a quorum, section 6.4, or by a lease of `leaseTicks`, section 6.4.1.
   * `driftTicks` is the maximal difference between two nodes' clocks while one of them counts `electionTicks`. Leases need
   * `checkQuorum`, and are only as reliable as the clocks. Default: by asking.
   */
  readonly reads?:
    | { readonly type: "index" }
    | { readonly type: "lease"; readonly leaseTicks: number; readonly driftTicks: number };
  /**
   * After this many heartbeats without an answer, a message with entries or a chunk of a snapshot counts as lost and is sent
   * again. Default: 1. If this is too low, slow messages are sent twice. If the transport reports losses by `reportLoss`, use a
   * high number such as 64.
   */
  readonly resendAfterHeartbeats?: number;
};

/**
 * The configuration of the node `self`.
 *
 * @throws RangeError if a node is named twice, if there are learners but no voters, if a number is not a positive safe integer,
 * or if leases may last longer than the promises that they rely on
 */
export function raftConfig(options: RaftOptions): RaftConfig {
  const { self, cluster = "", voters = [], learners = [], preVote = false, checkQuorum = null } = options;
  const { reads = { type: "index" } } = options;
  const resendAfterHeartbeats = resendAfter(options);
  assertUnique([...voters, ...learners]);
  if (voters.length === 0 && learners.length > 0) throw new RangeError("There are learners, but no voters.");
  assertPositive({ resendAfterHeartbeats });
  if (checkQuorum !== null) assertPositive({ electionTicks: checkQuorum.electionTicks });
  const bootstrap = {
    voters: sortedNodes(voters),
    outgoing: [],
    learners: sortedNodes(learners),
    learnersNext: [],
  };
  return {
    self,
    cluster,
    bootstrap,
    preVote,
    checkQuorum,
    reads: readsConfig(reads, checkQuorum),
    ...flowLimits(options),
    resendAfterHeartbeats,
  };
}

/** The value of `resendAfterHeartbeats`, or its default. */
export function resendAfter({ resendAfterHeartbeats = 1 }: Pick<RaftOptions, "resendAfterHeartbeats">): number {
  return resendAfterHeartbeats;
}

/**
 * A lease of `leaseTicks` must end before the promises that it relies on. A follower counts `electionTicks` ticks, the first of
 * which may come at once, with a clock that is off by up to `driftTicks`. So the sum must be below `electionTicks`, not equal.
 */
function readsConfig(
  reads: NonNullable<RaftOptions["reads"]>,
  checkQuorum: RaftConfig["checkQuorum"],
): RaftConfig["reads"] {
  if (reads.type === "index") return { type: "index" };
  const { leaseTicks, driftTicks } = reads;
  if (checkQuorum === null) throw new RangeError("Leases need checkQuorum: followers have to keep their leader.");
  assertPositive({ leaseTicks });
  if (!Number.isSafeInteger(driftTicks) || driftTicks < 0) {
    throw new RangeError(`driftTicks is ${driftTicks}, and has to be a safe integer of at least 0.`);
  }
  const { electionTicks } = checkQuorum;
  if (leaseTicks + driftTicks >= electionTicks) {
    throw new RangeError(
      `A lease of ${leaseTicks} ticks, with a drift of ${driftTicks}, has to end before an election of ${electionTicks}.`,
    );
  }
  return { type: "lease", leaseTicks };
}

function assertUnique(nodes: readonly NodeId[]): void {
  const twice = nodes.find((node, at) => nodes.indexOf(node) !== at);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice among the voters and learners.`);
}
