import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, Envelope, NodeView } from "@quorate/checker";
import { log, nodeId } from "@quorate/core";
import type { NodeId, Plain, Raft, RaftDurable, RaftMessage, Term } from "@quorate/core";
import { commitObserver } from "../shared/commitments.ts";
import type { CommitHistory } from "../shared/commitments.ts";
import { leaderObserver } from "../shared/leaders.ts";
import type { LeaderHistory } from "../shared/leaders.ts";
import { withLinks } from "../../shared/links.ts";
import { raftNodeSteps } from "../shared/node-steps.ts";
import { diskWith, noopEntry, raftMembers, raftNodes } from "../shared/nodes.ts";
import { higherTermShorterLog } from "../shared/laggard.ts";
import { committedIsDurable, raftAlways } from "../shared/properties.ts";
import { timersRun } from "../shared/timers.ts";
import { answeredLeaderStays, settledObserver, undisturbed } from "./settled.ts";
import type { SettledHistory } from "./settled.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: LeaderHistory;
  readonly committed: CommitHistory;
  readonly settled: SettledHistory;
}

export default spec({
  about: "Raft's prevote and check of quorums: the code in packages/core, after Ongaro's dissertation.",
  parameters: {
    candidates: integer("nodes with an election timer: the first ones", { min: 1, max: 3, default: 2 }),
    preVote: flag("whether nodes ask for prevotes before they campaign", true),
    checkQuorum: flag(
      "whether leaders check their quorums, and nodes refuse votes for one tick after hearing from a leader",
      true,
    ),
    elections: integer("election timeouts per run, at most", { min: 0, max: 5, default: 2 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    ticks: integer("ticks of clocks per run, at most", { min: 0, max: 4, default: 0 }),
    partitions: integer("network partitions per run, at most", { min: 0, max: 1, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 2, default: 0 }),
    links: choice("the connected nodes: all; n1 and n2 each only with n3; or n1 with n2, while n3 is down", [
      "all",
      "hub",
      "without-n3",
    ]),
    earlier: choice("the content of disks at the start", ["nothing", "higher-term-shorter-log", "higher-term"]),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const voters = raftMembers(3);
    const reaches: { readonly [links in typeof given.links]: (from: NodeId, to: NodeId) => boolean } = {
      all: () => true,
      hub: (from, to) => from === "n3" || to === "n3",
      "without-n3": (from, to) => from !== "n3" && to !== "n3",
    };
    // With ticks, a leader that checks its quorum can step down by itself.
    const isPatient = !given.checkQuorum || given.ticks === 0;
    const isDisturbing = !given.preVote && !(given.checkQuorum && given.links === "hub");
    const candidates = voters.slice(0, given.candidates);
    const features = {
      preVote: given.preVote,
      checkQuorum: given.checkQuorum ? { electionTicks: 1 } : null,
      bytesPerMessageMax: 1_000_000,
      chunkBytesInflightMax: 1_000_000,
      lagMax: 32,
    };
    const nodes = raftNodes({
      nodes: voters,
      candidates,
      earlier: (node) => {
        if (given.earlier === "nothing") return null;
        return given.earlier === "higher-term" ? higherTerm(node) : higherTermShorterLog(node);
      },
      ...features,
    });
    return cluster<Raft, Histories>({
      nodes: withLinks(nodes, reaches[given.links]),
      network: { order: given.order, loss: given.losses },
      faults: { partitions: given.partitions },
      timeouts: { election: given.elections, heartbeat: given.heartbeats, tick: given.ticks },
      persistence: given.persistence,
      observers: { leaders: leaderObserver, committed: commitObserver(), settled: settledObserver(voters) },
      always: {
        ...raftAlways,
        committedIsDurable: committedIsDurable(voters),
        ...(isPatient && !isDisturbing ? { undisturbed } : {}),
      },
      nodeSteps: {
        ...raftNodeSteps,
        timersRun: timersRun({ candidates, ...features }),
        answeredLeaderStays: answeredLeaderStays(voters),
      },
      sometimes: {
        leaderElected: ({ history }) => history.leaders.length > 0,
        ...(given.preVote && given.links === "all" && given.candidates > 1
          ? {
              /** A node that asked for prevotes receives messages of the leader instead, and follows it. */
              returnsQuietly: (s) => asksInVain(s, "preVote", ({ from }) => isFollowing(s.history, from)),
            }
          : {}),
        ...(given.preVote && given.links === "all" && given.candidates > 1 && (!given.checkQuorum || given.ticks > 0)
          ? {
              /** A node refuses a prevote only because it has a leader. */
              prevoteRefusedForLeader: (s) =>
                asksInVain(
                  s,
                  "preVote",
                  ({ to, message }) => isFollowing(s.history, to) && wouldGrant(s.node(to), message),
                ),
            }
          : {}),
        ...(given.checkQuorum && given.preVote && given.links === "all" && given.ticks > 1 && given.elections > 1
          ? {
              /**
               * Only followers of the previous leader have voted for the new one, since they had not heard from the previous
               * one for a tick.
               */
              silentLeaderGivenUp: ({ history }) => {
                return history.leaders.some(({ node }) => !history.settled.encouraged.includes(node));
              },
            }
          : {}),
        ...(given.checkQuorum && !given.preVote
          ? {
              /** A node that has just heard from its leader ignores a candidate with a higher term. */
              disruptionIgnored: (s) =>
                asksInVain(s, "requestVote", ({ to, message }) => {
                  return s.node(to).disk.term < message.term && isFollowing(s.history, to);
                }),
            }
          : {}),
        ...(given.earlier === "higher-term-shorter-log"
          ? { laggardCatchesUp: (s) => s.node("n2").disk.term >= s.node("n1").disk.term }
          : {}),
        ...(given.checkQuorum && given.ticks > 0
          ? {
              /** The leader has no answers from a majority, and is a follower in its own term now. */
              leaderStepsDown: ({ history, nodes }) =>
                nodes.some(({ id, disk, state }) => {
                  return state?.volatile.role.type === "follower" && hasLed(history, id, disk.term);
                }),
            }
          : {}),
        ...(given.checkQuorum && given.ticks > 0 && given.elections > 1
          ? { successorLeads: ({ history }) => history.leaders.length > 1 }
          : {}),
      },
    });
  },
});

/** Whether a request in flight satisfies `is`. On links without order, ignored messages stay in flight. */
function asksInVain<T extends "preVote" | "requestVote">(
  { messages }: ClusterState<Raft, Histories>,
  type: T,
  is: (question: Envelope<Raft>) => boolean,
): boolean {
  return messages.filter(({ message }) => message.type === type).some(is);
}

function isFollowing({ settled }: Histories, node: NodeId): boolean {
  return Object.hasOwn(settled.following, node);
}

function hasLed({ leaders }: Histories, node: NodeId, term: Term): boolean {
  return leaders.some((leader) => leader.node === node && leader.term === term);
}

/** Whether a node without a leader would grant the prevote, by the sender's term and log. */
function wouldGrant({ disk }: NodeView<Raft>, message: RaftMessage): boolean {
  if (message.type !== "preVote" || message.term < disk.term) return false;
  const last = log.lastIndex(disk.log);
  const lastTerm = last === 0 ? 0 : log.entryAt(disk.log, last).term;
  return message.lastLogTerm > lastTerm || (message.lastLogTerm === lastTerm && message.lastLogIndex >= last);
}

/** n3 has led term 1, and has stopped. Since then n1 has campaigned without success. */
function higherTerm(node: NodeId): RaftDurable {
  return node === "n1" ? diskWith(2, node, [noopEntry(1)]) : diskWith(1, nodeId("n3"), [noopEntry(1)]);
}
