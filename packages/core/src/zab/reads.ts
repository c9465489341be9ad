/** Linearizable reads without a transaction: the leader asks a quorum whether any of them has accepted a later epoch. */

import { answerReads } from "../leader-log/index.ts";
import type { WaitingRead } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Read } from "../total-order/index.ts";
import { configurationOf, isQuorum } from "./configuration.ts";
import { andThen, establishedLeader, knownLeader, leaderOf, refuse, send, unchanged, withRole } from "./effects.ts";
import type { ReadIndex, ReadIndexReply } from "./messages.ts";
import { sendRound } from "./replication.ts";
import type { Config, ZabState, ZabStep } from "./types.ts";

/** A client's read. Another node than the leader asks it for the index, and answers the client itself. */
export function onRead(config: Config, state: ZabState, request: Read): ZabStep {
  if (leaderOf(state) !== null) return takeRead(config, state, { from: config.self, id: request.id });
  const leader = knownLeader(config, state);
  if (leader === null) return refuse(config, state, request, "notLeader");
  return { state, effects: [send(config, state, leader, { type: "readIndex", id: request.id })] };
}

/** A follower's read. */
export function onReadIndex(config: Config, state: ZabState, from: NodeId, { id }: ReadIndex): ZabStep {
  return takeRead(config, state, { from, id });
}

function takeRead(config: Config, state: ZabState, read: WaitingRead): ZabStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const waiting = [...leader.reads.waiting, read];
  return startRound(config, withRole(state, { ...leader, reads: { ...leader.reads, waiting } }));
}

/**
 * All waiting reads share one round. It has to be sent after they came, since answers to an earlier round don't show who leads
 * now. Their index is the commit index, which the leader knows once phase 3 has begun.
 */
export function startRound(config: Config, state: ZabState): ZabStep {
  const leader = establishedLeader(config, state);
  if (leader === null) return unchanged(state);
  const { waiting, confirming } = leader.reads;
  if (waiting.length === 0 || confirming !== null) return unchanged(state);
  const round = leader.round + 1;
  const reads = { waiting: [], confirming: { round, index: state.volatile.commitIndex, reads: waiting } };
  return andThen(sendRound(config, withRole(state, { ...leader, round, reads })), (next) => confirmReads(config, next));
}

/** When a quorum has acknowledged the round, this node still led when the round was sent. Answers the reads. */
export function confirmReads(config: Config, state: ZabState): ZabStep {
  const leader = leaderOf(state);
  const confirming = leader?.reads.confirming ?? null;
  if (leader === null || confirming === null) return unchanged(state);
  const { round, index, reads } = confirming;
  // A later acknowledgement also counts for earlier rounds.
  const acknowledged = leader.progress.filter((of) => of.round >= round).map(({ node }) => node);
  if (!isQuorum(configurationOf(config, state), [config.self, ...acknowledged])) return unchanged(state);
  const effects = answerReads(reads, config.self, index, (to, id) => {
    return send(config, state, to, { type: "readIndexReply", id, index });
  });
  const confirmed = withRole(state, { ...leader, reads: { ...leader.reads, confirming: null } });
  return andThen({ state: confirmed, effects }, (next) => startRound(config, next));
}

/** The index of a read is known. Transactions up to it may still have to be delivered here. */
export function onReadIndexReply(state: ZabState, { id, index }: ReadIndexReply): ZabStep {
  const { commitIndex, reads } = state.volatile;
  if (index <= commitIndex) return { state, effects: [{ type: "output", output: { type: "readable", id, index } }] };
  return { state: { ...state, volatile: { ...state.volatile, reads: [...reads, { id, index }] } }, effects: [] };
}
