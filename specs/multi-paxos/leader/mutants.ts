import { mutants } from "@quorate/checker";

const leader = "../../../packages/core/src/multi-paxos/leader.ts";
const reads = "../../../packages/core/src/multi-paxos/reads.ts";
const replication = "../../../packages/core/src/multi-paxos/replication.ts";
const transfer = "../../../packages/core/src/multi-paxos/transfer.ts";

export default mutants([
  {
    id: "lost-counts-as-accepted",
    about: "A leader no longer waits for messages that were reported as lost, so it counts them as accepted.",
    source: "Lamport 2001, section 2.3: a choice needs acceptances",
    file: replication,
    find: `overdueBy(round + 1, progress)`,
    replace: `{ ...progress, inflight: [] }`,
    parameters: { commands: 2, losses: 2, reports: 1, witness: "resentTogether" },
    property: "acceptancesAreHeld",
  },
  {
    id: "endless-transfer",
    about: "A transfer goes on after its timeout, so the leader refuses commands with no timer to end that.",
    source: "Ongaro 2014, section 3.10",
    file: transfer,
    find: `{ ...leader, transfer: null }`,
    replace: `leader`,
    parameters: { commands: 2, transfers: 1, transferTimeouts: 1, witness: "transferGivenUp" },
    property: "timersRun",
  },
  {
    id: "resigns-without-timer",
    about: "A leader that gives up starts no election timer, so it never tries again.",
    source: "packages/core/src/multi-paxos/types.ts, Timer",
    file: leader,
    find: `changeRole(config, state, LEADERLESS)`,
    replace: `unchanged(withRole(state, LEADERLESS))`,
    parameters: { heartbeats: 2, elections: 1, witness: "steppedDown" },
    property: "timersRun",
  },
  {
    id: "early-read",
    about: "A follower answers a read one slot before it has delivered the read's index.",
    source: "Ongaro 2014, section 6.4",
    file: reads,
    find: `if (index <= delivered)`,
    replace: `if (index <= delivered + 1)`,
    parameters: { nodes: 3, reads: 1, losses: 1, compactions: 1, resendAfter: 1, witness: "readWaitsForSnapshot" },
    property: "linearizableReads",
  },
]);
