/** Random small clusters: random protocols under a given network, with random faults, clients and properties. */

import { isDeepStrictEqual } from "node:util";
import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import * as fc from "fast-check";
import type {
  Budget,
  Client,
  Cluster,
  ClusterState,
  Faults,
  Network,
  NodeView,
  Observer,
  Persistence,
} from "../cluster/cluster.ts";
import { cluster } from "../cluster/cluster.ts";
import { forgedMessages } from "../cluster/forged-messages.ts";
import type { Refinement } from "../refinement/refinement.ts";
import { prefixRules, withPrefix } from "./random-prefix.ts";
import type { StepRule } from "./random-prefix.ts";
import { protocolTable, tableProtocol } from "./random-protocol.ts";
import type { ProtocolTable, TableSignature } from "./random-protocol.ts";
import { abstractTable, refinementOf } from "./random-refinement.ts";
import type { AbstractTable } from "./random-refinement.ts";

type S = TableSignature;
type Outputs = readonly { readonly node: string; readonly n: number }[];
type Histories = { readonly outputs: Outputs; readonly events: { readonly [type: string]: number } };
type View = ClusterState<S, Histories>;

/** Each reads the state in another way that the engine has to cache correctly, and gives a small integer. */
type Reading =
  | "someUp"
  | "timers"
  | "everyDisk"
  | "mapDisks"
  | "filterDown"
  | "findByState"
  | "oneNode"
  | "someMessage"
  | "filterMessages"
  | "mapMessages"
  | "findMessage"
  | "countMessages"
  | "messageToDownNode"
  | "pairOfNodes"
  | "readBefore"
  | "outputs"
  | "events"
  | "partitioned"
  | "branches"
  | "late"
  | Habit;

/** Common ways to write JavaScript. Some of them once gave another verdict than a plain evaluation. */
type Habit = "notes" | "notesOfMessages" | "text" | "caught" | "destructured" | "values" | "deepEqual" | "earlyReturn";

const habits: { readonly [H in Habit]: (state: View, n: number) => number } = {
  notes: ({ nodes }, n) => {
    const seen = new Set<string>();
    nodes.map(({ id, disk }) => disk.n === n && seen.add(id));
    return seen.size;
  },
  notesOfMessages: ({ messages }) => {
    const seen: string[] = [];
    messages.some(({ message }) => seen.push(message.type) > 2);
    return seen.length;
  },
  text: ({ nodes, messages }, n) => {
    const found = [nodes, messages].filter((list) => JSON.stringify(list).includes(`"n":${n}`));
    return found.length;
  },
  caught: ({ nodes }, n) => {
    try {
      return nodes.every(({ state }) => (state as { volatile: { n: number } }).volatile.n < n) ? 1 : 2;
    } catch {
      return 3;
    }
  },
  destructured: ({ nodes: [first, ...rest], messages: { length } }) =>
    (first?.disk.n ?? 0) + rest.length + (length % 2),
  values: ({ nodes, messages }) =>
    Object.values(nodes).filter(({ up }) => up).length + (Object.keys(messages).length % 2),
  deepEqual: ({ nodes, messages }, n) => {
    const isFirst = isDeepStrictEqual(nodes[0]?.disk, { n });
    return (isFirst ? 1 : 0) + (isDeepStrictEqual(messages, []) ? 2 : 0);
  },
  earlyReturn: ({ nodes, partitioned }, n) => {
    for (const { disk, up } of nodes) if (disk.n > n) return up ? 1 : 2;
    return partitioned ? 3 : 0;
  },
};

