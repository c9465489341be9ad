import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import { leaderOf, log, nodeId } from "@quorate/core";
import type { InstallSnapshot, NodeId, Plain, Raft, RaftDurable } from "@quorate/core";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { commitObserver } from "../shared/commitments.ts";
import type { CommitHistory } from "../shared/commitments.ts";
import { caughtUp, endsCaughtUp } from "../shared/ends.ts";
import { leaderObserver } from "../shared/leaders.ts";
import type { LeaderHistory } from "../shared/leaders.ts";
import { withLinks } from "../../shared/links.ts";
import { asMembers, memberParameters } from "../shared/member.ts";
import { raftNodeSteps } from "../shared/node-steps.ts";
import { broadcasting, commandEntry, diskWith, noopEntry, raftMembers, raftNodes } from "../shared/nodes.ts";
import { committedIsDurable, raftAlways } from "../shared/properties.ts";
import { timersRun } from "../shared/timers.ts";
import { machineObserver, machinesAgree, snapshotChunks, snapshotsWhole, withMachines } from "./machines.ts";
import type { MachineHistory } from "./machines.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: LeaderHistory;
  readonly committed: CommitHistory;
  readonly totalOrder: TotalOrderHistory;
  readonly machines: MachineHistory;
}

const EARLIER = ["nothing", "snapshot", "log", "two-snapshots", "diverged"] as const;

