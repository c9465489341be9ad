/** The properties of a single Raft step, whatever other nodes do. Each throws an error that begins with its name. */

import { flowLimits } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { NodeId } from "../protocol.ts";
import { hasRecentLeader } from "../raft/clock.ts";
import { currentConfiguration } from "../raft/configuration.ts";
import { termAt } from "../raft/log-terms.ts";
import { leaderOf } from "../raft/state.ts";
import type { RaftConfig, RaftEffect, RaftInput, RaftState, RaftStep, RaftTimer } from "../raft/types.ts";
import { encode } from "../plain/encoding.ts";
import { demand } from "./total-order/subject.ts";

/** @throws Error */
export function demandOfStep(config: RaftConfig, before: RaftState, input: RaftInput, step: RaftStep): void {
  readsKept(config, before, input, step);
  withinLimits(config, before, input, step);
  targetHasLog(step);
  nothingLeftOut(step);
  leaderGivenUp(config, before, input, step);
  chunksBelong(step);
  allToldThatIsHeld(step);
  questionsChangeNothing(config, before, input, step);
  answersCount(config, before, input, step);
  leadsByVotes(config, step);
}

/**
 * A candidate counts each vote once. A leader is a voter, except until its removal is committed (section 4.2.2), or a learner until its
 * first commit.
 */
function leadsByVotes(config: RaftConfig, { state }: RaftStep): void {
  const { role, configurations, commitIndex } = state.volatile;
  if (role.type === "candidate" || role.type === "preCandidate") {
    const isOnce = new Set(role.granted).size === role.granted.length;
    demand(isOnce, "leadsByVotes", `a ${role.type} counts the votes of ${role.granted.join(" ")}`);
  }
  if (role.type !== "leader" || (configurations.at(-1)?.index ?? 0) > commitIndex) return;
  const { voters, outgoing, learners } = currentConfiguration(config, state);
  if (learners.includes(config.self) && termAt(state.durable, commitIndex) < state.durable.term) return;
  const isVoter = [...voters, ...outgoing].includes(config.self);
  demand(isVoter, "leadsByVotes", `${config.self} leads, but is not one of the voters ${voters.join(" ")}`);
}

/**
 * Figure 2, "Leaders", last rule: with each answer, a leader commits what a quorum has on disk, if it is of its own term. It also
 * answers the reads of a round that a quorum has acknowledged.
 */
function answersCount(config: RaftConfig, before: RaftState, input: RaftInput, { state }: RaftStep): void {
  const [from, to] = [leaderOf(before), leaderOf(state)];
  // A new configuration has another quorum, which counts from the next answer on.
  if (from === null || to === null || before.volatile.configurations !== state.volatile.configurations) return;
  const isAnswer = input.type === "receive" && input.message.type.endsWith("Reply");
  if (state === before || (!isAnswer && input.type !== "persisted")) return;
  const matches = new Map([[config.self, to.persisted], ...to.progress.map((of) => [of.node, of.match] as const)]);
  const held = quorumHas(config, state, matches);
  const isOwn = held > state.volatile.commitIndex && termAt(state.durable, held) === state.durable.term;
  demand(!isOwn, "answersCount", `a quorum has ${held} on disk, and ${state.volatile.commitIndex} is committed`);
  const rounds = new Map([[config.self, Infinity], ...to.progress.map((of) => [of.node, of.round] as const)]);
  const asked = from.reads.confirming;
  const isTold = asked !== null && to.reads.confirming !== asked;
  const isRight = !isTold || quorumHas(config, state, rounds) >= asked.round;
  demand(isRight, "answersCount", `no quorum has acknowledged round ${asked?.round ?? 0}, and its reads are answered`);
  const { confirming } = to.reads;
  const isConfirmed = isAnswer && confirming !== null && quorumHas(config, state, rounds) >= confirming.round;
  demand(!isConfirmed, "answersCount", `a quorum has acknowledged round ${confirming?.round ?? 0}, and its reads wait`);
}

/** The highest number that a majority of the voters has reached; in a joint configuration, of both lists. */
function quorumHas(config: RaftConfig, state: RaftState, reached: ReadonlyMap<NodeId, number>): number {
  const { voters, outgoing } = currentConfiguration(config, state);
  const lists = outgoing.length === 0 ? [voters] : [voters, outgoing];
  const least = lists.map((nodes) => {
    const ascending = nodes.map((node) => reached.get(node) ?? 0).sort((a, b) => a - b);
    return ascending[Math.ceil(nodes.length / 2) - 1] ?? 0;
  });
  return Math.min(...least);
}