const readings: { readonly [R in Reading]: (state: View, n: number) => number } = {
  ...habits,
  someUp: ({ nodes }, n) => (nodes.some(({ up, disk }) => up && disk.n === n) ? 2 : 0),
  timers: ({ nodes }) => nodes.map(({ timers }) => timers.length).reduce((sum, count) => sum + count, 0),
  everyDisk: ({ nodes }, n) => (nodes.every(({ disk }) => disk.n !== n) ? 1 : 3),
  mapDisks: ({ nodes }) => nodes.map(({ disk }) => disk.n).reduce((sum, disk) => 3 * sum + disk, 0) % 7,
  filterDown: ({ nodes }) => 2 * nodes.filter(({ up }) => !up).length,
  findByState: ({ nodes }, n) => nodes.find(({ state }) => state?.volatile.n === n)?.disk.n ?? 3,
  oneNode: (state, n) => (state.node("n2").state?.durable.n === n ? 3 : 1),
  someMessage: ({ messages }, n) => (messages.some(({ message }) => message.n === n) ? 2 : 0),
  filterMessages: ({ messages }, n) => messages.filter(({ message }) => message.n >= n).length,
  mapMessages: ({ messages }) => messages.map(({ to }) => to).reduce((sum, to) => 2 * sum + to.length, 0) % 7,
  findMessage: ({ messages }, n) => messages.find(({ message }) => message.type !== "a")?.message.n ?? n,
  countMessages: ({ messages }) => [...messages].length,
  messageToDownNode: (state) => state.messages.filter(({ to }) => !state.node(to).up).length,
  pairOfNodes: ({ nodes }, n) =>
    nodes.filter((one) => nodes.some((other) => other.id !== one.id && other.disk.n === one.disk.n)).length > n ? 3 : 1,
  readBefore: ({ history, nodes }) => {
    const said = history.outputs.map((output) => output.node);
    return nodes.filter(({ id, up }) => up && said.includes(id)).length;
  },
  outputs: ({ history }) => history.outputs.length,
  events: ({ history }, n) => history.events[["persist", "crash", "input"][n] ?? "start"] ?? 0,
  partitioned: ({ partitioned }) => (partitioned ? 3 : 0),
  branches: (state, n) => {
    if (state.partitioned) return state.messages.some(({ message }) => message.n === n) ? 2 : 0;
    return state.node("n10").up ? readings.filterDown(state, n) : readings.findMessage(state, n);
  },
  late: (state, n) => ((state.history.events["input"] ?? 0) < n ? 0 : 2 * readings.filterDown(state, n)),
};

const sizes: { readonly [K in "disk" | "memory" | "timers"]: (node: NodeView<S>) => number } = {
  disk: ({ disk }) => disk.n,
  memory: ({ state }) => state?.volatile.n ?? 0,
  timers: ({ timers }) => timers.length,
};

type Claim = { readonly reading: Reading; readonly n: number; readonly limit: number };
type ClusterTable = {
  readonly protocols: readonly ProtocolTable[];
  readonly faults: Faults;
  readonly timeouts: Budget | { readonly fast?: Budget; readonly slow?: Budget };
  readonly persistence: Persistence;
  readonly synchrony: {
    readonly timers: { readonly fast?: number; readonly slow?: number };
    readonly timersAt?: { readonly [node: string]: { readonly fast: number } };
    readonly simultaneous?: boolean;
    readonly since: "sometime" | "recovery" | "start";
    readonly phases: "any" | "equal";
  } | null;
  readonly isByzantine: boolean;
  readonly requests: readonly (readonly number[])[];
  readonly observers: boolean;
  readonly always: readonly Claim[];
  readonly step: readonly Claim[];
  /** Compares a node before and after a step: the maximum change of its number, and in which part. */
  readonly nodeSteps: readonly { readonly of: "disk" | "memory" | "timers"; readonly most: number }[];
  readonly sometimes: readonly Claim[];
  readonly quiescent: readonly Claim[];
  readonly refines: readonly { readonly abstract: AbstractTable; readonly readings: readonly Reading[] }[];
  readonly constraint: Claim | null;
  readonly deadlock: "forbidden" | "allowed";
  /** A node whose disk may contain any of several numbers at the start. */
  readonly disks: { readonly node: number; readonly contents: readonly number[] } | null;
  /** Whether the first two nodes have no link between them. */
  readonly isCut: boolean;
  readonly prefix: readonly StepRule[];
};

/** Neither in alphabetical order nor in its reverse. */
const NAMES: readonly string[] = ["n2", "n10", "n1"];

const outputs: Observer<S, Outputs> = {
  initial: [],
  observe: (history, event) => {
    if (event.type === "crash") return history;
    const said = event.effects.flatMap((effect) => (effect.type === "output" ? [effect.output] : []));
    return [...history, ...said.map(({ n }) => ({ node: event.node, n }))].slice(-2);
  },
};
const events: Observer<S, Histories["events"]> = {
  initial: {},
  observe: (history, { type }) => ({ ...history, [type]: Math.min(2, (history[type] ?? 0) + 1) }),
};
/** Observers whose histories never change, for clusters that don't need them. */
const deaf: { readonly outputs: Observer<S, Outputs>; readonly events: Observer<S, Histories["events"]> } = {
  outputs: { initial: [], observe: (history) => history },
  events: { initial: {}, observe: (history) => history },
};