export default spec({
  about: "Raft's log compaction: the code in packages/core, after section 7 of Ongaro and Ousterhout (2014).",
  parameters: {
    earlier: choice(
      "the content of disks at the start: nothing; n1 a snapshot, n2 its log, n3 nothing; n1 and n2 a log alone, n3 nothing; n1 and n2 the same snapshot in other chunks, n3 nothing; n1 a snapshot, n2 its log, n3 other entries of an earlier term",
      EARLIER,
    ),
    down: flag("whether n2 never runs"),
    candidates: integer("nodes with an election timer: the first ones", { min: 1, max: 3, default: 1 }),
    elections: integer("election timeouts per run, at most", { min: 1, max: 3, default: 1 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    commands: integer("commands that a client broadcasts, at the first node", { min: 0, max: 2, default: 0 }),
    compactThrough: integer("the index up to which the first node is asked to compact; 0 for never", {
      min: 0,
      max: 5,
      default: 0,
    }),
    chunks: integer("chunks per snapshot", { min: 1, max: 3, default: 2 }),
    inflight: integer("unanswered chunks, at most", { min: 1, max: 3, default: 1 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 2, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 2, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 2, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous"]),
    ...memberParameters,
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const voters = raftMembers(3);
    const running = voters.filter((node) => !given.down || node !== "n2");
    const [first = nodeId("n1")] = voters;
    const last = nodeId("n3");
    const candidates = running.slice(0, given.candidates);
    const { features, persistence } = asMembers(given.member, given.persistence);
    const nodes = raftNodes({
      nodes: running,
      voters,
      candidates,
      earlier: (node) => earlierDisk(given.earlier, node, voters, given.chunks),
      chunksInflightMax: given.inflight,
      ...features,
    });
    const compaction = { type: "compact", index: given.compactThrough, chunks: ["none of its own"] } as const;
    return cluster<Raft, Histories>({
      nodes: withMachines(
        withLinks(nodes, (_, to) => running.includes(to)),
        given.chunks,
      ),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashRecovery: given.crashes },
      timeouts: { election: given.elections, heartbeat: given.heartbeats, tick: given.ticks },
      persistence,
      clients: {
        ...broadcasting(["z", "w"].slice(0, given.commands), [first]),
        ...(given.compactThrough === 0 ? {} : { machine: { to: [first], requests: [compaction] } }),
      },
      observers: {
        leaders: leaderObserver,
        committed: commitObserver(),
        totalOrder: totalOrderObserver<Raft>(given.earlier === "nothing" ? [] : ["x", "y"]),
        machines: machineObserver,
      },
      always: {
        ...raftAlways,
        ...totalOrderAlways,
        committedIsDurable: committedIsDurable(voters),
        machinesAgree,
        snapshotsWhole,
      },
      nodeSteps: { ...raftNodeSteps, timersRun: timersRun({ candidates, ...features }) },
      ...(endsCaughtUp(given) ? { quiescent: { caughtUp } } : {}),
      sometimes: {
        snapshotInstalled: (s) => s.node(last).disk.snapshot !== null,
        ...(given.earlier !== "nothing" || given.commands > 1
          ? {
              /** New entries follow a snapshot that was received from the leader. */
              logGoesOn: (s) => {
                const { snapshot, log: behind } = s.node(last).disk;
                return snapshot !== null && log.lastIndex(behind) > snapshot.index;
              },
            }
          : {}),
        ...(given.chunks > 1 ? { oneChunkArrived: (s) => hasPart(s.node(last)) } : {}),
        ...(given.duplications > 0 || given.heartbeats > 1 || given.compactThrough > 0
          ? {
              /** A snapshot arrives after all its commands have been delivered. */
              oldSnapshotArrives: (s) =>
                isArriving(
                  s,
                  last,
                  ({ lastIncludedIndex }, { state }) => (state?.volatile.commitIndex ?? 0) >= lastIncludedIndex,
                ),
            }
          : {}),
        ...(given.earlier === "log" && given.heartbeats > 0
          ? {
              /** A snapshot arrives at a log that contains its last entry, and later ones. */
              suffixKept: (s) => isArriving(s, last, isWithinLog),
            }
          : {}),
        ...(given.crashes > 0
          ? { crashMeanwhile: (s) => !s.node(last).up && isSendingSnapshot(s.node(first), last) }
          : {}),
      },
    });
  },
});

/**
 * n1 has led, and has committed noop, x and y with n2's help; n3 has received nothing of it. That was in term 1; or in term 2,
 * after n3 had led term 1 and its entries had reached no other node.
 */
function earlierDisk(
  earlier: (typeof EARLIER)[number],
  node: NodeId,
  voters: readonly NodeId[],
  chunkCount: number,
): RaftDurable | null {
  if (earlier === "diverged" && node === "n3") {
    return diskWith(1, node, [noopEntry(1), commandEntry(1, "u"), commandEntry(1, "v")]);
  }
  if (earlier === "nothing" || node === "n3") return null;
  const term = earlier === "diverged" ? 2 : 1;
  const entries = [noopEntry(term), commandEntry(term, "x"), commandEntry(term, "y")];
  const votedFor = nodeId("n1");
  if (earlier === "log" || (node === "n2" && earlier !== "two-snapshots")) return diskWith(term, votedFor, entries);
  const configuration = { voters, outgoing: [], learners: [], learnersNext: [] };
  const chunks = snapshotChunks({ applied: ["x"], snapshotOf: 2 }, chunkCount);
  const cut = node === "n1" ? chunks : chunks.toReversed();
  return diskWith(term, votedFor, entries.slice(2), { index: 2, term, configuration, chunks: cut });
}

function hasPart({ state }: NodeView<Raft>): boolean {
  return state?.volatile.role.type === "follower" && state.volatile.role.incoming !== null;
}

/** Whether a chunk that satisfies `is` is in flight to `to`, which would accept it from its leader. */
function isArriving(
  s: ClusterState<Raft, Histories>,
  to: NodeId,
  is: (message: InstallSnapshot, receiver: NodeView<Raft>) => boolean,
): boolean {
  const chunks = s.messages.filter((envelope) => envelope.to === to && envelope.message.type === "installSnapshot");
  return chunks.some(({ message }) => {
    const receiver = s.node(to);
    return message.type === "installSnapshot" && receiver.state?.durable.term === message.term && is(message, receiver);
  });
}

function isWithinLog({ lastIncludedIndex }: InstallSnapshot, { state }: NodeView<Raft>): boolean {
  if (state === null || state.volatile.commitIndex >= lastIncludedIndex) return false;
  return state.durable.log.before < lastIncludedIndex && log.lastIndex(state.durable.log) > lastIncludedIndex;
}

function isSendingSnapshot({ state }: NodeView<Raft>, to: NodeId): boolean {
  const leader = state === null ? null : leaderOf(state);
  return leader?.progress.some(({ node, type }) => node === to && type === "snapshot") === true;
}