/** A follower that says how far its log matches its leader's names at least what is committed there. */
function allToldThatIsHeld({ state, effects }: RaftStep): void {
  for (const effect of effects) {
    if (effect.type !== "send") continue;
    const { message } = effect;
    if (message.type !== "appendEntriesReply" && message.type !== "installSnapshotReply") continue;
    if (message.result.type !== "matched") continue;
    const { matchIndex } = message.result;
    const told = `a follower answers ${matchIndex}, and ${state.volatile.commitIndex} is committed there`;
    demand(matchIndex >= state.volatile.commitIndex, "allToldThatIsHeld", told);
  }
}

/** A node that is asked for its prevote changes nothing: section 9.6. Only a learner may ask for prevotes in turn. */
function questionsChangeNothing(config: RaftConfig, before: RaftState, input: RaftInput, { state }: RaftStep): void {
  if (input.type !== "receive" || input.message.type !== "preVote") return;
  const isLearner = currentConfiguration(config, before).learners.includes(config.self);
  const asksInTurn = isLearner && state.volatile.role.type === "preCandidate" && state.durable === before.durable;
  demand(state === before || asksInTurn, "questionsChangeNothing", "a request for a prevote changes a node");
}

/** A chunk, and what is said along with it, are of the snapshot that the follower is being sent, and not of a newer one. */
function chunksBelong({ state, effects }: RaftStep): void {
  for (const effect of effects) {
    if (effect.type !== "send" || effect.message.type !== "installSnapshot") continue;
    const progress = leaderOf(state)?.progress.find(({ node }) => node === effect.to);
    if (progress?.type !== "snapshot") continue;
    const { lastIncludedIndex, lastIncludedTerm, configuration, chunk, data } = effect.message;
    const { snapshot } = progress;
    const isOfIt = lastIncludedIndex === snapshot.index && lastIncludedTerm === snapshot.term;
    const belongs = isOfIt && configuration === snapshot.configuration && data === snapshot.chunks[chunk];
    demand(belongs, "chunksBelong", `${effect.to} is sent something else than the snapshot of ${snapshot.index}`);
  }
}

/** A node whose election timer fires gives its leader up, unless it has heard from it within the time of an election. */
function leaderGivenUp(config: RaftConfig, before: RaftState, input: RaftInput, { state }: RaftStep): void {
  if (input.type !== "timeout" || input.timer !== "election") return;
  if (leaderOf(before) !== null || hasRecentLeader(config, before)) return;
  const { role } = state.volatile;
  const isFollowing = role.type === "follower" && role.leader !== null;
  demand(!isFollowing, "leaderGivenUp", "a node follows a leader that it has not heard from");
}

/** The unanswered entries are exactly those between the follower's match index and the next entry to send. */
function nothingLeftOut({ state }: RaftStep): void {
  for (const progress of leaderOf(state)?.progress ?? []) {
    if (progress.type !== "replicate") continue;
    const last = progress.inflight.at(-1) ?? progress.match;
    const sent = `${progress.node} was sent entries up to ${last}, and is sent those from ${progress.next} on next`;
    demand(last === progress.next - 1, "nothingLeftOut", sent);
  }
}

/** The timers that a node's role needs. */
export function timersOf({ checkQuorum }: RaftConfig, state: RaftState): readonly RaftTimer[] {
  const leader = leaderOf(state);
  return [
    leader === null ? "election" : "heartbeat",
    ...(checkQuorum === null ? [] : (["tick"] as const)),
    ...((leader?.transfer ?? null) === null ? [] : (["transfer"] as const)),
  ];
}

/**
 * A node that starts has no leader and votes for the next one at once. With leases it waits first, as it may have acknowledged
 * one before it stopped: section 6.4.1 of the dissertation.
 *
 * @throws Error
 */
export function startsFree(config: RaftConfig, state: RaftState): void {
  const { role } = state.volatile;
  const isFree = role.type === "follower" && role.leader === null;
  demand(isFree, "startsFree", "a node starts with a leader");
  const isWaiting = hasRecentLeader(config, state);
  demand(
    isWaiting === (config.reads.type === "lease"),
    "startsFree",
    `a node ${isWaiting ? "waits" : "votes"} at first`,
  );
}

/**
 * Each read that waits at a node, or comes now, must be answered once, be refused once, or wait from now on. No other read is
 * answered or refused.
 */
