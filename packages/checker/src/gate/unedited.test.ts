import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { ClusterOptions } from "../cluster/cluster.ts";
import { runSpec } from "../run-spec.ts";
import type { RunResult } from "../run.ts";
import { spec } from "../spec.ts";
import type { Spec } from "../spec.ts";
import { searchUnedited } from "./unedited.ts";

type Counter = Signature & { readonly durable: { readonly n: number }; readonly volatile: null };
type Histories = { readonly order: readonly string[]; readonly crashes: number };
type Options = Partial<ClusterOptions<Counter, Histories>>;

const protocol: Protocol<Counter> = {
  name: "counter",
  initial: () => ({ n: 0 }),
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [{ type: "setTimer", timer: "beat" }] }),
  step: (_, state, input) => {
    if (input.type !== "request") return { state, effects: [] };
    return { state: { ...state, durable: { n: state.durable.n + 1 } }, effects: [] };
  },
};
const twice = [{ type: "add" }, { type: "add" }];

/** Two nodes count to two. The order in which they do so multiplies the states. */
const counters = (options: Options): Spec =>
  spec({
    about: "Two counters.",
    build: () =>
      cluster<Counter, Histories>({
        nodes: { ada: { protocol, config: null }, bob: { protocol, config: null } },
        clients: { one: { to: [nodeId("ada")], requests: twice }, other: { to: [nodeId("bob")], requests: twice } },
        observers: {
          order: { initial: [], observe: (order, { type, node }) => (type === "input" ? [...order, node] : order) },
          crashes: { initial: 0, observe: (crashes, { type }) => crashes + Number(type === "crash") },
        },
        timeouts: 0,
        ...options,
      }),
  });

const search = (subject: Spec): Promise<RunResult> => runSpec("counters", subject, {}, {});

/** The verdict and the number of states of each search, after a mutant's search has not read `order`. */
async function searchesOf(options: Options): Promise<readonly string[]> {
  const results: RunResult[] = [];
  const last = await searchUnedited(counters(options), { unreadHistories: ["order"] }, async (variant) => {
    results.push(await search(variant));
    return results.at(-1) as RunResult;
  });
  expect(last).toBe(results.at(-1));
  return results.map(({ verdict, distinct }) => `${verdict} ${distinct}`);
}

test("a history that the property does not read multiplies no states", async () => {
  const always = { noCrash: ({ history }: { readonly history: Histories }) => history.crashes === 0 };
  expect(await search(counters({ always }))).toMatchObject({ distinct: 19, unreadHistories: ["order"] });
  expect(await searchesOf({ always })).toEqual(["holds 9"]);
});

test.each<[string, Options]>([
  ["always", { always: { p: (s) => s.node("bob").disk.n < 2 || s.history.order.length < 4 } }],
  ["step", { step: { p: (_, s) => s.node("bob").disk.n < 2 || s.history.order.length < 4 } }],
  [
    "a property that throws",
    { always: { p: (s) => s.node("bob").disk.n < 2 || (s.history.order[1] as string).length > 3 } },
  ],
])("the search is repeated with all observers if %s reads a paused one", async (_, options) => {
  const [paused, whole] = await searchesOf(options);
  expect(paused).not.toMatch(/^violated/);
  expect(whole).toMatch(/^violated/);
});

test.each<[string, Options]>([
  ["sometimes", { sometimes: { p: ({ history }) => history.order.length === 4 } }],
  ["the constraint", { constraint: ({ history }) => history.order.length < 5 }],
])("a history that %s reads is not unread", async (_, options) => {
  expect((await search(counters(options))).unreadHistories).toEqual(["crashes"]);
  expect(await searchesOf(options)).toEqual([expect.any(String), "holds 19"]);
});

test.each<[string, Options]>([
  ["a quiescent property", { quiescent: { p: () => true } }],
  ["a property of runs", { alwaysPossible: { p: () => true } }],
  ["a byzantine node", { faults: { byzantine: ["bob"] } }],
])("with %s, every history counts", async (_, options) => {
  expect((await search(counters(options))).unreadHistories).toEqual([]);
});

test("the search is repeated with all observers if it ends with an error without them", async () => {
  // Only a search that reaches its end finds out that this name is misspelt.
  const options: Options = { timeouts: { beet: 1 }, always: { p: ({ history }) => history.order.length < 2 } };
  expect(await searchesOf(options)).toEqual(["violated 4"]);
});

test("a spec that rejects the mutant's parameters has no result", async () => {
  const rejecting = spec({
    about: "It can't be built.",
    build: () => {
      throw new RangeError("too few nodes");
    },
  });
  expect(await searchUnedited(rejecting, { unreadHistories: ["order"] }, search)).toBeNull();
});
