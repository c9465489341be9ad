/** Linearizable reads without a log entry: the leader asks a majority whether it still leads. */

import { answerReads } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Read } from "../total-order/index.ts";
import { majorityOf } from "./config.ts";
import { andThen, knownLeader, leaderOf, refuse, send, unchanged, withRole } from "./effects.ts";
import type { ReadIndex, ReadIndexReply } from "./messages.ts";
import { sendRound } from "./replication.ts";
import type { Config, FixedLeaderState, FixedLeaderStep, WaitingRead } from "./types.ts";

/** A client's read. A follower asks the leader for the index, and answers the client itself. */
export function onRead(config: Config, state: FixedLeaderState, request: Read): FixedLeaderStep {
  if (leaderOf(state) !== null) return takeRead(config, state, { from: config.self, id: request.id });
  const leader = knownLeader(config, state);
  if (leader === null) return refuse(config, state, request, "notLeader");
  return { state, effects: [send(config, state, leader, { type: "readIndex", id: request.id })] };
}

/** A follower's read. A leader without a majority never steps down, so it keeps only so many: the follower's client repeats its read. */
export function onReadIndex(
  config: Config,
  state: FixedLeaderState,
  from: NodeId,
  message: ReadIndex,
): FixedLeaderStep {
  const isFull = (leaderOf(state)?.reads.waiting.length ?? 0) >= config.uncommittedMax;
  if (isFull && knownLeader(config, state) === null) return unchanged(state);
  return takeRead(config, state, { from, id: message.id });
}

function takeRead(config: Config, state: FixedLeaderState, read: WaitingRead): FixedLeaderStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const waiting = [...leader.reads.waiting, read];
  return startRound(config, withRole(state, { ...leader, reads: { ...leader.reads, waiting } }));
}

/**
 * All waiting reads share one round. It has to be sent after they came, since answers to an earlier round don't show who leads
 * now. Their index is the commit index, which the leader knows once the first entry of its epoch is committed.
 */
export function startRound(config: Config, state: FixedLeaderState): FixedLeaderStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const { waiting, confirming } = leader.reads;
  if (waiting.length === 0 || confirming !== null) return unchanged(state);
  const { commitIndex } = state.volatile;
  if (commitIndex < leader.beginning) return unchanged(state);
  const round = leader.round + 1;
  const reads = { waiting: [], confirming: { round, index: commitIndex, reads: waiting } };
  return andThen(sendRound(config, withRole(state, { ...leader, round, reads })), (next) => confirmReads(config, next));
}

/** When a majority has acknowledged the round, this node still led when the round was sent. Answers the reads. */
export function confirmReads(config: Config, state: FixedLeaderState): FixedLeaderStep {
  const leader = leaderOf(state);
  const confirming = leader?.reads.confirming ?? null;
  if (leader === null || confirming === null) return unchanged(state);
  const { round, index, reads } = confirming;
  // A later acknowledgement also counts for earlier rounds.
  const acknowledged = leader.progress.filter((of) => of.round >= round).length + 1;
  if (acknowledged < majorityOf(config)) return unchanged(state);
  const effects = answerReads(reads, config.self, index, (to, id) => {
    return send(config, state, to, { type: "readIndexReply", id, index });
  });
  const confirmed = withRole(state, { ...leader, reads: { ...leader.reads, confirming: null } });
  return andThen({ state: confirmed, effects }, (next) => startRound(config, next));
}

/** The index of a read is known. Entries up to it may still have to be delivered here. */
export function onReadIndexReply(state: FixedLeaderState, from: NodeId, message: ReadIndexReply): FixedLeaderStep {
  const { commitIndex, reads } = state.volatile;
  if (state.durable.leader !== from) return unchanged(state);
  const { id, index } = message;
  if (index <= commitIndex) return { state, effects: [{ type: "output", output: { type: "readable", id, index } }] };
  return { state: { ...state, volatile: { ...state.volatile, reads: [...reads, { id, index }] } }, effects: [] };
}
