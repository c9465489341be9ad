/** Linearizable reads without a log entry: dissertation, section 6.4. */

import { answerReads } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Read } from "../total-order/index.ts";
import { currentConfiguration, isQuorum } from "./configuration.ts";
import { andThen, refuse, send, unchanged } from "./effects.ts";
import { hasLease, renewLease } from "./lease.ts";
import { hasCommittedInTerm } from "./log-terms.ts";
import type { ReadIndex, ReadIndexReply } from "./messages.ts";
import { progressOf } from "./progress.ts";
import { sendRound } from "./replication.ts";
import { leaderOf, withRole } from "./state.ts";
import type { Index, RaftConfig, RaftState, RaftStep, WaitingRead } from "./types.ts";

/** A client's read. A follower asks the leader for the read index, and answers the client itself (end of section 6.4). */
export function onRead(config: RaftConfig, state: RaftState, request: Read): RaftStep {
  const { role } = state.volatile;
  if (role.type === "leader") return takeRead(config, state, { from: config.self, id: request.id });
  if (role.type !== "follower" || role.leader === null) return refuse(config, state, request, "notLeader");
  return { state, effects: [send(config, state, role.leader, { type: "readIndex", id: request.id })] };
}

/** A follower's read. */
export function onReadIndex(config: RaftConfig, state: RaftState, from: NodeId, message: ReadIndex): RaftStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  if (message.term !== state.durable.term) return unchanged(state);
  if (progressOf(leader, from) === null) return unchanged(state);
  return takeRead(config, state, { from, id: message.id });
}

/** With a lease, answers at once if the leader knows the commit index. Otherwise the read waits for a round. */
function takeRead(config: RaftConfig, state: RaftState, read: WaitingRead): RaftStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  if (hasLease(leader) && hasCommittedInTerm(state)) return answer(config, state, [read], state.volatile.commitIndex);
  const waiting = [...leader.reads.waiting, read];
  return startRound(config, withRole(state, { ...leader, reads: { ...leader.reads, waiting } }));
}

/**
 * All waiting reads share one round. It has to be sent after they came, since answers to an earlier round don't show who leads
 * now. Their read index is the commit index, which a leader knows once an entry of its own term is committed.
 */
export function startRound(config: RaftConfig, state: RaftState): RaftStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const { waiting, confirming } = leader.reads;
  if (waiting.length === 0 || confirming !== null) return unchanged(state);
  if (!hasCommittedInTerm(state)) return unchanged(state);
  const round = leader.round + 1;
  const reads = { waiting: [], confirming: { round, index: state.volatile.commitIndex, reads: waiting } };
  return andThen(sendRound(config, withRole(state, { ...leader, round, reads })), (next) =>
    acknowledgeRound(config, next),
  );
}

/** When a quorum has acknowledged a round in this term, this node still led when the round was sent. */
export function acknowledgeRound(config: RaftConfig, state: RaftState): RaftStep {
  return andThen(renew(config, state), (next) => confirmReads(config, next));
}

function renew(config: RaftConfig, state: RaftState): RaftStep {
  const leader = leaderOf(state);
  const measuring = leader?.lease?.measuring ?? null;
  if (leader === null || leader.lease === null || measuring === null) return unchanged(state);
  if (!isAcknowledged(config, state, measuring.round)) return unchanged(state);
  return { state: withRole(state, { ...leader, lease: renewLease(config, leader.lease) }), effects: [] };
}

function confirmReads(config: RaftConfig, state: RaftState): RaftStep {
  const leader = leaderOf(state);
  const confirming = leader?.reads.confirming ?? null;
  if (leader === null || confirming === null) return unchanged(state);
  if (!isAcknowledged(config, state, confirming.round)) return unchanged(state);
  const confirmed = withRole(state, { ...leader, reads: { ...leader.reads, confirming: null } });
  return andThen(answer(config, confirmed, confirming.reads, confirming.index), (next) => startRound(config, next));
}

/** A later acknowledgement also counts for earlier rounds. */
function isAcknowledged(config: RaftConfig, state: RaftState, round: number): boolean {
  const progress = leaderOf(state)?.progress ?? [];
  const nodes = progress.filter((of) => of.round >= round).map(({ node }) => node);
  return isQuorum(currentConfiguration(config, state), [config.self, ...nodes]);
}

/** All committed entries have been delivered here, so the leader's own reads can be answered at once. */
function answer(config: RaftConfig, state: RaftState, reads: readonly WaitingRead[], index: Index): RaftStep {
  const effects = answerReads(reads, config.self, index, (to, id) => {
    return send(config, state, to, { type: "readIndexReply", id, index });
  });
  return { state, effects };
}

/** The read index is known. Entries up to it may still have to be delivered here. */
export function onReadIndexReply(state: RaftState, from: NodeId, message: ReadIndexReply): RaftStep {
  const { role, commitIndex, reads } = state.volatile;
  if (role.type !== "follower" || role.leader !== from) return unchanged(state);
  if (message.term !== state.durable.term) return unchanged(state);
  const { id, index } = message;
  if (index <= commitIndex) return { state, effects: [{ type: "output", output: { type: "readable", id, index } }] };
  return { state: { ...state, volatile: { ...state.volatile, reads: [...reads, { id, index }] } }, effects: [] };
}
