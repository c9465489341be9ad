/** Random clusters in which most steps are deliveries, and most states are new: those that a flat loop is for. */

import { nodeId } from "@quorate/core";
import * as fc from "fast-check";
import type { Cluster, ClusterState, NodeEvent } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { automata } from "./automaton.ts";
import type { Automata, AutomataOptions, Automaton } from "./automaton.ts";
import { send, set } from "./scripted.ts";

const NODES = ["ada", "bob", "cy"];
const STATES = ["new", "one", "TWO", "three"];
/** A message of one kind only causes messages of later kinds, so all runs end. */
const KINDS = ["a", "b", "c", "d"];
/** An observer counts up to this. */
const SEEN_MAX = 4;

type View = ClusterState<Automaton, { readonly seen: number }>;

const index = (list: readonly unknown[]): fc.Arbitrary<number> => fc.nat(list.length - 1);
const rarely = fc.constantFrom(false, false, false, false, true);
const sends = (minLength: number, maxLength: number): fc.Arbitrary<readonly (readonly [to: number, kind: number])[]> =>
  fc.array(fc.tuple(index(NODES), index(KINDS)), { minLength, maxLength });
const RULES = STATES.length * KINDS.length;

const table = fc.record({
  nodes: fc.array(
    fc.record({
      first: sends(1, 4),
      rules: fc.array(fc.option(fc.tuple(index(STATES), sends(0, 2))), { minLength: RULES, maxLength: RULES }),
    }),
    { minLength: NODES.length, maxLength: NODES.length },
  ),
  /** Messages that their receiver ignores, so that a bag may have more places than a word has bits. */
  ignored: fc.constantFrom(0, 0, 0, 24),
  /** The last ones have no flat loop. */
  network: fc.oneof({ weight: 5, arbitrary: fc.constant("bag") }, fc.constantFrom("consumes", "partition", "fifo")),
  hasLoss: rarely,
  hasDuplicate: rarely,
  hasCrash: rarely,
  hasTimeout: fc.boolean(),
  hasClient: rarely,
  forbidsDeadlock: rarely,
  /** The local state whose arrivals the observer counts. */
  seen: index(STATES),
  /** A local state for each node, and a count, that claims are about. */
  aim: fc.tuple(index(STATES), index(STATES), index(STATES), fc.nat(SEEN_MAX)),
  claim: fc.constantFrom<(keyof typeof claims)[]>(
    "none",
    "nodes",
    "oneNode",
    "history",
    "messages",
    "sometimes",
    "nodeStep",
    "refinedHistory",
    "refinedNode",
    "quiescent",
  ),
});
type Table = typeof table extends fc.Arbitrary<infer T> ? T : never;
type Aim = readonly [ada: number, bob: number, cy: number, seen: number];

const isAt = (state: View, node: number, aim: Aim): boolean =>
  state.nodes[node]?.state?.volatile === STATES[aim[node] as number];
const areAllAt = (state: View, aim: Aim): boolean => NODES.every((_, node) => isAt(state, node, aim));

/** Refines a counter that stays at or below `most`. */
function counter(most: number, read: (state: View) => number): AutomataOptions {
  const up = ({ n }: { readonly n: number }): { n: number } | undefined => (n < most ? { n: n + 1 } : undefined);
  const abstract = model({ n: value(0) }, { actions: (action) => ({ up: action(up) }), deadlock: "allowed" });
  return { refines: { counter: { model: abstract, as: (state: View) => ({ n: read(state) }) } } };
}

