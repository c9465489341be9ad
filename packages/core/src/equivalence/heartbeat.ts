/** Heartbeats: they show which nodes run, and repeat what may have been lost. */

import { lastIndex } from "../log/index.ts";
import type { NodeId, Signature } from "../protocol.ts";
import { isSame } from "../plain/same.ts";
import { askFor, waitLonger } from "./catch-up.ts";
import { timeoutOf, shouldCoordinate } from "./coordinator.ts";
import { andThen, sendToOthers, unchanged, withVolatile } from "./effects.ts";
import { broadcast } from "./requests.ts";
import { propose } from "./round.ts";
import { spreadAgain } from "./spread.ts";
import { withOlderTransfers } from "./transfer.ts";
import type { Alive, Context, RoundsConfig, RoundsState, RoundsStep } from "./types.ts";

/** The timer `heartbeat`: counts the time without progress, and proposes or takes over if it was too long. */
export function onHeartbeat<C extends Signature>(context: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { config } = context;
  const { volatile, durable } = state;
  const next = withVolatile(state, {
    waited: waitedLonger(config, state),
    peers: volatile.peers.map((peer) => ({ ...peer, silent: Math.min(peer.silent + 1, config.silentHeartbeats) })),
  });
  const alive = { type: "alive", round: durable.instance.round, index: lastIndex(durable.log) } as const;
  return andThen(
    { state: next, effects: [{ type: "setTimer", timer: "heartbeat" }, ...sendToOthers(context, alive)] },
    (waiting) => waitLonger(context, withOlderTransfers(context, waiting)),
    (waiting) => spreadAgain(context, waiting),
    (waiting) => takeOver(context, waiting),
    (waiting) => propose(context, waiting),
  );
}

function waitedLonger<C extends Signature>(
  config: RoundsConfig<C["config"]>,
  { volatile: { waited, position } }: RoundsState<C>,
): number {
  const { node } = position.coordinator;
  return node === config.self ? 0 : Math.min(waited + 1, timeoutOf(config, node));
}

function takeOver<C extends Signature>(context: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  if (!shouldCoordinate<C>(context.config, state)) return unchanged(state);
  const { undelivered, position } = state.volatile;
  const claim = { type: "coordinate", replaces: position.coordinator.since } as const;
  const own = undelivered.find(({ from }) => from === context.config.self);
  if (own?.contents.some((content) => isSame(content, claim)) === true) return unchanged(state);
  return broadcast(context, state, [claim]);
}

/** A node that is ahead has the decisions that this one lacks. */
export function onAlive<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { round, index }: Alive,
): RoundsStep<C> {
  const { peers, position, undelivered, waited } = state.volatile;
  const isProgress = from === position.coordinator.node && undelivered.length === 0;
  const heard = withVolatile(state, {
    peers: peers.map((peer) => (peer.node === from ? { ...peer, index, silent: 0 } : peer)),
    waited: isProgress ? 0 : waited,
  });
  return askFor(context, heard, from, round);
}
