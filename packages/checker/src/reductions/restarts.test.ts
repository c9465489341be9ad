import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster/cluster.ts";
import { ClusterSystem } from "../cluster/system.ts";
import { Explorer } from "../engine/explorer.ts";
import { model, value } from "../model/model.ts";
import { compareReduced } from "../testing/reduced.ts";
import { Hasher } from "../values/hash.ts";
import { DeadMessages } from "./dead-messages.ts";
import { PrunedSystem } from "./pruned-system.ts";
import { Reduction } from "./reduction.ts";
import type { Restarts } from "./restarts.ts";
import { Shortcuts } from "./shortcuts.ts";

type Counter = Signature & {
  readonly durable: null;
  readonly volatile: { readonly n: number };
  readonly request: { readonly type: "add" };
};
type Histories = { readonly events: readonly string[] };
type Options = ClusterOptions<Counter, Histories>;

/** Counts requests, and forgets them when it crashes. */
const protocol: Protocol<Counter> = {
  name: "counter",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { n: 0 } }, effects: [] }),
  step: (_, state, input) => {
    if (input.type !== "request") return { state, effects: [] };
    return { state: { ...state, volatile: { n: state.volatile.n + 1 } }, effects: [] };
  },
};
const [ada, bob] = [nodeId("ada"), nodeId("bob")];
const add = { type: "add" } as const;

const counters = (options: Pick<Options, "always" | "observers" | "nodeSteps" | "refines">): Cluster =>
  cluster<Counter, Histories>({
    nodes: { ada: { protocol, config: null }, bob: { protocol, config: null } },
    clients: { one: { to: [ada], requests: [add, add] }, other: { to: [bob], requests: [add, add] } },
    faults: { crashRecovery: 1 },
    ...options,
  });

/** Breaks only if bob goes on while ada is down. */
const neverAhead: Options["always"] = {
  neverAhead: (s) => s.node(ada).up || s.node(bob).state?.volatile.n !== 2 || s.node(ada).disk !== null,
};

test("no state in which a node is down is explored", () => {
  const compared = compareReduced(counters({ always: { counts: ({ nodes }) => nodes.length === 2 } }), 1_000);
  expect(compared?.on).toEqual(["dead messages", "immediate restarts", "covered states"]);
  // Left out are 18 states in which a node is down, 9 in which the crash has lost nothing, and 2 that only follow from such states.
  expect([compared?.full, compared?.reduced]).toEqual([54, 25]);
});

test("a property that breaks only while a node is down is found broken, with the shortest trace", () => {
  const compared = compareReduced(counters({ always: neverAhead }), 1_000);
  expect(compared?.verdict).toMatchObject({ violated: "neverAhead", violatedAt: 4 });
  expect(compared?.on).toEqual(["dead messages"]);
});

const IDLE = Array.from({ length: 10 }, (_, at) => `idle${at}`);

/** Too many nodes to try all sets of them as down. */
const many = (mayCrash: readonly string[], always: NonNullable<Options["always"]>): Cluster =>
  cluster<Counter, Histories>({
    nodes: Object.fromEntries(["ada", "bob", ...IDLE].map((name) => [name, { protocol, config: null }])),
    clients: { one: { to: [ada], requests: [add, add] }, other: { to: [bob], requests: [add, add] } },
    faults: { crashRecovery: "unlimited", mayCrash },
    always,
  });

test("of many nodes, those that may crash are tried as down, and no others", () => {
  const always: Options["always"] = { lastStays: (s) => s.node("idle9").up || s.node(bob).state?.volatile.n !== 2 };
  expect(compareReduced(many(["ada"], always), 1_000)?.on).toContain("immediate restarts");
  expect(compareReduced(many(["idle9"], always), 1_000)?.verdict.violated).toBe("lastStays");
});

test("restarts are not immediate if too many nodes may crash", () => {
  const { off } = new Shortcuts(new ClusterSystem(many(["ada", ...IDLE], {}), new Hasher(0)));
  expect(off).toContain("immediate restarts: too many nodes can be down at once");
});

test("an observer may tell a restart before another node's event from one after it", () => {
  const events: Options["observers"] = {
    events: {
      initial: [],
      observe: (history, { type, node }) => (type === "start" || node === bob ? [...history, type].slice(-3) : history),
    },
  };
  const lateStart: Options["always"] = { order: ({ history }) => history.events.join() !== "input,input,start" };
  const compared = compareReduced(counters({ observers: events, always: lateStart }), 1_000);
  expect(compared?.verdict.violated).toBe("order");
});

