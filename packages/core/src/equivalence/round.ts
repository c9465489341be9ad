/** The rounds: in each, the nodes decide by consensus which messages they deliver next. */

import { isDecide } from "../consensus/index.ts";
import type { ConsensusView } from "../consensus/index.ts";
import { append, lastIndex } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import { isSame } from "../plain/same.ts";
import type { Effect, Input, NodeId, Signature, Step } from "../protocol.ts";
import { coordinates, isGone, isProposer } from "./coordinator.ts";
import { andThen, send, unchanged, withVolatile } from "./effects.ts";
import { entriesOf, positionAfter } from "./position.ts";
import { sinceSpreadAfter, spreadAfterTakeover } from "./spread.ts";
import type { Context, Entry, Index, Rounds, RoundsEffect, RoundsState, RoundsStep } from "./types.ts";
import { proposalOf, stillUndelivered } from "./undelivered.ts";
import { messagesIn } from "./validation.ts";
import { canWait } from "./writes.ts";

/** Proposes the undelivered messages, once in each round. */
export function propose<C extends Signature>(context: Context<C>, state: RoundsState<C>): RoundsStep<C> {
  const { undelivered, hasProposed } = state.volatile;
  if (hasProposed || undelivered.length === 0 || !isProposer<C>(context.config, state)) return unchanged(state);
  const value = proposalOf(context.config, undelivered);
  const first = coordinates(context.config, state) ? ({ isFirst: true } as const) : {};
  const request = { type: "propose", value, ...first } as const;
  return inConsensus(context, withVolatile(state, { hasProposed: true }), { type: "request", request });
}

/** An input of the current round's consensus. */
export function inConsensus<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  input: Input<ConsensusView<C>>,
): RoundsStep<C> {
  const { config, consensus } = context;
  const inner = { durable: state.durable.instance.state, volatile: state.volatile.consensus };
  return afterConsensus(context, state, consensus.step(config.consensus, inner, input));
}

/** A timer of the current round's consensus, which often sets it again and changes nothing else. */
export function onConsensusTimeout<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  fired: Rounds<C>["timer"],
): RoundsStep<C> {
  const { timers } = state.volatile;
  const timer = timers.find((running) => `consensus ${running}` === fired);
  if (timer === undefined) return unchanged(state);
  const others = timers.filter((running) => running !== timer);
  const step = inConsensus(context, withVolatile(state, { timers: others }), { type: "timeout", timer });
  return isSame(step.state, state) ? { ...step, state } : step;
}

/** The consensus of the current round has taken a step. If that has a decision, the next round begins. */
export function afterConsensus<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  { state: inner, effects }: Step<ConsensusView<C>>,
): RoundsStep<C> {
  const { durable, volatile } = state;
  const { round } = durable.instance;
  const timers = timersAfter<C>(volatile.timers, effects);
  const isSameDisk = inner.durable === durable.instance.state;
  const isSameMemory = inner.volatile === volatile.consensus && timers === volatile.timers;
  const next: RoundsState<C> = {
    durable: isSameDisk ? durable : { ...durable, instance: { round, state: inner.durable } },
    volatile: { ...volatile, consensus: inner.volatile, timers, ahead: isSameDisk ? volatile.ahead : null },
  };
  const step: RoundsStep<C> = {
    state: isSameDisk && isSameMemory ? state : next,
    effects: effects.flatMap((effect) => effectOf<C>(round, effect)),
  };
  const decision = effects.flatMap((effect) =>
    effect.type === "output" && isDecide(effect.output) ? [effect.output] : [],
  )[0];
  return decision === undefined ? step : andThen(step, (decided) => onDecide(context, decided, decision.value));
}

/** The decided messages are delivered, at every node in the same order. */
function onDecide<C extends Signature>(context: Context<C>, state: RoundsState<C>, value: Plain): RoundsStep<C> {
  const { round } = state.durable.instance;
  // Only a faulty node proposes something else. All nodes then take it for an empty set.
  return deliver(context, state, entriesOf(round, messagesIn(value) ?? []), round + 1);
}

