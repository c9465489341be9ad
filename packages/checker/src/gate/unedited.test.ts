import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test, vi } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { ClusterOptions } from "../cluster/cluster.ts";
import { EXIT, UserError } from "../exit.ts";
import { model, value } from "../model/model.ts";
import { runSpec } from "../run-spec.ts";
import { spec } from "../spec.ts";
import type { Spec } from "../spec.ts";
import { isQuicklyCleared, searchUnedited } from "./unedited.ts";
import type { Search } from "./unedited.ts";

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

const search: Search = (subject, limits) => runSpec("counters", subject, {}, { isBrief: true, ...limits });
const isCleared = (options: Options, paused = ["order"]) => isQuicklyCleared(counters(options), 9, paused, search);
const unreadWith = async (options: Options) => (await search(counters(options), {})).unreadHistories;

test("a history that the property does not read multiplies no states", async () => {
  const subject = counters({ always: { noCrash: ({ history }) => history.crashes === 0 } });
  expect(await search(subject, {})).toMatchObject({ distinct: 19, unreadHistories: ["order"] });
  const spy = vi.fn(search);
  expect(await isQuicklyCleared(subject, 9, ["order"], spy)).toBe(true);
  expect(await spy.mock.results[0]?.value).toMatchObject({ verdict: "holds", distinct: 9 });
});

test.each<[string, Options]>([
  ["always", { always: { p: (s) => s.node("bob").disk.n < 2 || s.history.order.length < 4 } }],
  ["step", { step: { p: (_, s) => s.node("bob").disk.n < 2 || s.history.order.length < 4 } }],
  ["sometimes", { sometimes: { p: ({ history }) => history.order.length === 0 } }],
  ["a property that throws", { always: { p: (s) => (s.history.order[1] as string).length > 3 } }],
])("nothing is cleared if %s reads one of the paused histories", async (_, options) => {
  expect(await isCleared(options, ["crashes", "order"])).toBe(false);
});

test.each<[string, Options]>([
  ["a violation", { always: { p: (s) => s.node("bob").disk.n < 2 } }],
  ["a property that is never reached", { sometimes: { p: () => false } }],
  ["a failure", { always: { p: (s) => s.node("eve").up } }],
  ["a misspelt timer", { timeouts: { beet: 1 } }],
])("nothing is cleared after %s", async (_, options) => {
  expect([await isCleared(options), await isCleared(options, [])]).toEqual([false, false]);
});

test.each<[string, Options]>([
  ["a quiescent property", { quiescent: { p: () => true } }],
  ["a property of runs", { alwaysPossible: { p: () => true } }],
  ["a byzantine node", { faults: { byzantine: ["bob"] } }],
  ["a constraint", { constraint: () => true }],
])("with %s, every history counts", async (_, options) => {
  expect(await unreadWith(options)).toEqual([]);
});

test("only a brief result of a full search tells the unread histories", async () => {
  const results = [{}, { isBrief: false }, { reduce: true }].map((limits) => search(counters({}), limits));
  const unread = (await Promise.all(results)).map(({ unreadHistories }) => unreadHistories);
  expect(unread).toEqual([["order", "crashes"], undefined, undefined]);
});

test("a spec that rejects the mutant's parameters has no result", async () => {
  const rejecting = spec({
    about: "It can't be built.",
    build: () => {
      throw new RangeError("too few nodes");
    },
  });
  expect(await isQuicklyCleared(rejecting, 9, [], search)).toBe(false);
  expect(await searchUnedited(rejecting, {}, search)).toBeNull();
});

test("any other error of the search is passed on", async () => {
  const error = new UserError(EXIT.evaluation, "it can't be explored");
  await expect(searchUnedited(counters({}), {}, () => Promise.reject(error))).rejects.toBe(error);
});

test("an observer that is not paused still sees its events", async () => {
  const always: Options["always"] = { noCrash: ({ history }) => history.crashes === 0 };
  expect(await isCleared({ always, faults: { crashStop: 1 } })).toBe(false);
});

test("the last states are left out if the property can't tell them apart", async () => {
  const subject = counters({ always: { noCrash: ({ history }) => history.crashes === 0 } });
  const spy = vi.fn(search);
  expect(await isQuicklyCleared(subject, 2, ["order"], spy)).toBe(true);
  expect(await spy.mock.results[0]?.value).toMatchObject({ generated: 7, distinct: 3 });
});

test("nothing is cleared if a quiescent property is unreached in a search that ends at exactly that depth", async () => {
  const flipping = spec({
    about: "It never rests.",
    build: () =>
      model(
        { x: value(0) },
        { actions: (action) => ({ flip: action(({ x }) => ({ x: 1 - x })) }), quiescent: { p: () => true } },
      ),
  });
  expect(await isQuicklyCleared(flipping, 2, [], search)).toBe(false);
});
