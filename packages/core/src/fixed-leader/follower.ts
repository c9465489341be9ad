/** The follower's side of the leader's entries and snapshots. */

import { epochAt, holds, isPing, lastWithEpochAtMost, merged, PONG, readablesUpTo } from "../leader-log/index.ts";
import { allChunks, chunkCount, emptyLog, lastIndex, NO_CHUNKS, withChunks } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { commitTo } from "./commit.ts";
import { andThen, send, unchanged, withRole } from "./effects.ts";
import { agreedIndex } from "./entries.ts";
import type { Answer, Append, Install } from "./messages.ts";
import { follow } from "./roles.ts";
import type { Config, Entry, FixedLeaderEffect, FixedLeaderState, FixedLeaderStep, Index } from "./types.ts";

/** Answers wait for the disk, since the leader relies on them. */
export function onAppend(config: Config, state: FixedLeaderState, from: NodeId, message: Append): FixedLeaderStep {
  if (isFromAnother(state, from)) return unchanged(state);
  return andThen(follow(config, state, from), (next) => takeEntries(config, next, from, message));
}

/** An epoch has only one leader, which may be this node. */
function isFromAnother({ durable: { leader } }: FixedLeaderState, from: NodeId): boolean {
  return leader !== null && leader !== from;
}

/** Messages may overtake each other, so one without new entries may refer to fewer than have arrived. */
function takeEntries(config: Config, state: FixedLeaderState, from: NodeId, message: Append): FixedLeaderStep {
  const { durable, volatile } = state;
  const { after, afterEpoch, entries } = message;
  if (isPing(message)) return takePing(config, state, from, message);
  // The leader has all entries that are committed here, and this node may have compacted them.
  if (after < volatile.commitIndex) return agree(config, state, from, message, volatile.commitIndex);
  if (!holds(durable, after, afterEpoch)) {
    const last = Math.min(after, lastIndex(durable.log));
    const index = lastWithEpochAtMost(durable, volatile.commitIndex, last, afterEpoch);
    return answer(config, state, from, message, { type: "behind", after, index, indexEpoch: epochAt(durable, index) });
  }
  return agree(config, withEntries(state, after, entries), from, message, after + entries.length);
}

/** The log equals the leader's up to `index` at least. Entries up to there can be committed. */
function agree(
  config: Config,
  state: FixedLeaderState,
  from: NodeId,
  message: Append,
  reached: Index,
): FixedLeaderStep {
  const index = Math.max(reached, agreedIndex(state));
  const committed = Math.min(message.commitIndex, index);
  return andThen(committed > state.volatile.commitIndex ? commitTo(state, committed) : unchanged(state), (next) =>
    answer(config, next, from, message, { type: "agreed", index }),
  );
}

/** A ping tells what is committed. Reads here wait for that, and the other messages that tell it may be far behind. */
function takePing(config: Config, state: FixedLeaderState, from: NodeId, ping: Append): FixedLeaderStep {
  const known = Math.min(ping.commitIndex, agreedIndex(state));
  return andThen(known > state.volatile.commitIndex ? commitTo(state, known) : unchanged(state), (next) =>
    answer(config, next, from, ping, PONG),
  );
}

function withEntries(state: FixedLeaderState, after: Index, entries: readonly Entry[]): FixedLeaderState {
  const { durable, volatile } = state;
  const log = merged(durable.log, after, entries, volatile.commitIndex);
  return log === durable.log ? state : { ...state, durable: { ...durable, log } };
}

/** A chunk of the leader's snapshot. One that overtakes another is dropped, and the leader's next question shows that. */
export function onInstall(config: Config, state: FixedLeaderState, from: NodeId, message: Install): FixedLeaderStep {
  if (isFromAnother(state, from)) return unchanged(state);
  return andThen(follow(config, state, from), (next) => takeChunks(config, next, from, message));
}

function takeChunks(config: Config, state: FixedLeaderState, from: NodeId, message: Install): FixedLeaderStep {
  const { index, indexEpoch, first, chunks, count } = message;
  // An old snapshot contains nothing new, and must not replace later entries.
  if (index <= state.volatile.commitIndex) {
    return answer(config, state, from, message, { type: "agreed", index: agreedIndex(state) });
  }
  // If the log has the snapshot's last entry, it has all earlier ones, and keeps later ones.
  if (holds(state.durable, index, indexEpoch)) {
    return andThen(commitTo(state, index), (next) =>
      answer(config, next, from, message, { type: "agreed", index: agreedIndex(next) }),
    );
  }
  const { role } = state.volatile;
  const incoming = role.type === "follower" ? role.incoming : null;
  const earlier = incoming?.index === index ? incoming : NO_CHUNKS;
  if (first !== chunkCount(earlier) && chunks.length > 0) return unchanged(state);
  const received = withChunks(earlier, chunks);
  const next = chunkCount(received);
  if (next === count) return install(config, state, from, message, allChunks(received));
  const kept =
    role.type === "follower" && chunks.length > 0
      ? withRole(state, { ...role, incoming: { index, ...received } })
      : state;
  return answer(config, kept, from, message, { type: "wanted", index, chunk: next, isLost: first > next });
}

/** The snapshot replaces the whole log and everything delivered so far. */
function install(
  config: Config,
  state: FixedLeaderState,
  from: NodeId,
  message: Install,
  chunks: Install["chunks"],
): FixedLeaderStep {
  const { index, indexEpoch: epoch } = message;
  const installed: FixedLeaderState = {
    durable: { ...state.durable, log: emptyLog<never>(index), snapshot: { index, epoch, chunks } },
    volatile: {
      commitIndex: index,
      role: { type: "follower", isLeaderSilent: false, incoming: null },
      reads: state.volatile.reads.filter((read) => read.index > index),
    },
  };
  const restore: FixedLeaderEffect = { type: "output", output: { type: "restore", index, chunks } };
  return andThen({ state: installed, effects: [restore, ...readablesUpTo(state.volatile.reads, index)] }, (next) =>
    answer(config, next, from, message, { type: "agreed", index }),
  );
}

function answer(
  config: Config,
  state: FixedLeaderState,
  to: NodeId,
  { round }: Append | Install,
  result: Answer["result"],
): FixedLeaderStep {
  return { state, effects: [send(config, state, to, { type: "answer", round, result })] };
}
