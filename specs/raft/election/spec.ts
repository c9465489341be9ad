import { choice, cluster, integer, projection, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import type { Plain, Raft } from "@quorate/core";
import { leaderObserver } from "../shared/leaders.ts";
import type { LeaderHistory } from "../shared/leaders.ts";
import { asMembers, memberParameters } from "../shared/member.ts";
import { electionNodeSteps } from "../shared/node-steps.ts";
import { carriesEntries, raftMembers, raftNodes } from "../shared/nodes.ts";
import { electionAlways } from "../shared/properties.ts";
import { raftSymmetry } from "../shared/symmetry.ts";
import { timersRun } from "../shared/timers.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: LeaderHistory;
}
type View = ClusterState<Raft, Histories>;

export default spec({
  about: "Leader election in Raft: the code in packages/core, after section 5.2 of Ongaro and Ousterhout (2014).",
  parameters: {
    nodes: integer("nodes, all of them voters", { min: 1, max: 5, default: 3 }),
    candidates: integer("nodes with an election timer: the first ones", { min: 1, max: 5, default: 2 }),
    elections: integer("election timeouts per run, at most", { min: 1, max: 6, default: 2 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 4, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 4, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous"]),
    ...memberParameters,
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const nodes = raftMembers(given.nodes);
    const candidates = nodes.slice(0, given.candidates);
    const { features, persistence } = asMembers(given.member, given.persistence);
    return cluster<Raft, Histories>({
      nodes: raftNodes({ nodes, candidates, losing: carriesEntries, ...features }),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashRecovery: given.crashes },
      timeouts: { election: given.elections, heartbeat: given.heartbeats, tick: given.ticks },
      persistence,
      symmetry: raftSymmetry(candidates, nodes),
      observers: { leaders: leaderObserver },
      always: {
        ...electionAlways,
        /** A leader's term is on its disk. Otherwise it could lead the same term again after a crash. */
        ledTermsDurable: (s) => s.nodes.map(leadsDurably).every((holds) => holds),
      },
      nodeSteps: { ...electionNodeSteps, timersRun: timersRun({ candidates, ...features }) },
      sometimes: {
        elected: (s) => s.history.leaders.length > 0,
        ...(given.elections > 1
          ? {
              /** One term has had a leader, and a later one another leader. */
              electedAgain: (s: View) => s.history.leaders.length > 1,
            }
          : {}),
        ...(given.elections > 1 && candidates.length > 1
          ? {
              /** Two candidates of one term have votes, so that possibly neither gets a majority. */
              splitVote: (s: View) => hasSplitVote(s.nodes.map(candidacyOf)),
            }
          : {}),
        ...(given.heartbeats > 0 && given.elections > 1 && candidates.length > 1
          ? {
              /** A candidate follows the node that was elected in its term. */
              steppedDown: (s: View) => s.nodes.some(votedForItselfAndFollows),
            }
          : {}),
      },
    });
  },
});

/** The term in which a node is a candidate with votes, or null. */
function candidacyOf({ state }: NodeView<Raft>): number | null {
  const role = state?.volatile.role;
  return state !== null && role?.type === "candidate" && role.granted.length > 0 ? state.durable.term : null;
}

function hasSplitVote(terms: readonly (number | null)[]): boolean {
  return terms.some((term, at) => term !== null && terms.indexOf(term) < at);
}

function votedForItselfAndFollows({ id, state }: NodeView<Raft>): boolean {
  const role = state?.volatile.role;
  return role?.type === "follower" && role.leader !== null && state?.durable.votedFor === id;
}

const leadsDurably = projection(
  ({ state, disk }: NodeView<Raft>) => state?.volatile.role.type !== "leader" || disk.term >= state.durable.term,
);
