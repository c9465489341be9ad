/**
 * What a node sends again when the transport reports a loss. Timers would repeat it too, but so late that another node may have
 * replaced a coordinator that works.
 */

import type { NodeId, Signature } from "../protocol.ts";
import { askAgain } from "./catch-up.ts";
import { andThen, send } from "./effects.ts";
import { onConsensusTimeout } from "./round.ts";
import { ownSpreads } from "./spread.ts";
import { answerAgain } from "./transfer.ts";
import type { Context, ReportLoss, RoundsEffect, RoundsState, RoundsStep } from "./types.ts";

export function onReportLoss<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  { node }: ReportLoss,
): RoundsStep<C> {
  const isPeer = state.volatile.peers.some((peer) => peer.node === node);
  // All of them, since the receiver has ignored those after the gap.
  const own = ownSpreads(context, state).map((spread) => send<C>(node, spread));
  const effects = isPeer ? [...own, ...consensusMessages(context, state, node)] : [];
  return andThen(
    { state, effects },
    (sent) => askAgain(sent, node),
    (sent) => answerAgain(context, sent, node),
  );
}

/** A timer that changes nothing only repeats messages. Those for `to` are sent now, and the timer runs on. */
function consensusMessages<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  to: NodeId,
): readonly RoundsEffect<C>[] {
  return state.volatile.timers
    .map((timer) => onConsensusTimeout(context, state, `consensus ${timer}`))
    .filter((step) => step.state === state)
    .flatMap(({ effects }) => effects.filter((effect) => effect.type === "send" && effect.to === to));
}