function clusterOf(table: ClusterTable, network: Network, isSymmetric: boolean): Cluster {
  const holds = ({ reading, n, limit }: Claim, state: View): boolean => readings[reading](state, n) <= limit;
  const named = <T, R>(prefix: string, list: readonly T[], make: (item: T) => R): { readonly [name: string]: R } =>
    Object.fromEntries(list.map((item, index) => [`${prefix}${index}`, make(item)]));
  const protocols = table.protocols.slice(0, isSymmetric ? 1 : 3).map((one) => tableProtocol(one, isSymmetric));
  const peers = NAMES.slice(0, Math.max(2, table.protocols.length)).map(nodeId);
  const nodes = peers.flatMap((id, self) => {
    const protocol = protocols[self % protocols.length];
    const { node, contents } = (isSymmetric ? null : table.disks) ?? { node: Number.NaN, contents: [] };
    const disks = self === node ? { disks: contents.map((n) => ({ n })) } : {};
    return protocol === undefined ? [] : [[id, { protocol, config: { peers, self }, ...disks }] as const];
  });
  const { constraint, timeouts, persistence, deadlock, synchrony } = table;
  const hasFaults = network.loss !== 0 || network.duplication !== 0 || (table.faults.partitions ?? 0) !== 0;
  const since = synchrony?.since === "start" && hasFaults ? "sometime" : (synchrony?.since ?? "sometime");
  const timersAt = isSymmetric || synchrony?.timers.fast === undefined ? {} : (synchrony.timersAt ?? {});
  const crashes = { ...table.faults, duringFlush: table.faults.duringFlush === true && persistence !== "synchronous" };
  const faults = table.isByzantine && !isSymmetric ? { ...crashes, byzantine: ["n10"] } : crashes;
  return cluster<S, Histories>({
    nodes: Object.fromEntries(nodes),
    network: {
      consumes: false,
      ...network,
      cut: table.isCut && !isSymmetric ? [peers.slice(0, 2) as [NodeId, NodeId]] : [],
    },
    faults,
    timeouts,
    persistence,
    deadlock,
    ...(synchrony === null || network.order === "none" ? {} : { synchrony: { ...synchrony, timersAt, since } }),
    ...(isSymmetric ? { symmetry: { interchangeable: [peers] } } : {}),
    clients: named("client", table.requests, (requests): Client<S> => ({
      to: isSymmetric ? peers : peers.slice(0, 2),
      requests: requests.map((n) => ({ type: "ask", n })),
    })),
    observers: table.observers ? { outputs, events } : deaf,
    always: named("always", table.always, (claim) => (state: View) => holds(claim, state)),
    step: named("step", table.step, ({ reading, n, limit }) => (before: View, after: View) => {
      return readings[reading](after, n) - readings[reading](before, n) <= limit;
    }),
    nodeSteps: named("nodeStep", table.nodeSteps, ({ of, most }) => (before: NodeView<S>, after: NodeView<S>) => {
      return sizes[of](after) - sizes[of](before) <= most;
    }),
    sometimes: named("sometimes", table.sometimes, (claim) => (state: View) => !holds(claim, state)),
    quiescent: named("quiescent", table.quiescent, (claim) => (state: View) => holds(claim, state)),
    refines: named("refines", table.refines, ({ abstract, readings: read }): Refinement<View> => {
      return refinementOf(abstract, (state) => read.map((reading) => readings[reading](state, 1)));
    }),
    ...(constraint === null ? {} : { constraint: (state: View) => holds(constraint, state) }),
  });
}

/** Random protocols have few messages, and nearly all send each of them within so many states. */
const EXPANDED_MAX = 100;

/** Finds the messages that may be forged once. Otherwise each search of a test does, and that takes longer than the search. */
function withForged(subject: Cluster): Cluster {
  return { ...subject, forged: forgedMessages(subject, undefined, EXPANDED_MAX) };
}

const claim = (min: number, max: number): fc.Arbitrary<Claim> =>
  fc.record({
    reading: fc.constantFrom<Reading[]>(...(Object.keys(readings) as Reading[])),
    n: fc.nat(2),
    limit: fc.integer({ min, max }),
  });
