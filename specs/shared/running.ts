/**
 * Clusters that have run for a while. Many models are about events after the first election. That election is explored
 * elsewhere (raft/election), so a model that starts with a leader can cover more.
 */

import type { ClusterNode, OutsideInput, PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Effect, Input, NodeId, Send, Signature, State } from "@quorate/core";

type Nodes<S extends Signature> = { readonly [name: string]: ClusterNode<S> };

/** An event from outside at one node. */
export type Occurrence<S extends Signature> = { readonly node: NodeId; readonly input: OutsideInput<S> };

/** A running node: its memory, its running timers, its late messages, and the effects of its last event. */
type Life<S extends Signature> = {
  readonly state: State<S>;
  readonly timers: readonly S["timer"][];
  readonly late: readonly Send<S>[];
  readonly effects: readonly Effect<S>[];
};

/**
 * The nodes after `occurrences`. The messages that each occurrence caused were delivered, in the order of sending, before the
 * next one, and all writes were on disk at once. Observers don't see these events. The nodes reach this state in their first
 * step, and would do so again after a crash, so the model must not have crashes. A cluster's `prefix` has neither limit.
 *
 * @param isLate selects the messages that are still in flight in the end, whatever was sent after them; none by default
 */
export function running<S extends Signature>(
  nodes: Nodes<S>,
  occurrences: readonly Occurrence<S>[],
  isLate: (message: S["message"], from: NodeId) => boolean = () => false,
): Nodes<S> {
  const lives = new Map(Object.entries(nodes).map(([name, node]) => [name, started(node)]));
  const happen = (name: string, input: Input<S>): readonly Occurrence<S>[] => {
    const [node, life] = [nodes[name], lives.get(name)];
    if (node === undefined || life === undefined) throw new RangeError(`There is no node ${name}.`);
    const after = stepped(node, life, input);
    const from = nodeId(name);
    const sent = after.effects.filter((effect) => effect.type === "send");
    lives.set(name, { ...after, late: [...life.late, ...sent.filter(({ message }) => isLate(message, from))] });
    return sent
      .filter(({ message }) => !isLate(message, from))
      .map(({ to, message }) => ({ node: to, input: { type: "receive", from, message } }));
  };
  for (const occurrence of occurrences) {
    const due = [occurrence];
    // New messages are delivered after all earlier ones: the loop also visits the elements that it adds.
    for (const { node, input } of due) due.push(...happen(node, input));
  }
  return Object.fromEntries(
    Object.entries(nodes).map(([name, node]) => [name, beginningWith(node, lives.get(name) ?? started(node))]),
  );
}

/** The options of a cluster that say how it begins. */
export type Beginning<S extends Signature> = { readonly nodes: Nodes<S>; readonly prefix?: readonly PrefixStep<S>[] };

/** The beginning after a timeout and all messages that follow from it. Unlike with `running`, the nodes may crash afterwards. */
export function afterTimeout<S extends Signature>(nodes: Nodes<S>, node: NodeId, timeout: S["timer"]): Beginning<S> {
  const deliveries = Object.keys(nodes).length > 1 ? [{ deliver: "all" } as const] : [];
  return { nodes, prefix: [{ node, timeout }, ...deliveries] };
}

function started<S extends Signature>({ protocol, config }: ClusterNode<S>): Life<S> {
  const { state, effects } = protocol.start(config, protocol.initial(config));
  return { state, timers: timersAfter([], effects), late: [], effects };
}

/** The node after `input`; if its durable state has changed, also after that is on disk. */
function stepped<S extends Signature>(node: ClusterNode<S>, life: Life<S>, input: Input<S>): Life<S> {
  const { state, effects } = node.protocol.step(node.config, life.state, input);
  const fired = input.type === "timeout" ? input.timer : null;
  const timers = timersAfter(
    life.timers.filter((timer) => timer !== fired),
    effects,
  );
  const { late } = life;
  if (state.durable === life.state.durable) return { state, timers, late, effects };
  const told = stepped(node, { state, timers, late, effects }, { type: "persisted", durable: state.durable });
  return { ...told, effects: [...effects, ...told.effects] };
}

function timersAfter<S extends Signature>(
  timers: readonly S["timer"][],
  effects: readonly Effect<S>[],
): readonly S["timer"][] {
  return effects.reduce((running, effect) => {
    if (effect.type !== "setTimer" && effect.type !== "clearTimer") return running;
    const others = running.filter((timer) => timer !== effect.timer);
    return effect.type === "setTimer" ? [...others, effect.timer] : others;
  }, timers);
}

/** The node with the initial state `life`. */
function beginningWith<S extends Signature>(node: ClusterNode<S>, { state, timers, late }: Life<S>): ClusterNode<S> {
  const effects = [...timers.map((timer): Effect<S> => ({ type: "setTimer", timer })), ...late];
  return {
    ...node,
    protocol: { ...node.protocol, initial: () => state.durable, start: () => ({ state, effects }) },
  };
}
