/** Consensus from total order broadcast. README.md maps the steps of the paper to the functions here. */

import type { Consensus } from "../consensus/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Protocol, Signature, State, Step } from "../protocol.ts";
import { inTurn } from "../steps.ts";
import { isTotalOrderOutput } from "../total-order/index.ts";
import type { Deliver, TotalOrderProtocol, TotalOrderView } from "../total-order/index.ts";

/** A node's configuration. K is that of the total order broadcast. */
export type FirstDeliveryConfig<K> = {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly order: K;
};

export type FirstDeliveryVolatile<T extends Signature> = {
  readonly order: T["volatile"];
  /** The client's proposal, until there is a decision. */
  readonly proposal: { readonly value: Plain } | null;
  /** Wrapped, so that every plain value, including null, can be decided. */
  readonly decision: { readonly value: Plain } | null;
};

/** A message of the total order broadcast, or a proposal for the node that accepts broadcasts. */
export type FirstDeliveryMessage<T extends Signature> =
  | { readonly type: "order"; readonly message: T["message"] }
  | { readonly type: "proposal"; readonly value: Plain };

/**
 * Consensus on the first message that the total order broadcast T delivers. The timer `proposal` runs while this node has a
 * proposal and no decision; the others are those of T.
 */
export interface FirstDelivery<T extends Signature> extends Consensus {
  readonly config: FirstDeliveryConfig<T["config"]>;
  readonly durable: T["durable"];
  readonly volatile: FirstDeliveryVolatile<T>;
  readonly message: FirstDeliveryMessage<T>;
  readonly timer: "proposal" | T["timer"];
}

type StateOf<T extends Signature> = State<FirstDelivery<T>>;
type StepOf<T extends Signature> = Step<FirstDelivery<T>>;

type Context<T extends Signature> = {
  readonly order: TotalOrderProtocol<T>;
  readonly config: FirstDeliveryConfig<T["config"]>;
};

/**
 * Consensus from any total order broadcast protocol: a node broadcasts its proposal, and decides on the first value that it
 * delivers. That is the same everywhere.
 */
export function consensusFromTotalOrder<T extends Signature>(order: TotalOrderProtocol<T>): Protocol<FirstDelivery<T>> {
  return {
    name: `${order.name}-first-delivery`,

    initial(config) {
      return order.initial(config.order);
    },

    /** A restarted node has lost its client's proposal. It delivers, and so decides, the same as before. */
    start(config, durable) {
      const begun = order.start(config.order, durable);
      const volatile = { order: begun.state.volatile, proposal: null, decision: null };
      return afterOrder({ state: { durable, volatile }, effects: [] }, begun);
    },

    step(config, state, input) {
      return onInput({ order, config }, state, input);
    },
  };
}

function onInput<T extends Signature>(
  context: Context<T>,
  state: StateOf<T>,
  input: Input<FirstDelivery<T>>,
): StepOf<T> {
  switch (input.type) {
    case "request":
      return onPropose(context, state, input.request.value);
    case "timeout":
      return input.timer === "proposal"
        ? broadcastProposal(context, state)
        : inOrder(context, state, { type: "timeout", timer: input.timer });
    case "persisted":
      return inOrder(context, state, input);
    case "receive": {
      const { from, message } = input;
      if (!context.config.nodes.includes(from)) return unchanged(state);
      if (message.type === "order") return inOrder(context, state, { type: "receive", from, message: message.message });
      return state.volatile.decision === null ? inOrder(context, state, broadcastOf(message.value)) : unchanged(state);
    }
  }
}

/** A client's proposal. A node handles one at a time, and none after the decision. */
function onPropose<T extends Signature>(context: Context<T>, state: StateOf<T>, value: Plain): StepOf<T> {
  const { proposal, decision } = state.volatile;
  if (proposal !== null || decision !== null) return unchanged(state);
  const proposing = { ...state, volatile: { ...state.volatile, proposal: { value } } };
  return broadcastProposal(context, proposing);
}

