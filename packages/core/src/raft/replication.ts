/** Log replication, the leader's side: the paper, section 5.3; Figure 2, "Leaders". */

import { batch, lagsInEntries, lagsInRounds } from "../leader-log/index.ts";
import { append, lastIndex } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { resendAfter } from "./config.ts";
import { configurationsIn, currentConfiguration, membersOf } from "./configuration.ts";
import { send, unchanged } from "./effects.ts";
import { termAt } from "./log-terms.ts";
import { freshProgress, isUnanswered, progressOf, withLoss } from "./progress.ts";
import { sendChunk } from "./send-snapshot.ts";
import type { Sending } from "./send-snapshot.ts";
import { leaderOf, withRole } from "./state.ts";
import type { Index, Leader, Progress, Raft, RaftConfig, RaftEntry, RaftState, RaftStep, ReportLoss } from "./types.ts";

/**
 * Leader Append-Only: new entries follow the last one. They go to the leader's disk and to the followers at the same time
 * (section 10.2.1).
 */
export function appendAsLeader(config: RaftConfig, state: RaftState, entries: readonly RaftEntry[]): RaftStep {
  const { log } = state.durable;
  const added = configurationsIn(entries, lastIndex(log) + 1);
  const appended = { ...state.durable, log: append(log, entries) };
  if (added.length === 0) return sendEntries(config, { ...state, durable: appended });
  const configurations = [...state.volatile.configurations, ...added];
  const changed = { durable: appended, volatile: { ...state.volatile, configurations } };
  return sendEntries(config, withMembers(config, changed));
}

/** The leader tracks all members of a configuration as soon as that is in its log (section 4.1). */
function withMembers(config: RaftConfig, state: RaftState): RaftState {
  const leader = leaderOf(state);
  if (leader === null) return state;
  const others = membersOf(currentConfiguration(config, state)).filter((node) => node !== config.self);
  const progress = others.map((node) => progressOf(leader, node) ?? freshProgress(state.durable, node, true));
  return withRole(state, { ...leader, progress });
}

/** Sends the missing entries to every follower, within the limits of the flow. */
export function sendEntries(config: RaftConfig, state: RaftState): RaftStep {
  return sendToEach(state, (leader, progress) => sendNext(config, state, leader, progress));
}

/** Sends the commit index to every follower at once, with entries or without. Probed and lagging followers learn it later. */
export function announceCommit(config: RaftConfig, state: RaftState): RaftStep {
  return sendToEach(state, (leader, progress) => {
    const sending = sendNext(config, state, leader, progress);
    if (sending.messages.length > 0 || progress.type !== "replicate") return sending;
    const lags = lagsInEntries(config, progress.inflight.length, progress.next - 1, state.volatile.commitIndex);
    if (lags) return sending;
    return { progress, messages: [emptyMessage(config, state, leader, progress)] };
  });
}

/** Sends a heartbeat of the current round to each follower. */
export function sendHeartbeats(config: RaftConfig, state: RaftState): RaftStep {
  return sendToEach(state, (leader, progress) => {
    return { progress, messages: [emptyMessage(config, state, leader, progress)] };
  });
}

/** The same for a round that has just begun. Lagging followers are left out, since a quorum has done without them. */
export function sendRound(config: RaftConfig, state: RaftState): RaftStep {
  return sendToEach(state, (leader, progress) => {
    const lags = lagsInRounds(config, progress, leader.round);
    return { progress, messages: lags ? [] : [emptyMessage(config, state, leader, progress)] };
  });
}

/**
 * An `appendEntries` without entries. During a probe it refers to the same entry as the probe. Otherwise it refers to the last
 * entry that the follower is known to have, or to the beginning of all logs if the leader has compacted that entry. A refusal
 * of later entries would only show that these are still in flight, not that they are lost.
 */
function emptyMessage(config: RaftConfig, state: RaftState, leader: Leader, progress: Progress): Send<Raft> {
  const last = progress.type === "probe" ? progress.next - 1 : progress.match;
  return appendEntries(config, state, leader, progress.node, last < state.durable.log.before ? 0 : last, []);
}

