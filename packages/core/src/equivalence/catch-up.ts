/**
 * Decisions for a node that was away. It asks, and gets the messages of earlier rounds, or a snapshot chunk by chunk. The node
 * that answers remembers nothing, and the question is repeated after `resendAfterHeartbeats`.
 */

import { allChunks, append, chunkCount, emptyLog, entryAt, lastIndex } from "../log/index.ts";
import { NO_CHUNKS, slice, withChunks } from "../log/index.ts";
import type { NodeId, Signature } from "../protocol.ts";
import { isGone } from "./coordinator.ts";
import { andThen, send, unchanged, withVolatile } from "./effects.ts";
import { positionAfter } from "./position.ts";
import { deliver, enterRound, outputsOf } from "./round.ts";
import { spreadAfterTakeover } from "./spread.ts";
import type {
  Behind,
  CatchUp,
  Context,
  Decisions,
  Entry,
  Index,
  RoundsDurable,
  RoundsEffect,
  RoundsState,
  RoundsStep,
  SnapshotChunk,
} from "./types.ts";
import { fitting } from "./undelivered.ts";

/**
 * Asks the node `from`, which is in the round `latest`, for what this node lacks. It asks one node at a time, and another one or
 * the same again if there is no answer.
 */
export function askFor<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  latest: number,
): RoundsStep<C> {
  const { catchUp } = state.volatile;
  if (latest <= state.durable.instance.round || from === context.config.self) return unchanged(state);
  if (catchUp !== null && isAnswerExpected(context, state, catchUp)) return unchanged(state);
  // The chunks of two nodes' snapshots can't be combined.
  return ask(state, from, catchUp?.node === from ? catchUp.snapshot : null);
}

/** Repeats the question to `node`, if this node waits for its answer. The wait goes on, so that a node with a bad link is given up. */
export function askAgain<C extends Signature>(state: RoundsState<C>, node: NodeId): RoundsStep<C> {
  const { catchUp } = state.volatile;
  return { state, effects: catchUp?.node === node ? ask(state, node, catchUp.snapshot).effects : [] };
}

/** A snapshot gets more time, since another node would send its own from the start. */
function isAnswerExpected<C extends Signature>(
  { config }: Context<C>,
  state: RoundsState<C>,
  { node, silent, snapshot }: CatchUp,
): boolean {
  // After a start, nodes count as gone until their first heartbeat.
  const isLost = snapshot === null && silent > 0 && isGone(config, state.volatile, node);
  return !isLost && silent < config.resendAfterHeartbeats;
}

function ask<C extends Signature>(state: RoundsState<C>, node: NodeId, snapshot: CatchUp["snapshot"]): RoundsStep<C> {
  const { instance, log } = state.durable;
  const behind: Behind = {
    type: "behind",
    round: instance.round,
    index: lastIndex(log),
    snapshot: snapshot === null ? null : { index: snapshot.index, chunks: chunkCount(snapshot) },
  };
  return { state: withVolatile(state, { catchUp: { node, silent: 0, snapshot } }), effects: [send<C>(node, behind)] };
}

/** Sends whole rounds, since a node can only take part in a round if it has everything from before. */
export function onBehind<C extends Signature>(
  { config }: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { round, index, snapshot: has }: Behind,
): RoundsStep<C> {
  const { log, snapshot, instance } = state.durable;
  const latest = instance.round;
  if (round >= latest || index > lastIndex(log)) return unchanged(state);
  if (index >= log.before) {
    const some = fitting(config, slice(log, index + 1, Math.min(lastIndex(log), index + config.messagesPerRoundMax)));
    const { through, next } = endOfRound<C>(state.durable, index + some.length);
    const entries = slice(log, index + 1, through);
    return { state, effects: [send<C>(from, { type: "decisions", round, next, latest, entries })] };
  }
  if (snapshot === null) return unchanged(state);
  const { chunks, ...about } = snapshot;
  const at = has?.index === snapshot.index ? has.chunks : 0;
  const chunk = chunks[at];
  if (chunk === undefined) return unchanged(state);
  const { through, next } = endOfRound<C>(state.durable, snapshot.index);
  const entries = at === chunks.length - 1 ? slice(log, snapshot.index + 1, through) : [];
  const message = {
    type: "snapshot",
    snapshot: about,
    at,
    count: chunks.length,
    chunk,
    next,
    latest,
    entries,
  } as const;
  return { state, effects: [send<C>(from, message)] };
}

/** The last index of the round that has decided the message at `index`, and the round that follows it. */
function endOfRound<C extends Signature>(
  { log, snapshot, instance }: RoundsDurable<C>,
  index: Index,
): { readonly through: Index; readonly next: number } {
  const last = lastIndex(log);
  const roundAt = (at: Index): number => (at > log.before ? entryAt(log, at).round : (snapshot?.round ?? 0));
  let through = index;
  while (through < last && roundAt(through + 1) === roundAt(index)) through += 1;
  return { through, next: through === last ? instance.round : roundAt(through) + 1 };
}

/** Decisions that this node has asked for, or that arrive late. */
export function onDecisions<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { round, next, latest, entries }: Decisions,
): RoundsStep<C> {
  if (round !== state.durable.instance.round) return unchanged(state);
  return andThen(deliver(context, state, entries, next), (caughtUp) => askFor(context, caughtUp, from, latest));
}

/** The next chunk of a snapshot. The last one replaces the log. */
export function onSnapshotChunk<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { snapshot: about, at, count, chunk, next, latest, entries }: SnapshotChunk,
): RoundsStep<C> {
  const { durable, volatile } = state;
  const { catchUp } = volatile;
  const { index } = about;
  if (next <= durable.instance.round || catchUp?.node !== from) return unchanged(state);
  const earlier = catchUp.snapshot?.index === index ? catchUp.snapshot : NO_CHUNKS;
  if (at !== chunkCount(earlier)) return unchanged(state);
  const received = withChunks(earlier, [chunk]);
  if (chunkCount(received) < count) return ask(state, from, { index, ...received });
  const chunks = allChunks(received);
  const snapshot = { ...about, chunks };
  const log = append(emptyLog<Entry>(index), entries);
  const outputs: readonly RoundsEffect<C>[] = [
    { type: "output", output: { type: "restore", index, chunks } },
    ...outputsOf<C>(context.config.self, durable.lives, index, entries),
  ];
  const position = positionAfter(about.position, entries);
  const restored = {
    durable: { ...durable, log, snapshot },
    volatile: { ...volatile, position, waited: 0, ahead: null },
  };
  return andThen(
    enterRound(context, restored, next, outputs),
    (entered) => spreadAfterTakeover(context, state, entered),
    (entered) => askFor(context, entered, from, latest),
  );
}
