/**
 * Raft after Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014), and Ongaro and Ousterhout, "In Search of an
 * Understandable Consensus Algorithm (Extended Version)" (2014).
 *
 * The main flow, in the order of the paper: `onElectionTimeout`, `onRequestVote`, `onRequestVoteReply`, and `onPersisted` for
 * the node's own vote (election); `onBroadcast`, `onAppendEntries`, `onAppendEntriesReply`, and `onPersisted` for the leader's
 * own disk (replication); `advanceCommit` and `commitTo` (commitment and delivery).
 */

import { emptyLog, firstIndex, lastIndex, slice } from "../log/index.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { contradictsCommitted, onAppendEntries } from "./append-entries.ts";
import { onTick } from "./check-quorum.ts";
import { hasRecentLeader, initialQuietTicks } from "./clock.ts";
import { onCompact } from "./compaction.ts";
import { configurationsIn, currentConfiguration, isMember } from "./configuration.ts";
import { andThen, knownLeader, SET_ELECTION, SET_TICK, unchanged } from "./effects.ts";
import { onRequestVote, onRequestVoteReply } from "./election.ts";
import { onElectionTimeout } from "./election-timer.ts";
import { onHeartbeatTimeout } from "./heartbeat.ts";
import { contradictsCommitted as snapshotContradicts, onInstallSnapshot } from "./install-snapshot.ts";
import { campaignIfNeeded } from "./learner-campaign.ts";
import { onChangeMembership } from "./membership.ts";
import type { RaftMessage } from "./messages.ts";
import { onPersisted } from "./persisted.ts";
import { onPreVote, onPreVoteReply } from "./prevote.ts";
import { onBroadcast } from "./proposals.ts";
import { onRead, onReadIndex, onReadIndexReply } from "./reads.ts";
import { onAppendEntriesReply, onInstallSnapshotReply } from "./replies.ts";
import { onReportLoss } from "./replication.ts";
import { becomeFollower, NEW_FOLLOWER, TERM_RISE_MAX } from "./terms.ts";
import { onTimeoutNow, onTransferLeadership, onTransferTimeout } from "./transfer.ts";
import type {
  Raft,
  RaftConfig,
  RaftDurable,
  RaftEffect,
  RaftRequest,
  RaftState,
  RaftStep,
  RaftTimer,
  RaftVolatile,
} from "./types.ts";
import { isPossible, isHigherTermPlausible } from "./validation.ts";

export { raftConfig } from "./config.ts";
export type { RaftOptions } from "./config.ts";
export { currentConfiguration, isJoint, isQuorum as isRaftQuorum, membersOf } from "./configuration.ts";
export { knownLeader } from "./effects.ts";
export { leaderOf } from "./state.ts";
export type * from "./messages.ts";
export type * from "./types.ts";

export const raft: Protocol<Raft> = {
  name: "raft",

  initial(): RaftDurable {
    return { term: 0, votedFor: null, log: emptyLog(), snapshot: null };
  },

  /** A node always starts as a follower. The snapshot counts as delivered, and no other entry is known to be committed. */
  start(config, durable) {
    const { log, snapshot } = durable;
    const volatile: RaftVolatile = {
      commitIndex: snapshot?.index ?? 0,
      configurations: configurationsIn(slice(log, firstIndex(log), lastIndex(log)), firstIndex(log)),
      role: NEW_FOLLOWER,
      reads: [],
      quietTicks: initialQuietTicks(config),
    };
    const effects: RaftEffect[] = [SET_ELECTION];
    if (config.checkQuorum !== null) effects.push(SET_TICK);
    if (snapshot !== null) {
      effects.push({ type: "output", output: { type: "restore", index: snapshot.index, chunks: snapshot.chunks } });
    }
    return { state: { durable, volatile }, effects };
  },

  step(config, state, input) {
    switch (input.type) {
      case "receive":
        return onReceive(config, state, input.from, input.message);
      case "timeout":
        return onTimeout(config, state, input.timer);
      case "request":
        return onRequest(config, state, input.request);
      case "persisted":
        return onPersisted(config, state, input.durable);
    }
  },
};

