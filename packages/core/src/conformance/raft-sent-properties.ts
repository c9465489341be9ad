/**
 * The messages of a node must be true, and its notes about them as well, whatever other nodes do. Each property throws an error that
 * begins with its name.
 */

import { entryAt, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { currentConfiguration } from "../raft/configuration.ts";
import { holds, termAt } from "../raft/log-terms.ts";
import type { AppendEntries, RaftMessage } from "../raft/messages.ts";
import { leaderOf } from "../raft/state.ts";
import type { Index, Progress, RaftConfig, RaftDurable, RaftInput, RaftState, RaftStep } from "../raft/types.ts";
import { sizeOf } from "../plain/size.ts";
import { demand } from "./total-order/subject.ts";

/**
 * @param disk the content of the node's disk before the step
 * @throws Error
 */
export function demandOfSent(
  config: RaftConfig,
  disk: RaftDurable,
  before: RaftState,
  input: RaftInput,
  step: RaftStep,
): void {
  headersTrue(config, input, step);
  writtenFirst(disk, step);
  entriesTrue(step);
  messagesFull(config, before, step);
  candidatesTrue(config, before, input, step);
  sentOnce(before, step);
  oneAtATime(before, input, step);
  chunksSentOnce(before, step);
}

type Sent = { readonly to: NodeId; readonly message: RaftMessage };

function sentIn({ effects }: RaftStep): readonly Sent[] {
  return effects.filter((effect) => effect.type === "send");
}

function entriesSentIn(step: RaftStep): readonly { readonly to: NodeId; readonly message: AppendEntries }[] {
  return sentIn(step).flatMap(({ to, message }) => (message.type === "appendEntries" ? [{ to, message }] : []));
}

/** A message names its sender's cluster and term, and goes to another node. A granted prevote names the request's term. */
function headersTrue({ self, cluster }: RaftConfig, input: RaftInput, step: RaftStep): void {
  const asked = input.type === "receive" ? input.message.term : 0;
  for (const { to, message } of sentIn(step)) {
    const term = message.type === "preVoteReply" && message.voteGranted ? asked : step.state.durable.term;
    const isTrue = message.cluster === cluster && message.term === term && to !== self;
    demand(isTrue, "headersTrue", `${self} sends ${message.type} of term ${message.term} to ${to} in term ${term}`);
  }
}

/** A message that does not wait for the disk says nothing that is not written. Entries may be sent before: section 10.2.1. */
function writtenFirst(disk: RaftDurable, { state, effects }: RaftStep): void {
  for (const effect of effects) {
    if (effect.type !== "send" || effect.after === "durable") continue;
    const { type, term } = effect.message;
    const isWritten = state.durable === disk || (type === "appendEntries" && disk.term === term);
    demand(isWritten, "writtenFirst", `${type} of term ${term} is sent before it is on disk`);
  }
}

/** Entries are sent as they are in the leader's log, with the term before them and the commit index. */
function entriesTrue(step: RaftStep): void {
  const { durable, volatile } = step.state;
  for (const { to, message } of entriesSentIn(step)) {
    const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
    const isPlaced = prevLogIndex === 0 ? prevLogTerm === 0 : holds(durable, prevLogIndex, prevLogTerm);
    demand(isPlaced, "entriesTrue", `${to} is told that ${prevLogIndex} has the term ${prevLogTerm}`);
    const areHeld = entries.every((entry, at) => entry === entryAt(durable.log, prevLogIndex + 1 + at));
    demand(areHeld, "entriesTrue", `${to} is sent other entries after ${prevLogIndex} than the leader has`);
    const isCommitted = leaderCommit === volatile.commitIndex;
    demand(isCommitted, "entriesTrue", `${to} is told that ${leaderCommit} is committed, not ${volatile.commitIndex}`);
  }
}

/** A message contains as many entries as the limits allow, and never more bytes unless it has a single entry. */
function messagesFull(config: RaftConfig, before: RaftState, step: RaftStep): void {
  const bytesMax = config.bytesPerMessageMax ?? Infinity;
  const { log } = before.durable;
  for (const { to, message } of entriesSentIn(step)) {
    const { prevLogIndex, entries } = message;
    if (entries.length === 0) continue;
    const bytes = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
    demand(entries.length === 1 || bytes <= bytesMax, "messagesFull", `${to} is sent ${bytes} bytes at once`);
    const next = prevLogIndex + entries.length + 1;
    if (entries.length === config.entriesPerMessageMax || next > lastIndex(log)) continue;
    const isFull = bytes + sizeOf(entryAt(log, next)) > bytesMax;
    demand(isFull, "messagesFull", `${to} is sent ${entries.length} entries after ${prevLogIndex}, and one more fits`);
  }
}

/** A candidate asks every other voter once, names the end of its log, and whether the leader has asked it to campaign. */
function candidatesTrue(config: RaftConfig, before: RaftState, input: RaftInput, step: RaftStep): void {
  const questions = sentIn(step).filter(({ message: { type } }) => type === "requestVote" || type === "preVote");
  const { durable, volatile } = step.state;
  const isAsking = volatile.role.type === "candidate" || volatile.role.type === "preCandidate";
  const hasBegun = isAsking && (durable.term > before.durable.term || volatile.role.type !== before.volatile.role.type);
  if (questions.length === 0 && !hasBegun) return;
  const { voters, outgoing } = currentConfiguration(config, step.state);
  const others = [...new Set([...voters, ...outgoing])].filter((node) => node !== config.self).sort();
  const asked = questions.map(({ to }) => to).sort();
  demand(asked.join() === others.join(), "candidatesTrue", `${asked.join(" ")} are asked, not ${others.join(" ")}`);
  const last = lastIndex(durable.log);
  const isTransfer = input.type === "receive" && input.message.type === "timeoutNow";
  for (const { message } of questions) {
    if (message.type !== "requestVote" && message.type !== "preVote") continue;
    const isTrue = message.lastLogIndex === last && message.lastLogTerm === termAt(durable, last);
    demand(isTrue, "candidatesTrue", `a log that ends at ${last} is said to end at ${message.lastLogIndex}`);
    if (message.type === "preVote") continue;
    demand(
      message.transfer === isTransfer,
      "candidatesTrue",
      `a campaign is${isTransfer ? " not" : ""} for a transfer`,
    );
  }
}

/**
 * Entries on their way to a follower are those that were sent. They are sent in order and without gaps, and not again unless
 * some were lost.
 */
function sentOnce(before: RaftState, step: RaftStep): void {
  const sent = entriesSentIn(step);
  for (const progress of leaderOf(step.state)?.progress ?? []) {
    const { node } = progress;
    const known = leaderOf(before)?.progress.find((of) => of.node === node);
    const messages = sent.filter(({ to, message }) => to === node && message.entries.length > 0);
    const ranges = messages.map(({ message }) => [message.prevLogIndex, message.prevLogIndex + message.entries.length]);
    const last = lastSent(progress);
    if (last === null) continue;
    if (ranges.length === 0) {
      const noted = known === undefined ? null : lastSent(known);
      const isProbe = sent.some(({ to, message }) => to === node && message.prevLogIndex === last);
      const isNoted = isProbe || last <= Math.max(noted ?? 0, progress.match);
      demand(isNoted, "sentOnce", `entries up to ${last} count as sent to ${node}, and were not`);
      continue;
    }
    const ends = ranges.map(([, end]) => end);
    const follow = ranges.every(([from], at) => at === 0 || from === ends[at - 1]);
    demand(
      follow && ends.at(-1) === last,
      "sentOnce",
      `${node} is sent ${JSON.stringify(ranges)}, and ${last} is noted`,
    );
    if (known === undefined || progress.type !== "replicate" || progress.isOneAtATime) continue;
    const first = Math.max(lastSent(known) ?? 0, progress.match);
    demand(ranges[0]?.[0] === first, "sentOnce", `${node} is sent entries after ${ranges[0]?.[0] ?? 0}, not ${first}`);
  }
}

/** A follower is sent one message at a time only after a loss, and then really. */
function oneAtATime(before: RaftState, input: RaftInput, step: RaftStep): void {
  const isConflict =
    input.type === "receive" && input.message.type === "appendEntriesReply" && input.message.result.type === "conflict";
  const isReport = input.type === "request" && input.request.type === "reportLoss";
  const mayBeLost = isConflict || isReport || input.type === "timeout";
  for (const progress of leaderOf(step.state)?.progress ?? []) {
    const known = leaderOf(before)?.progress.find(({ node }) => node === progress.node);
    if (progress.type !== "replicate" || !progress.isOneAtATime) continue;
    const { node, inflight } = progress;
    const isCautious = known?.type === "replicate" && known.isOneAtATime;
    demand(isCautious || mayBeLost, "oneAtATime", `${node} is sent one message at a time without a loss`);
    const count = entriesSentIn(step).filter(({ to, message }) => to === node && message.entries.length > 0).length;
    demand(
      count === 0 || inflight.length === 1,
      "oneAtATime",
      `${inflight.length} messages are on their way to ${node}`,
    );
  }
}

/** The last index that was sent to a follower; null if it is sent a snapshot, or the leader has not probed it yet. */
function lastSent(progress: Progress): Index | null {
  switch (progress.type) {
    case "probe":
      return progress.sent;
    case "replicate":
      return progress.next - 1;
    case "snapshot":
      return null;
  }
}

/** A follower that has received a chunk is sent the later ones that it may have in flight, each once. */
function chunksSentOnce(before: RaftState, step: RaftStep): void {
  for (const progress of leaderOf(step.state)?.progress ?? []) {
    const known = leaderOf(before)?.progress.find(({ node }) => node === progress.node);
    if (progress.type !== "snapshot") continue;
    const sent = sentIn(step).flatMap(({ to, message }) =>
      to === progress.node && message.type === "installSnapshot" ? [message] : [],
    );
    const isLast = ({ chunk }: { readonly chunk: number }) => chunk === progress.snapshot.chunks.length - 1;
    demand(
      sent.every((message) => message.done === isLast(message)),
      "chunksSentOnce",
      `${progress.node} is told of another end than the snapshot has`,
    );
    const { chunk, ahead } = progress;
    const isNew = known?.type !== "snapshot" || known.snapshot !== progress.snapshot;
    // A silent follower gets the first chunk of another snapshot once it answers.
    const isDue = isNew ? progress.unansweredHeartbeats === 0 : chunk > known.chunk;
    if (!isDue) continue;
    const first = isNew ? chunk : Math.max(chunk, known.chunk + known.ahead + 1);
    const due = Array.from({ length: chunk + ahead + 1 - first }, (_, at) => first + at).join();
    const chunks = sent.map((message) => message.chunk).join();
    demand(chunks === due, "chunksSentOnce", `${progress.node} is sent the chunks ${chunks}, not ${due}`);
  }
}
