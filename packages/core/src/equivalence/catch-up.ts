/** A node that was away asks for the decisions that it lacks, and gets the messages of earlier rounds, or a snapshot: see transfer.ts. */

import { allChunks, append, chunkCount, emptyLog, lastIndex, NO_CHUNKS, withChunks } from "../log/index.ts";
import type { NodeId, Signature } from "../protocol.ts";
import { isGone } from "./coordinator.ts";
import { andThen, send, unchanged, withVolatile } from "./effects.ts";
import { positionAfter } from "./position.ts";
import { deliver, enterRound, outputsOf } from "./round.ts";
import { spreadAfterTakeover } from "./spread.ts";
import { LOST_TIMES } from "./transfer.ts";
import type { Behind, CatchUp, Context, Decisions, Entry, Peer, RoundsConfig, RoundsEffect } from "./types.ts";
import type { RoundsState, RoundsStep, SnapshotChunk } from "./types.ts";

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
  // A node that does not hear this one may always be the first to speak.
  if (catchUp?.node === from && hasOtherSource(context, state, from)) return unchanged(state);
  // The chunks of two nodes' snapshots can't be combined.
  return ask(state, from, catchUp?.node === from ? catchUp.snapshot : null);
}

/** Repeats the question to `node`, if this node waits for its answer. The wait goes on, so that a node with a bad link is given up. */
export function askAgain<C extends Signature>(state: RoundsState<C>, node: NodeId): RoundsStep<C> {
  const { catchUp } = state.volatile;
  return { state, effects: catchUp?.node === node ? ask(state, node, catchUp.snapshot).effects : [] };
}

/** Counts a heartbeat without an answer. A node that has begun to answer is asked again before it is given up. */
export function waitLonger<C extends Signature>({ config }: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { catchUp, peers } = state.volatile;
  if (catchUp === null) return unchanged(state);
  const max = heartbeatsMax(config, catchUp);
  // If no node is heard, the one that answers is not to blame. This heartbeat is counted already.
  const isCutOff = peers.every((peer) => peer.silent > 1 && isGone(config, state.volatile, peer.node));
  const keepsChunks = isCutOff && catchUp.isAnswering === true && catchUp.snapshot !== null;
  const silent = Math.min(catchUp.silent + 1, max);
  const next = withVolatile(state, { catchUp: { ...catchUp, silent: keepsChunks ? 0 : silent } });
  return silent < max && silent % config.resendAfterHeartbeats === 0 ? askAgain(next, catchUp.node) : unchanged(next);
}

/** The sender of a snapshot gets the time to find out that chunks were lost. */
function heartbeatsMax({ resendAfterHeartbeats }: RoundsConfig<unknown>, { isAnswering, snapshot }: CatchUp): number {
  const times = snapshot === null ? 2 : LOST_TIMES + 2;
  return resendAfterHeartbeats * (isAnswering === true ? times : 1);
}

/** Whether a node other than `node` runs and is ahead. Its next heartbeat then brings a question. */
function hasOtherSource<C extends Signature>(
  { config }: Context<C>,
  { durable, volatile }: RoundsState<C>,
  node: NodeId,
): boolean {
  const isAhead = ({ silent, index }: Peer): boolean =>
    silent < config.silentHeartbeats && index > lastIndex(durable.log);
  return config.underWay !== undefined && volatile.peers.some((peer) => peer.node !== node && isAhead(peer));
}

/** A snapshot gets more time, since another node would send its own from the start. */
function isAnswerExpected<C extends Signature>(
  { config }: Context<C>,
  state: RoundsState<C>,
  catchUp: CatchUp,
): boolean {
  const { node, silent, snapshot } = catchUp;
  // After a start, nodes count as gone until their first heartbeat.
  const isLost =
    silent >= (snapshot === null ? 1 : config.resendAfterHeartbeats) && isGone(config, state.volatile, node);
  return !isLost && silent < heartbeatsMax(config, catchUp);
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

/** The node that was just asked has answered before. It has more under way, which another node would send a second time. */
function stayWithNode<C extends Signature>({ config }: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { catchUp } = state.volatile;
  const stays = catchUp !== null && config.underWay !== undefined;
  return unchanged(stays ? withVolatile(state, { catchUp: { ...catchUp, isAnswering: true } }) : state);
}

/** Decisions that this node has asked for, or that arrive late. */
export function onDecisions<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { round, next, latest, entries }: Decisions,
): RoundsStep<C> {
  if (round !== state.durable.instance.round) return unchanged(state);
  return andThen(
    deliver(context, state, entries, next),
    (caughtUp) => askFor(context, caughtUp, from, latest),
    (asked) => stayWithNode(context, asked),
  );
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
  if (next <= durable.instance.round) return unchanged(state);
  // By the time of the first chunk, this node may have asked another one, or have restarted.
  const takesAny =
    context.config.underWay !== undefined && (catchUp?.snapshot ?? null) === null && catchUp?.isAnswering !== true;
  if (catchUp?.node !== from && !takesAny) return unchanged(state);
  const earlier = catchUp?.snapshot?.index === index ? catchUp.snapshot : NO_CHUNKS;
  if (at !== chunkCount(earlier)) return unchanged(state);
  const received = withChunks(earlier, [chunk]);
  if (chunkCount(received) < count) {
    return andThen(ask(state, from, { index, ...received }), (asked) => stayWithNode(context, asked));
  }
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
    (asked) => stayWithNode(context, asked),
  );
}
