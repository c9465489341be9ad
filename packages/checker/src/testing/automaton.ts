/** Nodes for tests of reductions: a table gives the next local state and the effects for each event. */

import { nodeId } from "@quorate/core";
import type { Effect, Input, Protocol, Signature, Step } from "@quorate/core";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions, NodeEvent } from "../cluster/cluster.ts";

export interface Automaton extends Signature {
  /** By "state event", where the event is `start`, a timer, or the type of a message or a request. Nothing else has an effect. */
  readonly config: { readonly [stateAndEvent: string]: readonly [next: string, ...effects: Effect<Automaton>[]] };
  /** The last state whose name is in capitals, or `new`. A node starts from there. */
  readonly durable: string;
  readonly volatile: string;
}
export type Automata = { readonly [node: string]: Automaton["config"] };
export type AutomataOptions = Partial<ClusterOptions<Automaton, { readonly seen: number }>>;

function stepOf(table: Automaton["config"], durable: string, now: string, event: string): Step<Automaton> {
  const [next, ...effects] = table[`${now} ${event}`] ?? [now];
  return { state: { durable: next === next.toUpperCase() ? next : durable, volatile: next }, effects };
}

/** An input as a table names it. */
export function nameOf(input: Input<Automaton>): string {
  if (input.type === "timeout") return input.timer;
  if (input.type === "receive") return input.message.type;
  return input.type === "request" ? input.request.type : input.type;
}

const protocol: Protocol<Automaton> = {
  name: "automaton",
  initial: () => "new",
  start: (table, durable) => stepOf(table, durable, durable, "start"),
  step: (table, { durable, volatile }, input) => stepOf(table, durable, volatile, nameOf(input)),
};

type Client = NonNullable<AutomataOptions["clients"]>[string];

/** A client whose first requests do nothing, so that the others come when the search is reduced already. */
export function lateClient(to: string, requests: readonly string[]): Client {
  return { to: [nodeId(to)], requests: ["wait", "wait", "wait", ...requests].map((type) => ({ type })) };
}

/** By default, a late client tells ada to `go`. */
export function automata(tables: Automata, options: AutomataOptions): Cluster {
  const nodes = Object.fromEntries(Object.entries(tables).map(([id, config]) => [id, { protocol, config }]));
  return cluster<Automaton, { readonly seen: number }>({
    nodes,
    clients: { late: lateClient("ada", ["go"]) },
    ...options,
  });
}

/** An observer, and a property that breaks after these inputs in this order, each as "event next-state". It reads no node. */
export function neverSeen(inputs: readonly string[]): AutomataOptions {
  const observe = (seen: number, event: NodeEvent<Automaton>): number =>
    event.type === "input" && `${nameOf(event.input)} ${event.state.volatile}` === inputs[seen] ? seen + 1 : seen;
  return {
    observers: { seen: { initial: 0, observe } },
    always: { claim: ({ history }) => history.seen < inputs.length },
  };
}
