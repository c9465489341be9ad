import { expect, test } from "vitest";
import { cluster } from "./cluster/cluster.ts";
import type { ClusterOptions } from "./cluster/cluster.ts";
import { model, value } from "./model/model.ts";
import type { ModelOptions } from "./model/model.ts";
import { run } from "./run.ts";
import { counting, countingCluster } from "./testing/counting.ts";
import type { CountSignature } from "./testing/counting.ts";
import { failureOf } from "./testing/failure.ts";

type Untyped = { readonly [option: string]: unknown };

function* generating(): Generator<Untyped> {
  yield {};
}

class Invariants {
  small(): boolean {
    return false;
  }
}

test.each<[Untyped, string]>([
  [
    { alwyas: {} },
    "cluster(...) has no option alwyas. Did you mean always? There are always, step, sometimes, quiescent, ",
  ],
  [{ faults: { crashRecover: 1 } }, "faults has no option crashRecover. Did you mean crashRecovery?"],
  [{ faults: { crashRecovery: -1 } }, 'faults.crashRecovery is -1, and should be an integer from 0 on, or "unlimited"'],
  [{ network: { order: "fido" } }, 'network.order is "fido", and should be "none" or "fifo"'],
  [{ timeouts: { retry: "often" } }, 'timeouts.retry is "often", and should be an integer'],
  [{ always: { holds: true } }, "always.holds is true, and should be a function"],
  [{ eventually: [() => true] }, "eventually is a list, and should be a record"],
  [{ refines: { voting: () => ({}) } }, "refines.voting is a function, and should be a record"],
  [{ persistence: "async" }, 'persistence is "async", and should be "synchronous" or "asynchronous"'],
  [
    { nodes: { a: { protocol: { ...counting, step: undefined }, config: null } } },
    "nodes.a.protocol.step is undefined",
  ],
  [{ observers: { log: { initial: null } } }, "observers.log.observe is undefined, and should be a function"],
  [{ clients: { c: { to: "a", requests: [] } } }, 'clients.c.to is "a", and should be a list'],
])("a cluster with the options %j", (options, message) => {
  const whole = { ...countingCluster().options, ...options } as unknown as ClusterOptions<CountSignature, never>;
  expect(() => cluster(whole)).toThrow(message);
});

test.each<[Untyped, string]>([
  [{ invariants: {} }, "model(...) has no option invariants. There are always, step, sometimes, quiescent, "],
  [{ deadlock: "allow" }, 'deadlock is "allow", and should be "forbidden" or "allowed"'],
  [{ actions: () => ({ count: () => undefined }) }, "actions.count is a plain function, and should be made by the"],
  [{ always: new Map([["small", () => false]]) }, "always is a Map, and should be a record"],
  [{ always: Promise.resolve({ small: () => false }) }, "always is a Promise, and should be a record"],
  [{ actions: async () => ({}) }, "actions is a Promise, and should be a record"],
  [{ actions: generating }, "actions is an iterator, and should be a record"],
  [{ always: new Map([["small", () => false]]).entries() }, "always is an iterator, and should be a record"],
  [{ always: new Invariants() }, "always only inherits small, and should be a record with fields of its own"],
])("a model with the options %j", (options, message) => {
  const whole = { actions: () => ({}), ...options } as unknown as ModelOptions<{ n: ReturnType<typeof value<number>> }>;
  expect(() => model({ n: value<number>(0) }, whole)).toThrow(message);
});

test("an undefined option counts as absent", () => {
  expect(() =>
    countingCluster({ always: undefined } as unknown as Parameters<typeof countingCluster>[0]),
  ).not.toThrow();
});

test.each<[Untyped, string]>([
  [{ type: "sned", to: "right", message: {}, after: "now" }, "there is no effect sned. Did you mean send?"],
  [{ type: "send", to: "right", message: { type: "count" } }, "its effect send lacks after"],
  [{ type: "send", to: "right", message: { type: "count" }, after: "later" }, 'has after: later; it must be "now" or'],
])("a step with the effect %j", async (effect, message) => {
  const protocol = {
    ...counting,
    step: (...given: Parameters<typeof counting.step>) => ({ ...counting.step(...given), effects: [effect as never] }),
  };
  expect(failureOf(await run(countingCluster({ protocol }))).message).toContain(message);
});
