/** Clients' commands and reads, and the compaction of the log. Any node accepts them. */

import { dropThrough, entryAt, firstIndex, lastIndex, slice } from "../log/index.ts";
import type { Signature } from "../protocol.ts";
import type { Compact, TotalOrderRequest } from "../total-order/index.ts";
import { isProposer, knownCoordinator } from "./coordinator.ts";
import { andThen, sendToOthers, unchanged, withVolatile } from "./effects.ts";
import { firstPosition, positionAfter } from "./position.ts";
import { propose } from "./round.ts";
import type { Content, Context, RoundsRefusal, RoundsState, RoundsStep } from "./types.ts";
import { numberAfter, withMessages } from "./undelivered.ts";

export function onRequest<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  request: TotalOrderRequest,
): RoundsStep<C> {
  switch (request.type) {
    case "broadcast": {
      const contents = request.commands.map((command): Content => ({ type: "command", command }));
      return accept(context, state, request, contents);
    }
    case "read":
      return accept(context, state, request, [{ type: "read", id: request.id }]);
    case "compact":
      return onCompact(context, state, request);
  }
}

/**
 * All contents become messages, or all are refused. If none of this node's messages waits, they are accepted whatever their
 * number, since repeated refusals would not help.
 */
function accept<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  request: TotalOrderRequest,
  contents: readonly Content[],
): RoundsStep<C> {
  const { self, undeliveredMax } = context.config;
  const waiting = state.volatile.undelivered.find(({ from }) => from === self)?.contents.length ?? 0;
  if (waiting > 0 && waiting + contents.length > undeliveredMax) {
    return refuse(context, state, request, "tooManyUndelivered");
  }
  return contents.length === 0 ? unchanged(state) : broadcast(context, state, contents);
}

/**
 * Broadcasts messages of this node. The others get them at once, unless this node proposes them itself. What is not delivered is
 * repeated after `resendAfterHeartbeats`.
 */
export function broadcast<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  contents: readonly Content[],
): RoundsStep<C> {
  const { config } = context;
  const { self: from } = config;
  const { lives: life } = state.durable;
  const { undelivered, position } = state.volatile;
  const first = numberAfter(undelivered, position, from, life);
  const added = { from, life, first, contents };
  const next = withVolatile(state, { undelivered: withMessages(undelivered, position, added) });
  const spread = { type: "messages", life, first, contents } as const;
  const effects = isProposer<C>(config, state) ? [] : sendToOthers(context, spread);
  return andThen({ state: next, effects }, (broadcasting) => propose(context, broadcasting));
}

/** The state machine's snapshot replaces the beginning of the log. Each node does this on its own. */
function onCompact<C extends Signature>(context: Context<C>, state: RoundsState<C>, request: Compact): RoundsStep<C> {
  const { index, chunks } = request;
  const { durable } = state;
  const { log, snapshot } = durable;
  if (!Number.isSafeInteger(index) || index > lastIndex(log)) return refuse(context, state, request, "notDelivered");
  if (index <= log.before) return refuse(context, state, request, "alreadyCompacted");
  if (chunks.length === 0) return refuse(context, state, request, "emptySnapshot");
  const before = snapshot?.position ?? firstPosition(context.config.nodes);
  const position = positionAfter(before, slice(log, firstIndex(log), index));
  const next = { index, round: entryAt(log, index).round, position, chunks };
  const compacted = { ...durable, log: dropThrough(log, index), snapshot: next };
  return { state: { durable: compacted, volatile: { ...state.volatile, ahead: null } }, effects: [] };
}

/** Refuses the request, and names the node that proposes first. */
function refuse<C extends Signature>(
  { config }: Context<C>,
  state: RoundsState<C>,
  request: TotalOrderRequest,
  reason: RoundsRefusal,
): RoundsStep<C> {
  const leader = knownCoordinator<C>(config, state);
  return { state, effects: [{ type: "output", output: { type: "refused", request, reason, leader } }] };
}
