/** When a node sends its undelivered messages to the others, after the moment of their broadcast. */

import type { Signature } from "../protocol.ts";
import { isProposer } from "./coordinator.ts";
import { sendToOthers, withVolatile } from "./effects.ts";
import type { Context, Entry, RoundsConfig, RoundsState, RoundsStep, Spread } from "./types.ts";
import { fitting, spreadsOf } from "./undelivered.ts";

/** This node's undelivered messages, in portions. None if it proposes them itself. */
export function ownSpreads<C extends Signature>({ config }: Context<C>, state: RoundsState<C>): readonly Spread[] {
  const own = state.volatile.undelivered.find(({ from }) => from === config.self);
  return own === undefined || isProposer<C>(config, state) ? [] : spreadsOf(config, own);
}

/** With a heartbeat: repeats messages that may be lost. Only the first portion, unless `resendsAll` is set. */
export function spreadAgain<C extends Signature>(context: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { config } = context;
  const own = state.volatile.undelivered.find(({ from }) => from === config.self);
  const isSpread = own !== undefined && !isProposer<C>(config, state);
  const sinceSpread = isSpread ? state.volatile.sinceSpread + 1 : 0;
  if (!isSpread || sinceSpread < config.resendAfterHeartbeats) {
    return { state: withVolatile(state, { sinceSpread }), effects: [] };
  }
  const due = config.resendsAll === true ? own : { ...own, contents: fitting(config, own.contents) };
  const effects = spreadsOf(config, due).flatMap((spread) => sendToOthers(context, spread));
  return { state: withVolatile(state, { sinceSpread: 0 }), effects };
}

/**
 * `sinceSpread` after `entries` were delivered. By default, the next heartbeat repeats messages for a new coordinator, which may lack
 * them. With `resendsAll` the wait begins again if some were this node's: its messages reach the proposer.
 */
export function sinceSpreadAfter(
  config: RoundsConfig<unknown>,
  sinceSpread: number,
  entries: readonly Entry[],
  isReplaced: boolean,
): number {
  const byDefault = isReplaced ? config.resendAfterHeartbeats : sinceSpread;
  const sinceOwn = entries.some(({ from }) => from === config.self) ? 0 : sinceSpread;
  return config.resendsAll === true ? sinceOwn : byDefault;
}

/**
 * With `resendsAll`, if another node has become the coordinator since the state `before`. The first portion closes a short gap that it
 * may have. A proposer has also held messages back: all as the coordinator, and those from its own claim on as a rival.
 */
export function spreadAfterTakeover<C extends Signature>(
  context: Context<C>,
  before: RoundsState<C>,
  state: RoundsState<C>,
): RoundsStep<C> {
  const { config } = context;
  const former = before.volatile.position.coordinator;
  const isReplaced = state.volatile.position.coordinator.since !== former.since;
  const portions = isReplaced && config.resendsAll === true ? ownSpreads(context, state) : [];
  // -1 if the claim was delivered.
  const claimAt = portions.findIndex(({ contents }) => contents.some(({ type }) => type === "coordinate"));
  const heldFrom = former.node === config.self ? 0 : claimAt;
  // Not a node that was a rival in an earlier round: it has often been cut off, so the coordinator would drop its later portions
  // after a gap, and they would delay votes.
  const wasProposer = isProposer<C>(config, before);
  const due = portions.filter((_, at) => at === 0 || (wasProposer && at >= heldFrom));
  return { state, effects: due.flatMap((spread) => sendToOthers(context, spread)) };
}