const claims = {
  none: () => ({}),
  nodes: (aim) => ({ always: { claim: (state) => !areAllAt(state, aim) || state.history.seen !== aim[3] } }),
  oneNode: (aim) => ({ always: { claim: (state) => !isAt(state, 1, aim) || state.history.seen < 3 } }),
  history: () => ({ always: { claim: ({ history }) => history.seen < SEEN_MAX } }),
  messages: (aim) => ({ always: { claim: ({ messages }) => messages.length !== aim[3] } }),
  // One for each local state of a node with each count, so that nearly every judgement matters.
  sometimes: () => {
    const pairs = STATES.flatMap((name) => Array.from({ length: SEEN_MAX + 1 }, (_, seen) => [name, seen] as const));
    const claimOf =
      ([name, seen]: readonly [string, number]) =>
      (state: View): boolean =>
        state.history.seen === seen && state.nodes[1]?.state?.volatile === name;
    return { sometimes: Object.fromEntries(pairs.map((pair) => [pair.join(" "), claimOf(pair)])) };
  },
  nodeStep: () => ({ nodeSteps: { claim: (a, b) => a.state?.volatile !== "three" || b.state?.volatile !== "TWO" } }),
  refinedHistory: (aim) => counter(Math.max(2, aim[3]), ({ history }) => history.seen),
  // It reads a node only late in a run.
  refinedNode: (aim) =>
    counter(SEEN_MAX, (state) => (state.history.seen > 1 && isAt(state, 0, aim) ? 2 : state.history.seen)),
  quiescent: (aim) => ({ quiescent: { claim: (state) => !areAllAt(state, aim) } }),
} satisfies { readonly [name: string]: (aim: Aim) => AutomataOptions };

function tablesOf({ nodes, ignored, hasTimeout }: Table): Automata {
  const sent = ([to, kind]: readonly [number, number]): ReturnType<typeof send> =>
    send(NODES[to] as string, KINDS[kind] as string);
  const entries = nodes.map(({ first, rules }, node) => {
    const unneeded = Array.from({ length: node === 0 ? ignored : 0 }, (_, at) => send("cy", `ignored ${at}`));
    const reactions = rules.flatMap((rule, at) => {
      const kind = at % KINDS.length;
      const name = `${STATES[Math.floor(at / KINDS.length)]} ${KINDS[kind]}`;
      if (rule === null) return [];
      // A timer that is first set late in the search adds an action then.
      const timers = hasTimeout && at % 5 === 4 ? [set(`late ${node} ${at}`)] : [];
      return [[name, [STATES[rule[0]], ...timers, ...rule[1].filter((its) => its[1] > kind).map(sent)]]];
    });
    const others = {
      "new start": ["new", set("tick"), ...unneeded, ...first.map(sent)],
      "one tick": ["three", set("tock"), send("ada", "c")],
      "one go": ["TWO", set("asked"), send("bob", "c")],
    };
    return [NODES[node], { ...Object.fromEntries(reactions), ...others }];
  });
  return Object.fromEntries(entries) as Automata;
}

function clusterOf(chosen: Table): Cluster {
  const observe = (seen: number, event: NodeEvent<Automaton>): number =>
    event.type === "input" && event.state.volatile === STATES[chosen.seen] ? Math.min(SEEN_MAX, seen + 1) : seen;
  return automata(tablesOf(chosen), {
    network: {
      order: chosen.network === "fifo" ? "fifo" : "none",
      consumes: chosen.network === "consumes",
      loss: chosen.hasLoss ? 1 : 0,
      duplication: chosen.hasDuplicate ? 1 : 0,
    },
    faults: { crashRecovery: chosen.hasCrash ? 1 : 0, partitions: chosen.network === "partition" ? 1 : 0 },
    timeouts: chosen.hasTimeout ? 1 : 0,
    clients: chosen.hasClient ? { user: { to: [nodeId("ada")], requests: [{ type: "go" }] } } : {},
    deadlock: chosen.forbidsDeadlock ? "forbidden" : "allowed",
    observers: { seen: { initial: 0, observe } },
    ...claims[chosen.claim](chosen.aim),
  });
}

/** A cluster, and the table from which it was built, for fast-check to print. */
export const randomGossip: fc.Arbitrary<{ readonly table: object; readonly subject: () => Cluster }> = fc
  .noBias(table)
  .map((chosen) => ({ table: chosen, subject: () => clusterOf(chosen) }));
