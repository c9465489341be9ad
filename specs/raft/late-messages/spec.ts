import { cluster, flag, integer, spec } from "@quorate/checker";
import type { PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain, Raft } from "@quorate/core";
import { among, ofType, sentBy } from "../../shared/message-filters.ts";
import { committedIsDurable, quorumsIntersect, settledConfiguration } from "../membership/configurations.ts";
import { commitObserver } from "../shared/commitments.ts";
import type { CommitHistory } from "../shared/commitments.ts";
import { leaderObserver } from "../shared/leaders.ts";
import type { LeaderHistory } from "../shared/leaders.ts";
import { asMembers, memberParameters } from "../shared/member.ts";
import { raftNodeSteps } from "../shared/node-steps.ts";
import { raftNodes } from "../shared/nodes.ts";
import { raftAlways } from "../shared/properties.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: LeaderHistory;
  readonly committed: CommitHistory;
}

const NODES = ["n1", "n2", "n3", "n4"].map(nodeId);
const [VOTERS, LEARNERS] = [NODES.slice(0, 3), NODES.slice(3)];

type Steps = readonly PrefixStep<Raft>[];

/** @param waits the steps after which a node no longer counts on its leader */
const prefixWith = (waits: (node: string) => Steps): Steps => [
  // n1 promotes the learner n4, and that entry is late.
  ...NODES.flatMap(waits),
  { node: "n1", timeout: "election" },
  { deliver: "all" },
  { node: "n1", request: { type: "changeMembership", voters: NODES, learners: [] } },
  // n2 is elected by n3, reaches only n4 with its first entry, and stops.
  ...["n2", "n3"].flatMap(waits),
  { node: "n3", timeout: "election" },
  { node: "n2", timeout: "election" },
  { lose: sentBy("n2", "n3") },
  { node: "n2", timeout: "election" },
  { deliver: among("n2", "n3"), until: ofType("appendEntries") },
  { deliver: among("n2", "n4") },
  { lose: sentBy("n2") },
  { stop: "n2" },
  ...waits("n4"),
  { node: "n4", timeout: "election" },
];

export default spec({
  about: "Raft after two leaders have failed during a promotion, so that only the learner has the latest log.",
  parameters: {
    preVote: flag("whether nodes ask for prevotes before they campaign", true),
    elections: integer("election timeouts per run, at most", { min: 1, max: 4, default: 1 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 2, default: 0 }),
    ...memberParameters,
  },
  build: ({ preVote, elections, crashes, member, ticks }) => {
    const { features, persistence } = asMembers(member);
    const first = settledConfiguration(VOTERS, LEARNERS);
    return cluster<Raft, Histories>({
      nodes: raftNodes({ nodes: NODES, voters: VOTERS, learners: LEARNERS, preVote, ...features }),
      prefix: prefixWith((node) =>
        Array.from({ length: features.checkQuorum?.electionTicks ?? 0 }, () => ({ node, timeout: "tick" })),
      ),
      persistence,
      faults: { crashRecovery: crashes },
      timeouts: { election: elections, heartbeat: 0, tick: ticks },
      observers: { leaders: leaderObserver, committed: commitObserver() },
      always: {
        ...raftAlways,
        quorumsIntersect: quorumsIntersect(first),
        committedIsDurable: committedIsDurable(first),
      },
      nodeSteps: raftNodeSteps,
      sometimes: {
        /** The three nodes that are left commit an entry. */
        commitsAgain: ({ history }) => history.committed.length > 1,
      },
    });
  },
});
