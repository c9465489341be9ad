/** The answers that a node must give to a message, whatever other nodes do. Each property throws an error that begins with its name. */

import { chunkCount, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { hasRecentLeader } from "../raft/clock.ts";
import { termAt } from "../raft/log-terms.ts";
import type { AppendEntries, InstallSnapshot, PreVote, RaftMessage, RequestVote } from "../raft/messages.ts";
import type { Index, RaftConfig, RaftEffect, RaftInput, RaftState, RaftStep } from "../raft/types.ts";
import { demand } from "./total-order/subject.ts";

/** @throws Error */
export function demandOfAnswers(config: RaftConfig, before: RaftState, input: RaftInput, step: RaftStep): void {
  if (input.type !== "receive") return;
  const { from, message } = input;
  if (message.type === "appendEntries") entriesAnswered(before, from, message, step);
  if (message.type === "installSnapshot") chunksAnswered(before, from, message, step);
  if (message.type === "appendEntries" || message.type === "installSnapshot") leaderHeard(before, from, message, step);
  if (message.type === "requestVote") votesGranted(config, before, from, message, step);
  if (message.type === "preVote") preVotesGranted(config, before, from, message, step);
}

type Answer<T extends RaftMessage["type"]> = Extract<RaftMessage, { readonly type: T }>;

/** The only answer of that type, which must go to `to`; undefined if there is none. */
function onlyAnswer<T extends RaftMessage["type"]>(
  type: T,
  to: NodeId,
  { effects }: RaftStep,
  property: string,
): Answer<T> | undefined {
  const isAnswer = (message: RaftMessage): message is Answer<T> => message.type === type;
  const sent = effects.filter((effect) => effect.type === "send");
  const answers = sent.flatMap((effect) =>
    isAnswer(effect.message) ? [{ to: effect.to, message: effect.message }] : [],
  );
  const [first] = answers;
  demand(answers.length <= 1, property, `${to} gets ${answers.length} answers`);
  demand(first === undefined || first.to === to, property, `the answer for ${to} goes to ${first?.to ?? ""}`);
  return first?.message;
}

/** Every `appendEntries` is answered once, and the answer says exactly what the follower's log has in common with it. */
function entriesAnswered(before: RaftState, from: NodeId, message: AppendEntries, step: RaftStep): void {
  const answer = onlyAnswer("appendEntriesReply", from, step, "entriesAnswered");
  const { durable, volatile } = step.state;
  const { prevLogIndex, entries, round, term } = message;
  demand(
    answer?.round === round,
    "entriesAnswered",
    `round ${round} of ${from} is answered by ${answer?.round ?? "none"}`,
  );
  const { result } = answer;
  const isStale = term < before.durable.term;
  demand((result.type === "staleTerm") === isStale, "entriesAnswered", `term ${term} is answered by ${result.type}`);
  if (result.type === "matched") {
    const least = Math.max(before.volatile.commitIndex, prevLogIndex + entries.length);
    const { matchIndex } = result;
    const isTrue = matchIndex >= least && matchIndex <= lastIndex(durable.log);
    demand(isTrue, "entriesAnswered", `entries up to ${prevLogIndex + entries.length} are answered by ${matchIndex}`);
    const { role } = volatile;
    const isWhole = role.type === "follower" && role.verified === matchIndex;
    demand(isWhole, "entriesAnswered", `a follower answers ${matchIndex}, and knows that more matches`);
    const isNoted = role.leaderCommit >= message.leaderCommit;
    demand(isNoted, "entriesAnswered", `a follower does not note that ${message.leaderCommit} is committed`);
  }
  if (result.type === "conflict") {
    const common = lastPossible(step.state, message);
    const isTrue = result.index === common && result.term === termAt(durable, common);
    const found = `${result.index}@${result.term}, and the logs may agree at ${common}, after ${volatile.commitIndex}`;
    demand(isTrue && result.prevLogIndex === prevLogIndex, "entriesAnswered", `a conflict names ${found}`);
  }
}

/** The last index at which the logs may agree, by the terms in this log: end of section 5.3 of the paper. */
function lastPossible({ durable, volatile }: RaftState, { prevLogIndex, prevLogTerm }: AppendEntries): Index {
  let index = Math.min(prevLogIndex, lastIndex(durable.log));
  while (index > volatile.commitIndex && termAt(durable, index) > prevLogTerm) index--;
  return index;
}

/** Every chunk is answered once. The answer names the next chunk, or the whole snapshot after the last one. */
function chunksAnswered(before: RaftState, from: NodeId, message: InstallSnapshot, step: RaftStep): void {
  const answer = onlyAnswer("installSnapshotReply", from, step, "chunksAnswered");
  const { lastIncludedIndex, lastIncludedTerm, chunk, done, term } = message;
  demand(
    answer?.lastIncludedIndex === lastIncludedIndex,
    "chunksAnswered",
    `chunk ${chunk} of ${from} is not answered`,
  );
  const { result } = answer;
  const isStale = term < before.durable.term;
  demand((result.type === "staleTerm") === isStale, "chunksAnswered", `term ${term} is answered by ${result.type}`);
  const { role } = before.volatile;
  const incoming = role.type === "follower" && term === before.durable.term ? role.incoming : null;
  const isSame = incoming?.index === lastIncludedIndex && incoming.term === lastIncludedTerm;
  const held = isSame ? chunkCount(incoming) : 0;
  if (result.type === "wanted") {
    const next = chunk === held ? held + 1 : held;
    const isWanted = result.chunk === next && !(done && chunk === held);
    demand(
      isWanted,
      "chunksAnswered",
      `after ${held} chunks, chunk ${chunk} is answered by a wish for ${result.chunk}`,
    );
  }
  if (result.type === "matched") {
    const isHeld = result.matchIndex >= lastIncludedIndex && result.matchIndex <= lastIndex(step.state.durable.log);
    demand(isHeld, "chunksAnswered", `a snapshot of ${lastIncludedIndex} is answered by ${result.matchIndex}`);
  }
}

/** A node that hears from the leader of its term follows it, and waits for a whole election from then on. */
function leaderHeard(before: RaftState, from: NodeId, { term }: RaftMessage, { state, effects }: RaftStep): void {
  if (term < before.durable.term) return;
  const { role, quietTicks } = state.volatile;
  const isFollowing = role.type === "follower" && role.leader === from && quietTicks === 0;
  demand(isFollowing, "leaderHeard", `a ${role.type} has heard from ${from}, and does not follow it`);
  demand(effects.some(setsElectionTimer), "leaderHeard", `the election timer goes on after a message from ${from}`);
}

function setsElectionTimer(effect: RaftEffect): boolean {
  return effect.type === "setTimer" && effect.timer === "election";
}

/**
 * Figure 2, RequestVote RPC: a node votes once in a term, for a candidate whose log is at least as up to date as its own. With
 * `checkQuorum`, it does not vote while it hears from a leader. Candidates of earlier terms learn of the later one.
 */
function votesGranted(config: RaftConfig, before: RaftState, from: NodeId, message: RequestVote, step: RaftStep): void {
  const answer = onlyAnswer("requestVoteReply", from, step, "votesGranted");
  const { durable, volatile } = before;
  const isStale = message.term < durable.term;
  const isDue = isStale ? answer?.voteGranted === false : answer?.voteGranted !== false;
  demand(isDue, "votesGranted", `a candidate of term ${message.term} hears ${answer?.voteGranted ?? "nothing"}`);
  if (isStale) return;
  const isLoyal = volatile.role.type === "leader" || hasRecentLeader(config, before);
  const isIgnored = config.checkQuorum !== null && !message.transfer && isLoyal;
  const isFree = message.term > durable.term || durable.votedFor === null || durable.votedFor === from;
  const isDeserved = !isIgnored && isFree && isUpToDate(before, message);
  demand((answer !== undefined) === isDeserved, "votesGranted", `${from} ${isDeserved ? "deserves" : "gets"} a vote`);
  if (answer === undefined) return;
  demand(step.state.durable.votedFor === from, "votesGranted", `a vote for ${from} is not noted`);
  demand(step.effects.some(setsElectionTimer), "votesGranted", `the election timer goes on after a vote for ${from}`);
}

/** Dissertation, section 9.6: a node says whether it would vote, and only if it has no leader, or a replaced one. */
function preVotesGranted(config: RaftConfig, before: RaftState, from: NodeId, message: PreVote, step: RaftStep): void {
  const answer = onlyAnswer("preVoteReply", from, step, "preVotesGranted");
  const isStale = message.term < before.durable.term;
  const isDue = isStale ? answer?.voteGranted === false : answer?.voteGranted !== false;
  demand(isDue, "preVotesGranted", `a node of term ${message.term} hears ${answer?.voteGranted ?? "nothing"}`);
  if (isStale) return;
  const { role } = before.volatile;
  const isFollowing = config.checkQuorum === null && role.type === "follower" && role.leader !== null;
  const isLed = role.type === "leader" || isFollowing || hasRecentLeader(config, before);
  const isReplaced = config.checkQuorum === null && message.lastLogTerm > before.durable.term;
  const isDeserved = (!isLed || isReplaced) && isUpToDate(before, message);
  demand((answer !== undefined) === isDeserved, "preVotesGranted", `${from} ${isDeserved ? "deserves" : "gets"} one`);
  demand(answer === undefined || answer.term === message.term, "preVotesGranted", "a grant names another term");
}

/** The paper, section 5.4.1. */
function isUpToDate(
  { durable }: RaftState,
  { lastLogIndex, lastLogTerm }: { readonly lastLogIndex: Index; readonly lastLogTerm: number },
): boolean {
  const last = lastIndex(durable.log);
  const term = termAt(durable, last);
  return lastLogTerm > term || (lastLogTerm === term && lastLogIndex >= last);
}
