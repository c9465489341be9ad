import { choice, integer, spec } from "@quorate/checker";
import type { ClusterState } from "@quorate/checker";
import type { Raft } from "@quorate/core";
import { duringFlush } from "../../shared/flushes.ts";
import { raftCluster } from "../shared/cluster.ts";
import type { RaftHistories } from "../shared/cluster.ts";
import { endsCaughtUp } from "../shared/ends.ts";
import { asMembers, memberParameters } from "../shared/member.ts";
import { broadcasting, isAnnouncement, raftCommands, raftMembers, raftNodes } from "../shared/nodes.ts";
import { areCommitted, commitsBeforeWriting, isDown } from "../shared/reached.ts";
import { raftSymmetry } from "../shared/symmetry.ts";

type View = ClusterState<Raft, RaftHistories>;

export default spec({
  about:
    "Crashes and slow disks in Raft: the code in packages/core, after Figure 2 of Ongaro and Ousterhout (2014) and section 10.2.1 of Ongaro (2014).",
  parameters: {
    nodes: integer("nodes", { min: 1, max: 5, default: 3 }),
    learners: integer("nodes without a vote: the last ones", { min: 0, max: 2, default: 0 }),
    candidates: integer("nodes with an election timer: the first ones", { min: 1, max: 5, default: 2 }),
    elections: integer("election timeouts per run, at most", { min: 1, max: 5, default: 2 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    commands: integer("commands that a client broadcasts, one after the other", { min: 0, max: 3, default: 1 }),
    announcements: choice("whether announcements of the commit index arrive", ["delivered", "lost"]),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 1 }),
    duringFlush,
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    ...memberParameters,
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const nodes = raftMembers(given.nodes);
    const voters = nodes.slice(0, Math.max(1, given.nodes - given.learners));
    const learners = nodes.slice(voters.length);
    const candidates = voters.slice(0, given.candidates);
    const commands = raftCommands(given.commands);
    const losing = given.announcements === "lost" ? isAnnouncement : () => false;
    const { features, persistence } = asMembers(given.member, given.persistence);
    return raftCluster({
      nodes: raftNodes({ nodes, voters, learners, candidates, losing, ...features }),
      voters,
      commands,
      timed: { candidates, ...features },
      isCaughtUp: endsCaughtUp(given) && given.announcements === "delivered",
      network: { order: given.order },
      faults: { crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { election: given.elections, heartbeat: given.heartbeats, tick: given.ticks },
      persistence,
      clients: broadcasting(commands, candidates),
      symmetry: raftSymmetry(candidates, voters, learners),
      sometimes: {
        ...(commands.length > 0
          ? {
              /** All commands are committed, in the given order. */
              allCommitted: (s: View) => areCommitted(s.history.committed, commands),
            }
          : {}),
        ...(given.crashes > 0
          ? {
              /** The leader of the latest term is down, after it has committed entries. */
              leaderDown: (s: View) => {
                const { committed, leaders } = s.history;
                return committed.length > 0 && isDown(s.nodes, leaders.at(-1)?.node);
              },
            }
          : {}),
        ...(given.crashes > 0 && given.elections > 1
          ? {
              /** One node has led two terms. */
              ledAgain: ({ history }: View) =>
                new Set(history.leaders.map(({ node }) => node)).size < history.leaders.length,
            }
          : {}),
        ...(persistence !== "synchronous" && voters.length > 2
          ? {
              /** A leader has committed entries that are not on its own disk: the others are a majority. */
              committedBeforeOwnDisk: (s: View) => s.nodes.some(commitsBeforeWriting),
            }
          : {}),
      },
    });
  },
});