/** Figure 2, "All Servers": a message with a higher term makes every node a follower, before it is processed further. */
function onReceive(config: RaftConfig, state: RaftState, from: NodeId, message: RaftMessage): RaftStep {
  if (from === config.self || message.cluster !== config.cluster) return unchanged(state);
  if (!isPossible(message) || contradicts(state, message)) return unchanged(state);
  if (isAnswer(message) && !couldAnswer(config, state, from)) return unchanged(state);
  if (isDisruptive(config, state, message)) return unchanged(state);
  if (message.term > state.durable.term && !isHigherTermPlausible(message)) return unchanged(state);
  if (message.type === "preVote" || message.term <= state.durable.term) return onMessage(config, state, from, message);
  // This node can only process a later message of such a sender, once its own term is close enough.
  const reachable = state.durable.term + TERM_RISE_MAX;
  if (message.term > reachable) return becomeFollower(config, state, reachable, null);
  return andThen(becomeFollower(config, state, message.term, null), (next) => onMessage(config, next, from, message));
}

/** Whether a message contradicts entries committed here, so that no correct leader can have sent it. */
function contradicts(state: RaftState, message: RaftMessage): boolean {
  if (message.type === "appendEntries") return contradictsCommitted(state, message);
  return message.type === "installSnapshot" && snapshotContradicts(state, message);
}

function isAnswer({ type }: RaftMessage): boolean {
  return type.endsWith("Reply");
}

/** Answers are only accepted from nodes that were asked. Requests may come from members that this node does not know yet. */
function couldAnswer(config: RaftConfig, state: RaftState, from: NodeId): boolean {
  return isMember(currentConfiguration(config, state), from) || knownLeader(config, state) === from;
}

/**
 * Section 4.2.3: while a node hears from its leader, it does not help to elect another one, nor adopts its term, unless the
 * leader has requested it. This also applies to the node's current term: it may have learnt that term otherwise, from a denial
 * of an old request of its own, and leases still rely on its vote.
 */
function isDisruptive(config: RaftConfig, state: RaftState, message: RaftMessage): boolean {
  if (message.type !== "requestVote" || message.term < state.durable.term) return false;
  if (config.checkQuorum === null || message.transfer) return false;
  return state.volatile.role.type === "leader" || hasRecentLeader(config, state);
}

function onMessage(config: RaftConfig, state: RaftState, from: NodeId, message: RaftMessage): RaftStep {
  switch (message.type) {
    case "requestVote":
      return andThen(onRequestVote(config, state, from, message), (next) => campaignIfNeeded(config, next, message));
    case "requestVoteReply":
      return onRequestVoteReply(config, state, from, message);
    case "preVote":
      return andThen(onPreVote(config, state, from, message), (next) => campaignIfNeeded(config, next, message));
    case "preVoteReply":
      return onPreVoteReply(config, state, from, message);
    case "appendEntries":
      return onAppendEntries(config, state, from, message);
    case "appendEntriesReply":
      return onAppendEntriesReply(config, state, from, message);
    case "installSnapshot":
      return onInstallSnapshot(config, state, from, message);
    case "installSnapshotReply":
      return onInstallSnapshotReply(config, state, from, message);
    case "timeoutNow":
      return onTimeoutNow(config, state, message);
    case "readIndex":
      return onReadIndex(config, state, from, message);
    case "readIndexReply":
      return onReadIndexReply(state, from, message);
  }
}

function onTimeout(config: RaftConfig, state: RaftState, timer: RaftTimer): RaftStep {
  switch (timer) {
    case "election":
      return onElectionTimeout(config, state);
    case "heartbeat":
      return onHeartbeatTimeout(config, state);
    case "transfer":
      return onTransferTimeout(state);
    case "tick":
      return onTick(config, state);
  }
}

function onRequest(config: RaftConfig, state: RaftState, request: RaftRequest): RaftStep {
  switch (request.type) {
    case "broadcast":
      return onBroadcast(config, state, request);
    case "read":
      return onRead(config, state, request);
    case "compact":
      return onCompact(config, state, request);
    case "changeMembership":
      return onChangeMembership(config, state, request);
    case "transferLeadership":
      return onTransferLeadership(config, state, request);
    case "reportLoss":
      return onReportLoss(config, state, request);
  }
}