function readsKept(config: RaftConfig, before: RaftState, input: RaftInput, { state, effects }: RaftStep): void {
  const { self } = config;
  const coming = comingRead(self, before, input);
  const waiting = [...readsAt(self, before), ...(coming === null ? [] : [coming])];
  const [after, told] = [readsAt(self, state), effects.flatMap((effect) => readsToldIn(self, effect))];
  const isLeading = leaderOf(before) !== null && leaderOf(state) !== null;
  for (const read of new Set([...waiting, ...told])) {
    // Other nodes repeat their reads if their leader steps down.
    if (!isLeading && !read.startsWith(`${self} `)) continue;
    const count = (reads: readonly string[]) => reads.filter((other) => other === read).length;
    const isKept = count(after) + count(told) === count(waiting);
    demand(isKept, "readsKept", `of the read ${read}, ${count(after)} wait and ${count(told)} are answered`);
  }
}

/** The read that a node receives: from its client, from a follower of its term, or with an index from its leader. */
function comingRead(self: NodeId, { durable, volatile }: RaftState, input: RaftInput): string | null {
  if (input.type === "request") return input.request.type === "read" ? nameOf(self, input.request.id) : null;
  if (input.type !== "receive" || input.message.term !== durable.term) return null;
  const { from, message } = input;
  const { role } = volatile;
  if (message.type === "readIndex" && role.type === "leader") {
    return role.progress.some(({ node }) => node === from) ? nameOf(from, message.id) : null;
  }
  const isAnswer = message.type === "readIndexReply" && role.type === "follower" && role.leader === from;
  return isAnswer ? nameOf(self, message.id) : null;
}

/** The reads that wait at a node, each with the node that received it. */
function readsAt(self: NodeId, state: RaftState): readonly string[] {
  const { waiting, confirming } = leaderOf(state)?.reads ?? { waiting: [], confirming: null };
  const asked = [...waiting, ...(confirming?.reads ?? [])].map(({ from, id }) => nameOf(from, id));
  return [...asked, ...state.volatile.reads.map(({ id }) => nameOf(self, id))];
}

function readsToldIn(self: NodeId, effect: RaftEffect): readonly string[] {
  if (effect.type === "send") {
    const { to, message } = effect;
    if (message.type === "readIndex") return [nameOf(self, message.id)];
    return message.type === "readIndexReply" ? [nameOf(to, message.id)] : [];
  }
  if (effect.type !== "output") return [];
  const { output } = effect;
  if (output.type === "readable") return [nameOf(self, output.id)];
  return output.type === "refused" && output.request.type === "read" ? [nameOf(self, output.request.id)] : [];
}

function nameOf(from: NodeId, id: Plain): string {
  return `${from} ${encode(id)}`;
}

/** The limits of the configuration: entries in a message, messages in flight, uncommitted entries. */
function withinLimits(config: RaftConfig, before: RaftState, input: RaftInput, { state, effects }: RaftStep): void {
  for (const effect of effects) {
    if (effect.type !== "send" || effect.message.type !== "appendEntries") continue;
    const { length } = effect.message.entries;
    demand(length <= config.entriesPerMessageMax, "withinLimits", `a message has ${length} entries`);
  }
  for (const progress of leaderOf(state)?.progress ?? []) {
    const length = progress.type === "replicate" ? progress.inflight.length : 0;
    demand(length <= config.inflightMax, "withinLimits", `${length} messages are on their way to ${progress.node}`);
    if (progress.type !== "snapshot") continue;
    const { chunksInflightMax } = flowLimits(config);
    const chunks = 1 + progress.ahead;
    demand(chunks <= chunksInflightMax, "withinLimits", `${chunks} chunks are on their way to ${progress.node}`);
  }
  if (input.type !== "request" || input.request.type !== "broadcast") return;
  const uncommitted = lastIndex(before.durable.log) - before.volatile.commitIndex;
  const length = lastIndex(state.durable.log) - before.volatile.commitIndex;
  const isRefused = effects.some((effect) => effect.type === "output" && effect.output.type === "refused");
  const leader = leaderOf(before);
  const isTaken = leader === null || leader.transfer !== null || uncommitted > 0 || !isRefused;
  demand(isTaken, "withinLimits", "commands are refused though all others are committed");
  const isWithin = uncommitted === 0 || length === uncommitted || length <= config.uncommittedMax;
  demand(isWithin, "withinLimits", `${length} entries are not committed`);
}

/** A node that is asked to take over must have the whole log: section 3.10. */
function targetHasLog({ state, effects }: RaftStep): void {
  for (const effect of effects) {
    if (effect.type !== "send" || effect.message.type !== "timeoutNow") continue;
    const target = leaderOf(state)?.progress.find(({ node }) => node === effect.to);
    const hasLog = target?.match === lastIndex(state.durable.log);
    demand(hasLog, "targetHasLog", `${effect.to} is asked to lead, and its log ends at ${target?.match ?? 0}`);
  }
}