/** Keeps the events of these types, up to three. */
const keeping = (...types: readonly string[]): NonNullable<Options["observers"]> => ({
  events: {
    initial: [],
    observe: (history, { type }) => (types.includes(type) ? [...history, type].slice(0, 3) : history),
  },
});

test("a property that reads a node only late in the search is found broken while that node is down", () => {
  const always: Options["always"] = { isUp: (s) => s.history.events.length < 3 || s.node(ada).up };
  const compared = compareReduced(counters({ observers: keeping("input"), always }), 1_000);
  expect(compared?.verdict).toMatchObject({ violated: "isUp", violatedAt: 5 });
});

test("a restart that an observer hears only after a crash does not make up a violation", () => {
  const down: Options["observers"] = {
    events: {
      initial: [],
      observe: (history, { type, node }) => (type === "crash" ? [node] : type === "start" ? [] : history),
    },
  };
  const always: Options["always"] = { areDown: (s) => s.history.events.every((node) => !s.node(node).up) };
  const subject = counters({ observers: down, always });
  expect(compareReduced(subject, 1_000)).toMatchObject({
    verdict: { violated: null },
    on: ["dead messages", "covered states"],
  });
});

test("a violation after a crash that no observer hears any more has a trace", () => {
  const disturbed: Options["observers"] = {
    events: { initial: [], observe: (history, { type }) => (type === "start" ? history : ["disturbed"]) },
  };
  const always: Options["always"] = { few: (s) => s.node(bob).state?.volatile.n !== 2 };
  const compared = compareReduced(counters({ observers: disturbed, always }), 1_000);
  expect(compared?.verdict).toMatchObject({ violated: "few", violatedAt: 3 });
});

test("an error in a state that is out of reach is not reported, even if a limit ends the search", () => {
  const always: Options["always"] = {
    oneCrash: ({ history, nodes }) => {
      if (history.events.length > 0 && nodes.every(({ id, up }) => up === (id === bob)) && history.events[0] === "bob")
        throw new Error("two crashes");
      return true;
    },
  };
  const crashes: Options["observers"] = {
    events: { initial: [], observe: (history, { type, node }) => (type === "crash" ? [...history, node] : history) },
  };
  const system = new ClusterSystem(counters({ observers: crashes, always }), new Hasher(0));
  const reduction = new Reduction(system, { statesMax: 30 }, null, false, 1);
  let explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(100);
    explorer = reduction.follow(explorer);
  }
  expect(reduction.findings(explorer).ending).toEqual({ type: "limit", limit: "max-states" });
});

test("a refinement that reads nodes is not broken by a crash and its restart in one step", () => {
  const upAndDown = model(
    { down: value<number>(0), crashes: value<number>(0) },
    {
      actions: (action) => ({
        crash: action(({ down, crashes }) => ({ down: down + 1, crashes: crashes + 1 })),
        restart: action(({ down }) => ({ down: down - 1 })),
      }),
    },
  );
  const refines: Options["refines"] = {
    upAndDown: {
      model: upAndDown,
      as: ({ nodes, history }) => ({ down: nodes.filter(({ up }) => !up).length, crashes: history.events.length }),
    },
  };
  const compared = compareReduced(counters({ observers: keeping("crash"), refines }), 1_000);
  expect(compared).toMatchObject({ verdict: { violated: null }, on: ["dead messages", "covered states"] });
});

test("a search that did not evaluate the states that it leaves out would miss the violation", () => {
  const explored = (looks: boolean): { readonly explorer: Explorer; readonly restarts: Restarts | null } => {
    const system = new ClusterSystem(counters({ always: neverAhead }), new Hasher(0));
    const shortcuts = new Shortcuts(system);
    shortcuts.begin(looks ? system.always : []);
    const explorer = new Explorer(new PrunedSystem(system, new DeadMessages(system, true), [], () => [], shortcuts));
    while (!explorer.done) explorer.advance(100);
    return { explorer, restarts: shortcuts.restarts };
  };
  const [blind, looking] = [explored(false), explored(true)];
  expect([blind.explorer.ending, blind.restarts?.isRefuted]).toEqual([null, false]);
  expect([looking.explorer.ending, looking.restarts?.isRefuted]).toEqual([null, true]);
});
