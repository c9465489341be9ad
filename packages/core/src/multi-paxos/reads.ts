/** Linearizable reads without a slot: the leader asks a majority whether any of them has promised a higher ballot. */

import { answerReads, lagsInRounds } from "../leader-log/index.ts";
import type { WaitingRead } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Read } from "../total-order/index.ts";
import { majorityOf, ofAcceptors } from "./config.ts";
import { andThen, knownLeader, leaderOf, refuse, send, unchanged, withRole } from "./effects.ts";
import type { ReadIndex, ReadIndexReply } from "./messages.ts";
import { duringReads } from "./progress.ts";
import { sendHeartbeats } from "./replication.ts";
import type { Config, MultiPaxosState, MultiPaxosStep } from "./types.ts";

/** A client's read. Another node than the leader asks it for the index, and answers the client itself. */
export function onRead(config: Config, state: MultiPaxosState, request: Read): MultiPaxosStep {
  if (leaderOf(state) !== null) return takeRead(config, state, { from: config.self, id: request.id });
  const leader = knownLeader(config, state);
  if (leader === null) return refuse(config, state, request, "notLeader");
  return { state, effects: [send(config, state, leader, { type: "readIndex", id: request.id })] };
}

/** Another node's read. */
export function onReadIndex(config: Config, state: MultiPaxosState, from: NodeId, { id }: ReadIndex): MultiPaxosStep {
  return takeRead(config, state, { from, id });
}

function takeRead(config: Config, state: MultiPaxosState, read: WaitingRead): MultiPaxosStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const waiting = [...leader.reads.waiting, read];
  return startRound(config, withRole(state, { ...leader, reads: { ...leader.reads, waiting } }));
}

/**
 * All waiting reads share one round. It has to be sent after they came, since answers to an earlier round don't show who leads
 * now. Their index is the last delivered slot, once that includes everything that phase 1 has found.
 */
export function startRound(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const { waiting, confirming } = leader.reads;
  const { delivered } = state.volatile;
  if (waiting.length === 0 || confirming !== null) return unchanged(state);
  if (delivered < leader.beginning) return unchanged(state);
  const round = leader.round + 1;
  const reads = { waiting: [], confirming: { round, index: delivered, reads: waiting } };
  const progress = leader.progress.map((of) => duringReads(config, round, of));
  const asked = progress.filter((of) => !lagsInRounds(config, of, round)).map(({ node }) => node);
  return andThen(sendHeartbeats(config, withRole(state, { ...leader, reads, progress }), asked), (next) =>
    confirmReads(config, next),
  );
}

/** When a majority has answered the round, no higher ballot had finished phase 1 when it was sent. Answers the reads. */
export function confirmReads(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const leader = leaderOf(state);
  const confirming = leader?.reads.confirming ?? null;
  if (leader === null || confirming === null) return unchanged(state);
  const { round, index, reads } = confirming;
  // An answer to a later round also counts for earlier ones.
  const confirmed = ofAcceptors(config, leader.progress).filter((of) => of.round >= round).length + 1;
  if (confirmed < majorityOf(config)) return unchanged(state);
  const effects = answerReads(reads, config.self, index, (to, id) => {
    return send(config, state, to, { type: "readIndexReply", id, index });
  });
  const answered = withRole(state, { ...leader, reads: { ...leader.reads, confirming: null } });
  return andThen({ state: answered, effects }, (next) => startRound(config, next));
}

/** The index of a read is known. Slots up to it may still have to be delivered here. */
export function onReadIndexReply(state: MultiPaxosState, { id, index }: ReadIndexReply): MultiPaxosStep {
  const { delivered, reads } = state.volatile;
  if (index <= delivered) return { state, effects: [{ type: "output", output: { type: "readable", id, index } }] };
  return { state: { ...state, volatile: { ...state.volatile, reads: [...reads, { id, index }] } }, effects: [] };
}