/** Delivers `entries`, which follow the log, and enters the round `next`. */
export function deliver<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  entries: readonly Entry[],
  next: number,
): RoundsStep<C> {
  const { durable, volatile } = state;
  const outputs = outputsOf<C>(context.config.self, durable.lives, lastIndex(durable.log), entries);
  const position = positionAfter(volatile.position, entries);
  const isReplaced = position.coordinator.since !== volatile.position.coordinator.since;
  // The round may have decided what a lost coordinator had proposed, so that this node's claim to the role needs another one.
  const isTakingOver =
    !isReplaced && volatile.hasProposed && isGone(context.config, volatile, position.coordinator.node);
  const delivered: RoundsState<C> = {
    durable: { ...durable, log: append(durable.log, entries) },
    volatile: {
      ...volatile,
      position,
      waited: isTakingOver ? volatile.waited : 0,
      sinceSpread: sinceSpreadAfter(context.config, volatile.sinceSpread, entries, isReplaced),
      ahead: canWait(context, state) ? durable : null,
    },
  };
  return andThen(enterRound(context, delivered, next, outputs), (entered) =>
    spreadAfterTakeover(context, state, entered),
  );
}

/**
 * Enters the round `next` with an empty consensus. This node no longer takes part in earlier ones: to a node that is still there
 * it sends the decisions.
 */
export function enterRound<C extends Signature>(
  context: Context<C>,
  { durable, volatile }: RoundsState<C>,
  next: number,
  outputs: readonly RoundsEffect<C>[],
): RoundsStep<C> {
  const { consensus, config } = context;
  const initial = consensus.initial(config.consensus);
  const begun = consensus.start(config.consensus, initial);
  const entered: RoundsState<C> = {
    durable: { ...durable, instance: { round: next, state: initial } },
    volatile: {
      ...volatile,
      consensus: begun.state.volatile,
      timers: [],
      hasProposed: false,
      undelivered: stillUndelivered(volatile.undelivered, volatile.position),
      catchUp: null,
    },
  };
  const clears = volatile.timers.map((timer): RoundsEffect<C> => ({ type: "clearTimer", timer: `consensus ${timer}` }));
  return andThen(
    { state: entered, effects: [...clears, ...outputs] },
    (state) => afterConsensus(context, state, begun),
    (state) => propose(context, state),
  );
}

/** The report of the node `self` about `entries`, which follow the index `after`. It answers only reads of its present life. */
export function outputsOf<C extends Signature>(
  self: NodeId,
  lives: number,
  after: Index,
  entries: readonly Entry[],
): readonly RoundsEffect<C>[] {
  return entries.flatMap(({ from, life, content }, at): readonly RoundsEffect<C>[] => {
    const index = after + 1 + at;
    switch (content.type) {
      case "command":
        return [{ type: "output", output: { type: "deliver", index, command: content.command } }];
      case "read":
        if (from !== self || life !== lives) return [];
        return [{ type: "output", output: { type: "readable", id: content.id, index } }];
      case "coordinate":
        return [];
    }
  });
}

/** An effect of the consensus as one of the whole protocol. Its decision is not reported, since its messages are delivered. */
function effectOf<C extends Signature>(round: number, effect: Effect<ConsensusView<C>>): readonly RoundsEffect<C>[] {
  switch (effect.type) {
    case "send":
      return [send<C>(effect.to, { type: "consensus", round, message: effect.message })];
    case "setTimer":
    case "clearTimer":
      return [{ type: effect.type, timer: `consensus ${effect.timer}` }];
    case "output":
      return [];
  }
}

/** The running timers of the consensus, in order, or the same list if none was started or stopped. */
function timersAfter<C extends Signature>(
  before: readonly C["timer"][],
  effects: readonly Effect<ConsensusView<C>>[],
): readonly C["timer"][] {
  return effects.reduce((running, effect) => {
    if (effect.type === "setTimer" && !running.includes(effect.timer)) return [...running, effect.timer].sort();
    if (effect.type === "clearTimer" && running.includes(effect.timer)) {
      return running.filter((timer) => timer !== effect.timer);
    }
    return running;
  }, before);
}
