/** With `countsBeyondDepth: false`, a search leaves out most states of its last level, and has to end as it would otherwise. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Explorer } from "../engine/explorer.ts";
import type { Limits } from "../engine/limits.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { claimByClaim } from "../testing/agreement.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { cluster } from "./cluster.ts";
import type { Cluster, ClusterOptions } from "./cluster.ts";

type Counter = Signature & { readonly durable: number; readonly volatile: null };
type Options = Partial<ClusterOptions<Counter, { readonly ofBob: number }>>;

/** Counts requests, and tells ada of each. */
const protocol: Protocol<Counter> = {
  name: "counter",
  initial: () => 0,
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
  step: (_, state, input) => {
    if (input.type !== "request") return { state, effects: [] };
    const told = { type: "send", to: nodeId("ada"), message: { type: "told" }, after: "now" } as const;
    return { state: { ...state, durable: state.durable + 1 }, effects: [told] };
  },
};

/** Turns a switch whenever its timer fires, for ever. */
const ticking: Protocol<Counter> = {
  ...protocol,
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [{ type: "setTimer", timer: "tick" }] }),
  step: (config, state, input) =>
    input.type === "timeout" ? ticking.start(config, 1 - state.durable) : { state, effects: [] },
};

function counters(options: Options): Cluster {
  const requests = [{ type: "add" }, { type: "add" }];
  return cluster<Counter, { readonly ofBob: number }>({
    nodes: { ada: { protocol, config: null }, bob: { protocol, config: null } },
    clients: { one: { to: [nodeId("ada")], requests }, other: { to: [nodeId("bob")], requests } },
    observers: {
      ofBob: { initial: 0, observe: (n, { type, node }) => n + Number(type === "input" && node === "bob") },
    },
    ...options,
  });
}

const LIMITS = { depthMax: 2, countsBeyondDepth: false };

test.each<[string, Options, number]>([
  ["nothing", { always: { p: () => true } }, 3],
  ["a node", { always: { p: (s) => s.node("ada").up } }, 5],
  ["a history", { always: { p: (s) => s.history.ofBob < 9 } }, 5],
  ["the messages", { always: { p: (s) => s.messages.length < 9 } }, 6],
])("if the property reads %s, only the last states in which that may change are found", async (_, options, count) => {
  expect(await run(counters(options), { depthMax: 2 })).toMatchObject({ distinct: 6, generated: 7 });
  const result = await run(counters(options), LIMITS);
  expect(result).toMatchObject({ verdict: "incomplete", limit: "max-depth", distinct: count, generated: 7 });
});

test.each<[string, Options]>([
  ["a node", { always: { p: (s) => s.node("bob").disk < 2 } }],
  ["a history", { always: { p: (s) => s.history.ofBob < 2 } }],
  ["messages in a bag", { always: { p: (s) => s.messages.length < 2 } }],
  ["messages on links", { network: { order: "fifo" }, always: { p: (s) => s.messages.length < 2 } }],
  ["a partition", { faults: { partitions: 1 }, always: { p: (s) => s.history.ofBob === 0 || !s.partitioned } }],
  ["steps", { step: { p: (_, s) => s.node("bob").disk < 2 } }],
  ["steps of nodes", { nodeSteps: { p: (_, after) => after.disk < 2 } }],
])("a property of %s that breaks in the last level has the same trace", async (_, options) => {
  const { properties } = await run(counters(options), { depthMax: 2 });
  expect(properties).toMatchObject([{ verdict: "violated", trace: { length: 3 } }]);
  expect((await run(counters(options), LIMITS)).properties).toEqual(properties);
});

test("a trace begins in the same state if the cluster is synchronous from the start", async () => {
  const subject = counters({
    network: { order: "fifo" },
    synchrony: { timers: {}, since: "start" },
    always: { p: (s) => s.history.ofBob < 2 },
  });
  const { properties } = await run(subject, { depthMax: 2 });
  expect(properties).toMatchObject([{ verdict: "violated" }]);
  expect((await run(subject, LIMITS)).properties).toEqual(properties);
});

test("a constraint that throws in the last level is noticed", async () => {
  const subject = counters({ constraint: (s) => s.node("bob").disk < 2 || s.node("eve").up });
  expect((await run(subject, LIMITS)).verdict).toBe("failed");
});

test.each<[string, Options]>([
  ["sometimes", { sometimes: { p: () => false } }],
  ["quiescent", { quiescent: { p: () => true } }],
  ["eventually", { eventually: { p: () => false } }],
  ["deadlock", { deadlock: "forbidden" }],
])("with %s, a search that ends at its last level is as complete as otherwise", async (_, options) => {
  const subject = cluster<Counter, Record<never, never>>({
    nodes: { ada: { protocol: ticking, config: null }, bob: { protocol: ticking, config: null } },
    ...(options as object),
  });
  const { depth, verdict, properties } = await run(subject);
  expect(await run(subject, { ...LIMITS, depthMax: depth })).toMatchObject({ limit: null, verdict, properties });
});

test("a model leaves nothing out, so it may be complete", async () => {
  const flipping = model(
    { x: value(0) },
    { actions: (action) => ({ flip: action(({ x }) => ({ x: 1 - x })) }), deadlock: "allowed" },
  );
  expect(await run(flipping, LIMITS)).toMatchObject({ verdict: "holds", limit: null });
});

function searched(subject: Cluster, limits: Limits, isOneOfSeveral = false): Explorer {
  const explorer = new Explorer(systemOf(subject), limits, isOneOfSeveral);
  while (!explorer.done) {
    explorer.advance(100);
    if (explorer.isPaused) explorer.resume(Number.POSITIVE_INFINITY);
  }
  return explorer;
}

test("a search that may be saved or divided leaves nothing out", () => {
  expect(searched(counters({}), LIMITS, true).distinct).toBe(6);
});

test.each(["none", "fifo"] as const)("random clusters break the same properties, order %s", async (order) => {
  const counts = { violations: 0, leftOut: 0 };
  const property = fc.property(randomCluster({ order, duplication: 0, loss: 1 }), ({ subject }) => {
    const whole = subject();
    for (const claim of claimByClaim({ ...whole, options: { ...whole.options, sometimes: {} } }).claims) {
      const first = searched(claim, { statesMax: 100 });
      const violated = first.ending?.type === "violated" ? first.ending : null;
      const depthMax = Math.max(1, violated === null ? first.depth - 1 : first.depth);
      const [usual, quick] = [true, false].map((countsBeyondDepth) => {
        const { ending, distinct } = searched(claim, { depthMax, countsBeyondDepth });
        return { broken: ending?.type === "violated" ? [ending.name, ending.path.length] : null, distinct };
      });
      expect(quick?.broken).toEqual(usual?.broken);
      if (violated !== null && depthMax > 1) counts.violations++;
      if (quick?.distinct !== usual?.distinct) counts.leftOut++;
    }
  });
  await assertUntilEnough(property, 30, (samples) => {
    expect(counts.violations).toBeGreaterThan(samples);
    expect(counts.leftOut).toBeGreaterThan(3 * samples);
  });
});