/**
 * Broadcasts the proposal, and again whenever the timer fires, until there is a decision. If only another node accepts
 * broadcasts, the proposal is sent to that one. Further deliveries of it are ignored, like all after the first.
 */
function broadcastProposal<T extends Signature>(context: Context<T>, state: StateOf<T>): StepOf<T> {
  const { proposal } = state.volatile;
  if (proposal === null) return unchanged(state);
  const { order, config } = context;
  const step = order.step(config.order, orderOf(state), broadcastOf(proposal.value));
  const leader = leaderNamedIn<T>(step.effects);
  const forwarding: readonly Effect<FirstDelivery<T>>[] =
    leader === null || leader === config.self
      ? []
      : [{ type: "send", to: leader, message: { type: "proposal", value: proposal.value }, after: "now" }];
  return afterOrder({ state, effects: [{ type: "setTimer", timer: "proposal" }, ...forwarding] }, step);
}

function broadcastOf(value: Plain): {
  readonly type: "request";
  readonly request: TotalOrderView<Signature>["request"];
} {
  return { type: "request", request: { type: "broadcast", commands: [value] } };
}

/** The node to ask instead, if the broadcast was refused. */
function leaderNamedIn<T extends Signature>(effects: readonly Effect<TotalOrderView<T>>[]): NodeId | null {
  for (const effect of effects) {
    if (effect.type !== "output" || !isTotalOrderOutput(effect.output)) continue;
    if (effect.output.type === "refused") return effect.output.leader;
  }
  return null;
}

function inOrder<T extends Signature>(
  { order, config }: Context<T>,
  state: StateOf<T>,
  input: Input<TotalOrderView<T>>,
): StepOf<T> {
  return afterOrder({ state, effects: [] }, order.step(config.order, orderOf(state), input));
}

function orderOf<T extends Signature>({ durable, volatile }: StateOf<T>): State<T> {
  return { durable, volatile: volatile.order };
}

/** `before`, and then a step of the total order broadcast. If that delivers the first message, its command is the decision. */
function afterOrder<T extends Signature>(
  before: StepOf<T>,
  { state: inner, effects }: Step<TotalOrderView<T>>,
): StepOf<T> {
  const { state } = before;
  const { durable, volatile } = inner;
  const isSame = durable === state.durable && volatile === state.volatile.order;
  const next = isSame ? state : { durable, volatile: { ...state.volatile, order: volatile } };
  const first = effects.flatMap((effect): readonly Deliver[] => {
    const isOne = effect.type === "output" && isTotalOrderOutput(effect.output) && effect.output.type === "deliver";
    return isOne ? [effect.output] : [];
  })[0];
  const step = { state: next, effects: [...before.effects, ...effects.flatMap((effect) => effectOf<T>(effect))] };
  return first === undefined ? step : inTurn<FirstDelivery<T>>(step, [(now) => decide(now, first.command)]);
}

function decide<T extends Signature>(state: StateOf<T>, value: Plain): StepOf<T> {
  const { decision, proposal } = state.volatile;
  if (decision !== null) return unchanged(state);
  const clear = proposal === null ? [] : [{ type: "clearTimer", timer: "proposal" } as const];
  return {
    state: { ...state, volatile: { ...state.volatile, proposal: null, decision: { value } } },
    effects: [...clear, { type: "output", output: { type: "decide", value } }],
  };
}

/** An effect of the total order broadcast as one of the whole protocol. Its deliveries are not reported. */
function effectOf<T extends Signature>(effect: Effect<TotalOrderView<T>>): readonly Effect<FirstDelivery<T>>[] {
  switch (effect.type) {
    case "send":
      return [{ ...effect, message: { type: "order", message: effect.message } }];
    case "setTimer":
    case "clearTimer":
      return [effect];
    case "output":
      return [];
  }
}

function unchanged<T extends Signature>(state: StateOf<T>): StepOf<T> {
  return { state, effects: [] };
}
