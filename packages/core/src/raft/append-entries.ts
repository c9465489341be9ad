/** AppendEntries, the follower's side: Figure 2, AppendEntries RPC. */

import { append, entryAt, lastIndex, truncateAfter } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { configurationsIn } from "./configuration.ts";
import { commitTo } from "./deliver.ts";
import { andThen, send, unchanged } from "./effects.ts";
import { invariantIn } from "./invariant.ts";
import { holds, lastWithTermAtMost, termAt } from "./log-terms.ts";
import type { AppendEntries, AppendEntriesReply } from "./messages.ts";
import { withRole } from "./state.ts";
import { follow, NEW_FOLLOWER } from "./terms.ts";
import type { Index, RaftConfig, RaftEntry, RaftState, RaftStep } from "./types.ts";

/** Answers wait for the disk, since the leader relies on them. */
export function onAppendEntries(config: RaftConfig, state: RaftState, from: NodeId, message: AppendEntries): RaftStep {
  if (message.term < state.durable.term) return answer(config, state, from, message, { type: "staleTerm" });
  // There is only one leader in a term: Election Safety.
  if (state.volatile.role.type === "leader") return unchanged(state);
  return andThen(follow(config, state, from), (next) => takeEntries(config, next, from, message));
}

/**
 * Takes the entries and updates the commit index. Messages may overtake each other: the leader's commit index may arrive before
 * the entries, and an empty message may refer to fewer entries than have arrived since.
 */
function takeEntries(config: RaftConfig, state: RaftState, from: NodeId, message: AppendEntries): RaftStep {
  const { durable, volatile } = state;
  const { prevLogIndex, prevLogTerm, entries } = message;
  // Entries committed here are in the leader's log, and may have been compacted here.
  if (prevLogIndex < volatile.commitIndex) {
    const later = uncommittedIn(state, message);
    const taken = withEntries(state, volatile.commitIndex, later);
    return verify(config, taken, from, message, volatile.commitIndex + later.length);
  }
  if (!holds(durable, prevLogIndex, prevLogTerm)) {
    return answer(config, state, from, message, conflictAt(state, message));
  }
  const taken = withEntries(state, prevLogIndex, entries);
  return verify(config, taken, from, message, prevLogIndex + entries.length);
}

/**
 * The entries after the commit index, in a message that begins before it. They have to be taken, since the leader waits for their
 * answer. None if they follow another entry than the committed one, which only a faulty peer would send.
 */
function uncommittedIn(
  { durable, volatile }: RaftState,
  { prevLogIndex, entries }: AppendEntries,
): readonly RaftEntry[] {
  const committed = volatile.commitIndex - prevLogIndex;
  return entries[committed - 1]?.term === termAt(durable, volatile.commitIndex) ? entries.slice(committed) : [];
}

/**
 * The log equals the leader's up to `index`, or up to a higher index shown by an earlier message. Entries up to there can be
 * committed.
 */
function verify(config: RaftConfig, state: RaftState, from: NodeId, message: AppendEntries, index: Index): RaftStep {
  const { role, commitIndex } = state.volatile;
  const known = role.type === "follower" ? role : NEW_FOLLOWER;
  const verified = Math.max(known.verified, index);
  const leaderCommit = Math.max(known.leaderCommit, message.leaderCommit);
  const committed = Math.min(leaderCommit, verified);
  return andThen(
    { state: withRole(state, { ...known, verified, leaderCommit }), effects: [] },
    (next) => (committed > commitIndex ? commitTo(next, committed) : unchanged(next)),
    (next) => answer(config, next, from, message, { type: "matched", matchIndex: verified }),
  );
}

/**
 * "If an existing entry conflicts with a new one (same index but different terms), delete the existing entry and all that
 * follow it", and append the missing entries. Without a conflict nothing is deleted: the message may be an old one, and later
 * entries may be acknowledged.
 */
function withEntries(state: RaftState, prevLogIndex: Index, entries: readonly RaftEntry[]): RaftState {
  const { durable, volatile } = state;
  const firstNew = entries.findIndex((entry, at) => !isHeld(state, prevLogIndex + 1 + at, entry));
  if (firstNew === -1) return state;
  const keep = prevLogIndex + firstNew;
  invariantIn(state, keep >= volatile.commitIndex, "committed entries are never deleted", keep);
  const added = entries.slice(firstNew);
  const log = append(truncateAfter(durable.log, keep), added);
  const kept = volatile.configurations.filter(({ index }) => index <= keep);
  const found = configurationsIn(added, keep + 1);
  const isSame = kept.length === volatile.configurations.length && found.length === 0;
  const configurations = isSame ? volatile.configurations : [...kept, ...found];
  return { durable: { ...durable, log }, volatile: { ...volatile, configurations } };
}

/** Whether the log contains this entry. By Log Matching, comparing index and term is enough. */
function isHeld({ durable }: RaftState, index: Index, entry: RaftEntry): boolean {
  return index <= lastIndex(durable.log) && entryAt(durable.log, index).term === entry.term;
}

/** The last index at which the logs may agree: end of section 5.3. They certainly agree up to the commit index. */
function conflictAt(state: RaftState, { prevLogIndex, prevLogTerm }: AppendEntries): AppendEntriesReply["result"] {
  const { durable } = state;
  const last = Math.min(prevLogIndex, lastIndex(durable.log));
  const index = lastWithTermAtMost(durable, state.volatile.commitIndex, last, prevLogTerm);
  return { type: "conflict", prevLogIndex, index, term: termAt(durable, index) };
}

function answer(
  config: RaftConfig,
  state: RaftState,
  to: NodeId,
  { round }: AppendEntries,
  result: AppendEntriesReply["result"],
): RaftStep {
  return { state, effects: [send(config, state, to, { type: "appendEntriesReply", round, result })] };
}

/**
 * Whether a message claims that the leader's log differs from committed entries here, which Leader Completeness excludes. A
 * message of an earlier term may do so, since its sender no longer leads.
 */
export function contradictsCommitted({ durable, volatile }: RaftState, message: AppendEntries): boolean {
  if (message.term < durable.term || message.prevLogIndex !== volatile.commitIndex) return false;
  return termAt(durable, volatile.commitIndex) !== message.prevLogTerm;
}
