/** Prevote: dissertation, section 9.6. A node asks if it would be elected before it disturbs others with a new term. */

import type { NodeId } from "../protocol.ts";
import { hasRecentLeader } from "./clock.ts";
import { currentConfiguration, isQuorum, isVoter, votersOf } from "./configuration.ts";
import { send, SET_ELECTION, unchanged } from "./effects.ts";
import { campaign } from "./election.ts";
import { compareLogs, lastEntry } from "./log-terms.ts";
import type { PreVote, PreVoteReply } from "./messages.ts";
import { withRole } from "./state.ts";
import type { RaftConfig, RaftState, RaftStep } from "./types.ts";

/** Asks all others. A prevote is not a promise, so the node's own need not wait for the disk. */
export function askForPreVotes(config: RaftConfig, state: RaftState): RaftStep {
  const configuration = currentConfiguration(config, state);
  const granted = [config.self];
  if (isQuorum(configuration, granted)) return campaign(config, state, "timeout");
  const others = votersOf(configuration).filter((node) => node !== config.self);
  const body = { type: "preVote", ...lastEntry(state.durable) } as const;
  return {
    state: withRole(state, { type: "preCandidate", granted }),
    effects: [...others.map((node) => send(config, state, node, body)), SET_ELECTION],
  };
}

/**
 * An answer promises nothing. A node with a lower term is informed of the higher one, so that it catches up. Otherwise, if
 * it had the only up-to-date log, there would never be a leader again.
 */
export function onPreVote(config: RaftConfig, state: RaftState, from: NodeId, message: PreVote): RaftStep {
  const { term } = state.durable;
  if (message.term < term) {
    return { state, effects: [send(config, state, from, { type: "preVoteReply", voteGranted: false })] };
  }
  if (hasLeader(config, state) && !showsLaterLeader(config, state, message)) return unchanged(state);
  if (compareLogs(message, lastEntry(state.durable)) < 0) return unchanged(state);
  return { state, effects: [grant(config, state, from, message)] };
}

/** A grant repeats the term of the request, so that the sender can match it. */
function grant(config: RaftConfig, state: RaftState, to: NodeId, { term }: PreVote): RaftStep["effects"][number] {
  const reply = send(config, state, to, { type: "preVoteReply", voteGranted: true });
  return { ...reply, message: { ...reply.message, term } };
}

/**
 * Whether this node has a leader and refuses to elect another: with ticks, if the leader has sent anything within the shortest
 * time of an election; otherwise, until this node's election timer fires.
 */
export function hasLeader(config: RaftConfig, state: RaftState): boolean {
  const { role } = state.volatile;
  if (role.type === "leader") return true;
  if (config.checkQuorum !== null) return hasRecentLeader(config, state);
  return role.type === "follower" && role.leader !== null;
}

/**
 * An entry of a later term shows that this node's leader was replaced. Without `checkQuorum` it may never learn that otherwise:
 * it sends nothing to members that were added since.
 */
function showsLaterLeader(config: RaftConfig, state: RaftState, { lastLogTerm }: PreVote): boolean {
  return config.checkQuorum === null && lastLogTerm > state.durable.term;
}

export function onPreVoteReply(config: RaftConfig, state: RaftState, from: NodeId, message: PreVoteReply): RaftStep {
  const { role } = state.volatile;
  if (role.type !== "preCandidate") return unchanged(state);
  if (message.term !== state.durable.term) return unchanged(state);
  if (!message.voteGranted) return unchanged(state);
  const configuration = currentConfiguration(config, state);
  if (!isVoter(configuration, from)) return unchanged(state);
  if (role.granted.includes(from)) return unchanged(state);
  const granted = [...role.granted, from].sort();
  if (isQuorum(configuration, granted)) return campaign(config, state, "timeout");
  return { state: withRole(state, { type: "preCandidate", granted }), effects: [] };
}
