/**
 * The answers to a node that was away: the messages of earlier rounds, or a snapshot. It asks again after each answer, and so tells what has
 * arrived. With the option `underWay`, this node remembers what it has sent, and sends further answers ahead.
 */

import { chunksEnd } from "../leader-log/index.ts";
import { entryAt, lastIndex, slice } from "../log/index.ts";
import { countWithin } from "../plain/size.ts";
import type { NodeId, Signature } from "../protocol.ts";
import { send, unchanged, withVolatile } from "./effects.ts";
import type { Behind, Context, Decisions, Index, RoundsConfig, RoundsDurable, RoundsState } from "./types.ts";
import type { RoundsStep, RoundStart, Sent, Snapshot, SnapshotChunk, Transfer } from "./types.ts";
import { fitting } from "./undelivered.ts";

/** Answers count as lost after so many times `resendAfterHeartbeats` without progress. */
export const LOST_TIMES = 4;

/** The next answers, and all that is under way with them. */
type Answers = { readonly messages: readonly (Decisions | SnapshotChunk)[]; readonly sent: Sent };

export function onBehind<C extends Signature>(
  { config }: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  asked: Behind,
): RoundsStep<C> {
  const { log, instance } = state.durable;
  if (asked.round >= instance.round || asked.index > lastIndex(log)) return unchanged(state);
  const answers = answersTo<C>(config, state.durable, asked, transferTo(state, from)?.sent ?? null);
  if (answers === null) return unchanged(state);
  const transfer = config.underWay === undefined ? null : { asked, waited: 0, sent: answers.sent };
  const effects = answers.messages.map((message) => send<C>(from, message));
  return { state: withTransfer(state, from, transfer), effects };
}

/** The answers to `node` may have been lost, so its last question is answered again. */
export function answerAgain<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  node: NodeId,
): RoundsStep<C> {
  const transfer = transferTo(state, node);
  if (transfer === undefined) return unchanged(state);
  return onBehind(context, withTransfer(state, node, null), node, transfer.asked);
}

/** Counts a heartbeat. A transfer without progress is forgotten, so that the next question is answered in any case. */
export function withOlderTransfers<C extends Signature>({ config }: Context<C>, state: RoundsState<C>): RoundsState<C> {
  return state.volatile.peers.reduce((next, { node, transfer }) => {
    if (transfer === undefined) return next;
    const waited = transfer.waited + 1;
    return withTransfer(
      next,
      node,
      waited < LOST_TIMES * config.resendAfterHeartbeats ? { ...transfer, waited } : null,
    );
  }, state);
}

function transferTo<C extends Signature>({ volatile }: RoundsState<C>, to: NodeId): Transfer | undefined {
  return volatile.peers.find(({ node }) => node === to)?.transfer;
}

function withTransfer<C extends Signature>(
  state: RoundsState<C>,
  to: NodeId,
  transfer: Transfer | null,
): RoundsState<C> {
  const peers = state.volatile.peers.map((peer) => {
    const { transfer: _, ...others } = peer;
    return peer.node === to ? { ...others, ...(transfer === null ? {} : { transfer }) } : peer;
  });
  return withVolatile(state, { peers });
}

/** Null if the answer is under way already. A first question gets one answer only, since the node may have asked another one too. */
function answersTo<C extends Signature>(
  config: RoundsConfig<unknown>,
  durable: RoundsDurable<C>,
  asked: Behind,
  earlier: Sent | null,
): Answers | null {
  const { round, index } = asked;
  const starts = earlier?.type === "decisions" ? earlier.starts : [];
  const arrived = starts.findIndex((start) => start.round === round);
  if (arrived === 0) return null;
  const underWay = arrived === -1 ? [{ round, index }] : starts.slice(arrived);
  const { log, snapshot } = durable;
  return index >= log.before || underWay.length > 1 || snapshot === null
    ? nextDecisions<C>(config, durable, underWay, arrived === -1 ? 1 : (config.underWay?.inflightMax ?? 1))
    : nextChunks<C>(config, durable, snapshot, asked, earlier);
}

/** Whole rounds, since a node can only take part in a round if it has everything from before. */
function nextDecisions<C extends Signature>(
  config: RoundsConfig<unknown>,
  durable: RoundsDurable<C>,
  underWay: readonly RoundStart[],
  max: number,
): Answers {
  const { log } = durable;
  const latest = durable.instance.round;
  const starts = [...underWay];
  const messages: Decisions[] = [];
  let start = starts.at(-1);
  while (start !== undefined && starts.length <= max && start.round < latest && start.index >= log.before) {
    const { round, index } = start;
    const count = countWithin(config.messagesPerRoundMax, config.bytesPerRoundMax);
    const some = fitting(config, slice(log, index + 1, Math.min(lastIndex(log), index + count)));
    start = startAfter<C>(durable, index + some.length);
    starts.push(start);
    messages.push({ type: "decisions", round, next: start.round, latest, entries: slice(log, index + 1, start.index) });
  }
  return { messages, sent: { type: "decisions", starts } };
}

/** An earlier snapshot is not sent to its end: the messages after it are gone, so the node would need this one anyway. */
function nextChunks<C extends Signature>(
  { underWay }: RoundsConfig<unknown>,
  durable: RoundsDurable<C>,
  { chunks, ...snapshot }: Snapshot,
  { snapshot: has }: Behind,
  earlier: Sent | null,
): Answers | null {
  const { index } = snapshot;
  const wanted = has?.index === index ? has.chunks : 0;
  const known = earlier?.type === "snapshot" && earlier.index === index ? earlier : null;
  if (chunks[wanted] === undefined || wanted === known?.wanted) return null;
  const goesOn = underWay !== undefined && known !== null && wanted > known.wanted;
  const first = goesOn ? Math.max(wanted, known.end) : wanted;
  const end = goesOn ? chunksEnd(underWay, chunks, wanted) : wanted + 1;
  const start = startAfter<C>(durable, index);
  const common = { snapshot, count: chunks.length, next: start.round, latest: durable.instance.round };
  const messages = chunks.slice(first, end).map((chunk, offset): SnapshotChunk => {
    const at = first + offset;
    const entries = at === chunks.length - 1 ? slice(durable.log, index + 1, start.index) : [];
    return { type: "snapshot", ...common, at, chunk, entries };
  });
  return { messages, sent: { type: "snapshot", index, wanted, end } };
}

/** The round after the one that has decided the message at `index`. */
function startAfter<C extends Signature>({ log, snapshot, instance }: RoundsDurable<C>, index: Index): RoundStart {
  const last = lastIndex(log);
  const roundAt = (at: Index): number => (at > log.before ? entryAt(log, at).round : (snapshot?.round ?? 0));
  let through = index;
  while (through < last && roundAt(through + 1) === roundAt(index)) through += 1;
  return { round: through === last ? instance.round : roundAt(through) + 1, index: through };
}