const budget = fc.constantFrom(0, 0, 1, 2, "unlimited" as const);

/**
 * A cluster, and the table and network from which it was built; fast-check prints both, and shrinks the table.
 *
 * @param isSymmetric whether it declares its nodes as interchangeable. The nodes are, but not all properties hold whichever name
 * a node has.
 */
export function randomCluster(
  network: Network,
  isSymmetric = false,
): fc.Arbitrary<{ readonly table: ClusterTable; readonly network: Network; readonly subject: () => Cluster }> {
  return fc
    .record({
      protocols: fc.array(protocolTable, { minLength: 1, maxLength: 3 }),
      faults: fc.record(
        {
          crashStop: budget,
          crashRecovery: budget,
          partitions: budget,
          mayCrash: fc.constantFrom(["n2"], ["n10"], ["n10", "n2"]),
          duringFlush: fc.boolean(),
        },
        { requiredKeys: ["crashStop", "crashRecovery", "partitions"] },
      ),
      timeouts: fc.oneof(
        fc.constantFrom(0, 1, 2, "unlimited" as const),
        fc.record({ fast: budget, slow: budget }),
        fc.record({ slow: budget }),
      ),
      persistence: fc.constantFrom<Persistence[]>("synchronous", "asynchronous", "group-commit"),
      synchrony: fc.option(
        fc.record({
          timers: fc.record({ fast: fc.constantFrom(1, 2), slow: fc.constantFrom(2, 3) }, { requiredKeys: [] }),
          timersAt: fc.constantFrom({}, { n10: { fast: 3 } }, { n2: { fast: 1 } }),
          simultaneous: fc.boolean(),
          since: fc.constantFrom("sometime", "recovery", "start"),
          phases: fc.constantFrom("any", "equal"),
        }),
        { freq: 2 },
      ),
      isByzantine: fc.oneof({ weight: 3, arbitrary: fc.constant(false) }, { weight: 1, arbitrary: fc.constant(true) }),
      requests: fc.array(fc.array(fc.nat(2), { maxLength: 2 }), { maxLength: 2 }),
      observers: fc.boolean(),
      always: fc.array(claim(2, 4), { maxLength: 3 }),
      step: fc.array(claim(1, 3), { maxLength: 2 }),
      nodeSteps: fc.array(
        fc.record({ of: fc.constantFrom("disk", "memory", "timers"), most: fc.integer({ min: 0, max: 2 }) }),
        { maxLength: 2 },
      ),
      sometimes: fc.array(claim(0, 3), { maxLength: 3 }),
      quiescent: fc.array(claim(0, 2), { maxLength: 2 }),
      refines: fc.array(
        fc.record({
          abstract: abstractTable,
          readings: fc.array(fc.constantFrom<Reading[]>(...(Object.keys(readings) as Reading[])), {
            minLength: 1,
            maxLength: 2,
          }),
        }),
        { maxLength: 2 },
      ),
      constraint: fc.option(claim(0, 4)),
      deadlock: fc.constantFrom("forbidden", "allowed"),
      disks: fc.option(fc.record({ node: fc.nat(2), contents: fc.constantFrom([0, 1], [1], [2, 0]) }), { freq: 2 }),
      isCut: fc.oneof({ weight: 3, arbitrary: fc.constant(false) }, { weight: 1, arbitrary: fc.constant(true) }),
      prefix: fc.oneof({ weight: 4, arbitrary: fc.constant([]) }, { weight: 1, arbitrary: prefixRules }),
    })
    .map((table: ClusterTable) => ({
      table,
      network,
      subject: () => withForged(withPrefix(clusterOf(table, network, isSymmetric), isSymmetric ? [] : table.prefix)),
    }));
}

/** The cluster with `faults.duringSend`. That switches the flat loop and reductions off, so random clusters don't have it by themselves. */
export function withUnsent(subject: Cluster): Cluster {
  const { options } = subject;
  return { ...subject, options: { ...options, faults: { ...options.faults, duringSend: true } } };
}

const asItIs = (subject: Cluster): Cluster => subject;

/** A function that gives one of four clusters that option. */
export const atTimesUnsent: fc.Arbitrary<typeof asItIs> = fc.constantFrom(asItIs, asItIs, asItIs, withUnsent);