/**
 * Called with each heartbeat. Sends messages again that a follower has not answered for many heartbeats, but nothing to a
 * silent follower. Followers whose next entry was compacted get the snapshot's first chunk.
 */
export function sendOverdue(config: RaftConfig, state: RaftState): RaftStep {
  const overdueAt = resendAfter(config);
  return sendToEach(state, (leader, progress) => {
    if (!isUnanswered(progress)) return sendNext(config, state, leader, progress);
    const unansweredHeartbeats = Math.min(progress.unansweredHeartbeats + 1, overdueAt);
    const waiting = { ...progress, unansweredHeartbeats };
    if (unansweredHeartbeats < overdueAt || !progress.isActive) return { progress: waiting, messages: [] };
    return sendAgain(config, state, leader, waiting);
  });
}

/** The transport has lost a message to a follower: the leader no longer waits for its answer. */
export function onReportLoss(config: RaftConfig, state: RaftState, { node }: ReportLoss): RaftStep {
  return sendToEach(state, (leader, progress) => {
    const isLost = progress.node === node && isUnanswered(progress);
    return isLost ? sendAgain(config, state, leader, progress) : { progress, messages: [] };
  });
}

function sendAgain(config: RaftConfig, state: RaftState, leader: Leader, progress: Progress): Sending {
  const again = withLoss(progress);
  return again.type === "snapshot" ? sendChunk(config, state, again) : sendNext(config, state, leader, again);
}

function sendToEach(state: RaftState, make: (leader: Leader, progress: Progress) => Sending): RaftStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const sendings = leader.progress.map((progress) => make(leader, progress));
  return {
    state: withRole(state, { ...leader, progress: sendings.map(({ progress }) => progress) }),
    effects: sendings.flatMap(({ messages }) => messages),
  };
}

/** The next messages to a follower. If the follower's next entry was compacted, it gets the snapshot (section 7). */
function sendNext(config: RaftConfig, state: RaftState, leader: Leader, progress: Progress): Sending {
  const { log } = state.durable;
  const { node } = progress;
  switch (progress.type) {
    case "snapshot":
      return { progress, messages: [] };
    case "probe": {
      if (progress.sent !== null) return { progress, messages: [] };
      if (progress.next - 1 < log.before) return sendChunk(config, state, progress);
      const last = progress.next - 1;
      const entries = batch(config, log, progress.next);
      const message = appendEntries(config, state, leader, node, last, entries);
      return { progress: { ...progress, sent: last + entries.length }, messages: [message] };
    }
    case "replicate": {
      if (progress.next - 1 < log.before) return sendChunk(config, state, progress);
      const inflightMax = progress.isOneAtATime ? 1 : config.inflightMax;
      let { next } = progress;
      const added: Index[] = [];
      const messages: Send<Raft>[] = [];
      while (next <= lastIndex(log) && progress.inflight.length + added.length < inflightMax) {
        const entries = batch(config, log, next);
        messages.push(appendEntries(config, state, leader, node, next - 1, entries));
        next += entries.length;
        added.push(next - 1);
      }
      const inflight = added.length === 0 ? progress.inflight : [...progress.inflight, ...added];
      return { progress: { ...progress, next, inflight }, messages };
    }
  }
}

/**
 * `entries` after the one at `prevLogIndex`. They are sent at once: a follower may have them on disk before the leader, since
 * the leader only counts itself once they are on its own disk, and its term is on disk since its election.
 */
function appendEntries(
  config: RaftConfig,
  state: RaftState,
  { round }: Leader,
  to: NodeId,
  prevLogIndex: Index,
  entries: readonly RaftEntry[],
): Send<Raft> {
  const { durable, volatile } = state;
  // The position before all entries has the term 0, even if the first entries were compacted.
  const prevLogTerm = prevLogIndex === 0 ? 0 : termAt(durable, prevLogIndex);
  const leaderCommit = volatile.commitIndex;
  const body = { type: "appendEntries", prevLogIndex, prevLogTerm, entries, leaderCommit, round } as const;
  return send(config, state, to, body, "now");
}
