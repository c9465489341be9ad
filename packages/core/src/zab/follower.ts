/** The follower's side of the leader's history, proposals and snapshots. */

import { epochAt, holds, isPing, lastWithEpochAtMost, merged, PONG, readablesUpTo } from "../leader-log/index.ts";
import { allChunks, chunkCount, emptyLog, lastIndex, NO_CHUNKS, withChunks } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { commitTo } from "./commit.ts";
import { withLog } from "./configuration.ts";
import { andThen, send, unchanged, withRole } from "./effects.ts";
import { agreedIndex, isSynchronised } from "./history.ts";
import type { Ack, Commit, NewLeader, Propose, Snap } from "./messages.ts";
import { follow, incomingOf } from "./roles.ts";
import { acceptHistory } from "./synchronisation.ts";
import type { Config, Entry, Index, ZabEffect, ZabState, ZabStep } from "./types.ts";

/** Phase 2: a part of the history with which the epoch begins. Answers wait for the disk, since the leader relies on them. */
export function onNewLeader(config: Config, state: ZabState, from: NodeId, message: NewLeader): ZabStep {
  return andThen(follow(config, state, from), (next) =>
    takeTransactions(config, next, from, message, message.beginning),
  );
}

/** Phase 3: new transactions. Only a node that has accepted the epoch's history gets them. */
export function onPropose(config: Config, state: ZabState, from: NodeId, message: Propose): ZabStep {
  if (!isSynchronised(state.durable)) return unchanged(state);
  return andThen(follow(config, state, from), (next) => takeTransactions(config, next, from, message, 0));
}

/** Messages may overtake each other, so one without new transactions may refer to fewer than have arrived. */
function takeTransactions(
  config: Config,
  state: ZabState,
  from: NodeId,
  message: NewLeader | Propose,
  beginning: Index,
): ZabStep {
  const { durable, volatile } = state;
  const { after, afterEpoch, entries } = message;
  if (isPing(message)) return takePing(config, state, from, message);
  // The leader has all transactions that are committed here, and this node may have compacted them.
  if (after < volatile.commitIndex) return agree(config, state, from, message, volatile.commitIndex, beginning);
  if (!holds(durable, after, afterEpoch)) {
    const last = Math.min(after, lastIndex(durable.log));
    const index = lastWithEpochAtMost(durable, volatile.commitIndex, last, afterEpoch);
    return answer(config, state, from, message, { type: "behind", after, index, indexEpoch: epochAt(durable, index) });
  }
  return agree(config, withEntries(state, after, entries), from, message, after + entries.length, beginning);
}

/** A ping tells what is committed. Reads here wait for that, and the other messages that tell it may be far behind. */
function takePing(config: Config, state: ZabState, from: NodeId, ping: NewLeader | Propose): ZabStep {
  const known = Math.min(ping.commitIndex, agreedIndex(state));
  return andThen(known > state.volatile.commitIndex ? commitTo(state, known) : unchanged(state), (next) =>
    answer(config, next, from, ping, PONG),
  );
}

function withEntries(state: ZabState, after: Index, entries: readonly Entry[]): ZabState {
  return withLog(state, merged(state.durable.log, after, entries, state.volatile.commitIndex), after, entries);
}

/** The history equals the leader's up to `reached` at least. Transactions up to there can be committed. */
function agree(
  config: Config,
  state: ZabState,
  from: NodeId,
  message: NewLeader | Propose,
  reached: Index,
  beginning: Index,
): ZabStep {
  const accepted = acceptHistory(state, reached, beginning);
  const index = Math.max(reached, agreedIndex(accepted));
  const committed = Math.min(message.commitIndex, index);
  return andThen(committed > state.volatile.commitIndex ? commitTo(accepted, committed) : unchanged(accepted), (next) =>
    acknowledge(config, next, from, message, index),
  );
}

/** A chunk of the leader's snapshot. One that overtakes another is dropped, and the leader's next question shows that. */
export function onSnap(config: Config, state: ZabState, from: NodeId, message: Snap): ZabStep {
  return andThen(follow(config, state, from), (next) => takeChunks(config, next, from, message));
}

function takeChunks(config: Config, state: ZabState, from: NodeId, message: Snap): ZabStep {
  const { index, indexEpoch, first, chunks, count, beginning } = message;
  const { commitIndex, role } = state.volatile;
  // An old snapshot contains nothing new, and must not replace later transactions.
  if (index <= commitIndex) {
    const accepted = acceptHistory(state, commitIndex, beginning);
    return acknowledge(config, accepted, from, message, agreedIndex(accepted));
  }
  // If the history has the snapshot's last transaction, it has all earlier ones, and may keep later ones.
  if (holds(state.durable, index, indexEpoch)) {
    return andThen(commitTo(acceptHistory(state, index, beginning), index), (next) =>
      acknowledge(config, next, from, message, agreedIndex(next)),
    );
  }
  const incoming = incomingOf(role);
  const earlier = incoming?.index === index ? incoming : NO_CHUNKS;
  if (first !== chunkCount(earlier) && chunks.length > 0) return unchanged(state);
  const received = withChunks(earlier, chunks);
  const next = chunkCount(received);
  if (next === count) return install(config, state, from, message, allChunks(received));
  const kept =
    chunks.length > 0 ? withRole(state, { type: "follower", leader: from, incoming: { index, ...received } }) : state;
  return answer(config, kept, from, message, { type: "wanted", index, chunk: next, isLost: first > next });
}

/** The snapshot replaces the whole history and everything delivered so far. */
function install(config: Config, state: ZabState, from: NodeId, message: Snap, chunks: Snap["chunks"]): ZabStep {
  const { index, indexEpoch: epoch, configuration, beginning } = message;
  const snapshot = { index, epoch, chunks, ...(configuration === undefined ? {} : { configuration }) };
  const installed: ZabState = {
    durable: { ...state.durable, log: emptyLog<never>(index), snapshot },
    volatile: {
      commitIndex: index,
      configurations: [],
      role: { type: "follower", leader: from, incoming: null },
      reads: state.volatile.reads.filter((read) => read.index > index),
    },
  };
  const restore: ZabEffect = { type: "output", output: { type: "restore", index, chunks } };
  const effects = [restore, ...readablesUpTo(state.volatile.reads, index)];
  return andThen({ state: acceptHistory(installed, index, beginning), effects }, (next) =>
    acknowledge(config, next, from, message, index),
  );
}

/** Phase 3: COMMIT. */
export function onCommit(config: Config, state: ZabState, from: NodeId, message: Commit): ZabStep {
  if (!isSynchronised(state.durable)) return unchanged(state);
  const index = Math.min(message.index, lastIndex(state.durable.log));
  return andThen(follow(config, state, from), (next) =>
    index > next.volatile.commitIndex ? commitTo(next, index) : unchanged(next),
  );
}

type Answered = NewLeader | Propose | Snap;

/** ACK-LD once this node has accepted the history. Before, and for proposals, a plain ACK. */
function acknowledge(config: Config, state: ZabState, to: NodeId, message: Answered, index: Index): ZabStep {
  if (message.type === "propose" || !isSynchronised(state.durable)) {
    return answer(config, state, to, message, { type: "agreed", index });
  }
  return { state, effects: [send(config, state, to, { type: "ackLeader", index, round: message.round })] };
}

function answer(config: Config, state: ZabState, to: NodeId, { round }: Answered, result: Ack["result"]): ZabStep {
  return { state, effects: [send(config, state, to, { type: "ack", round, result })] };
}
