/** When a node sends its undelivered messages to the others, after the moment of their broadcast. */

import type { Signature } from "../protocol.ts";
import { isProposer } from "./coordinator.ts";
import { sendToOthers, withVolatile } from "./effects.ts";
import type { Context, Entry, RoundsConfig, RoundsState, RoundsStep } from "./types.ts";
import { fitting, spreadsOf } from "./undelivered.ts";

/** With a heartbeat: sends this node's undelivered messages again, or the first of them, if they may be lost, unless it proposes them itself. */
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
 * them. With `resendsAll` the wait begins again if some were this node's: the others get its messages.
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
 * With `resendsAll`: another node has become the coordinator, and lacks what this one has broadcast as a proposer. That is everything
 * from its claim to the role on, or all if it had the role.
 */
export function spreadHeldBack<C extends Signature>(context: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { config } = context;
  const isDue = config.resendsAll === true && !isProposer<C>(config, state);
  const effects = state.volatile.undelivered
    .filter(({ from }) => isDue && from === config.self)
    .flatMap((own) => {
      const at = Math.max(
        0,
        own.contents.findIndex(({ type }) => type === "coordinate"),
      );
      return spreadsOf(config, { ...own, first: own.first + at, contents: own.contents.slice(at) });
    })
    .flatMap((spread) => sendToOthers(context, spread));
  return { state, effects };
}
