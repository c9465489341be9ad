import { nodeId } from "@quorate/core";
import type { NodeId, Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster/cluster.ts";
import { compareReduced } from "../testing/reduced.ts";

type Counter = Signature & {
  readonly durable: { readonly n: number };
  readonly volatile: null;
  readonly request: { readonly type: "add" };
};
type Histories = { readonly crashed: readonly NodeId[] };

/** Counts requests on its disk, so a crash loses nothing. */
const protocol: Protocol<Counter> = {
  name: "counter",
  initial: () => ({ n: 0 }),
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
  step: (_, state, input) => {
    if (input.type !== "request") return { state, effects: [] };
    return { state: { ...state, durable: { n: state.durable.n + 1 } }, effects: [] };
  },
};
const [ada, bob] = [nodeId("ada"), nodeId("bob")];
const add = { type: "add" } as const;

const counters = (always: NonNullable<ClusterOptions<Counter, Histories>["always"]>): Cluster =>
  cluster<Counter, Histories>({
    nodes: { ada: { protocol, config: null }, bob: { protocol, config: null } },
    clients: { one: { to: [ada], requests: [add, add] }, other: { to: [bob], requests: [add, add] } },
    faults: { crashRecovery: 1 },
    observers: {
      crashed: {
        initial: [],
        observe: (crashed, { type, node }) => (type === "crash" ? [...crashed, node] : crashed),
      },
    },
    always,
    sometimes: { crash: ({ history }) => history.crashed.length > 0 },
  });

test("a history that only a reached property has read multiplies no states", () => {
  const compared = compareReduced(counters({ few: ({ nodes }) => nodes.every(({ disk }) => disk.n < 3) }), 1_000);
  expect(compared?.on).toEqual(["dead messages", "immediate restarts", "covered states", "unread histories"]);
  expect(compared?.verdict).toEqual({ violated: null, violatedAt: null, reached: { crash: 2 } });
  // A crash changes nothing, so only the 9 states without one are left.
  expect([compared?.full, compared?.reduced]).toEqual([45, 9]);
});

test("a step that changes only an unread history still shows that a state is not quiescent", () => {
  const beat = [{ type: "setTimer", timer: "beat" }] as const;
  const beating: Protocol<Counter> = {
    ...protocol,
    start: (_, durable) => ({ state: { durable, volatile: null }, effects: beat }),
    step: (config, state, input) =>
      input.type === "timeout" ? { state, effects: beat } : protocol.step(config, state, input),
  };
  const subject = cluster<Counter, { readonly isOdd: boolean }>({
    nodes: { ada: { protocol: beating, config: null } },
    clients: { one: { to: [ada], requests: [add, add, add, add] } },
    timeouts: "unlimited",
    observers: {
      isOdd: {
        initial: false,
        observe: (isOdd, event) => isOdd !== (event.type === "input" && event.input.type === "timeout"),
      },
    },
    sometimes: { beats: ({ history }) => history.isOdd },
    quiescent: { never: () => false },
  });
  expect(compareReduced(subject, 1_000)).toMatchObject({ verdict: { violated: null }, on: ["dead messages"] });
});

test("a property that reads a history only late in the search is found broken", () => {
  const safe = counters({ safe: (s) => s.node(bob).disk.n < 2 || s.history.crashed[0] !== ada });
  expect(compareReduced(safe, 1_000)?.verdict).toMatchObject({ violated: "safe", violatedAt: 4 });
});
