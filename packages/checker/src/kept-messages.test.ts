/** Protocols that only make progress if a delivered message arrives once more; worked out by hand. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import type { Effect, Input, Protocol, Signature } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { cluster } from "./cluster/cluster.ts";
import type { Cluster, ClusterOptions, ClusterState, Network } from "./cluster/cluster.ts";
import { findAllViolations } from "./all-violations.ts";
import type { SearchView } from "./explore/messages.ts";
import { search } from "./explore/search.ts";
import { CONSUMING_STATES_MAX, judgeAgain } from "./kept-messages.ts";
import { collected } from "./report/console.ts";
import { reportProperties } from "./report/text.ts";
import { warningsOf } from "./report/warnings.ts";
import { open, run } from "./run.ts";
import { spec } from "./spec.ts";
import { runInParts } from "./testing/in-parts.ts";
import { mergeResults } from "./workers/merge.ts";

type Counter = Signature & { readonly volatile: number };
type Options = Partial<ClusterOptions<Counter, Record<never, never>>>;

const ben = nodeId("ben");
const go: Effect<Counter> = { type: "send", to: ben, message: { type: "go" }, after: "now" };
const DONE = 2;
const done = (s: ClusterState<Counter>): boolean => s.node(ben).state?.volatile === DONE;

/** Ben sends himself `first` at the start, and `again` with each step. */
function lone(
  next: (n: number, input: Input<Counter>) => number,
  options: Options,
  again: readonly Effect<Counter>[] = [],
  first: readonly Effect<Counter>[] = [go],
): Cluster {
  const protocol: Protocol<Counter> = {
    name: "counter",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: first }),
    step: (_, { volatile }, input) => ({ state: { durable: null, volatile: next(volatile, input) }, effects: again }),
  };
  return cluster<Counter, Record<never, never>>({ nodes: { ben: { protocol, config: null } }, ...options });
}

const clients = { client: { to: [ben], requests: [{ type: "prepare" }] } };
/** Drops `go` until the client has prepared him. */
const early = (options: Options): Cluster =>
  lone((n, { type }) => (type === "request" ? 1 : n === 1 ? DONE : n), { clients, ...options });
/** Needs two inputs. */
const counting = (options: Options): Cluster => lone((n) => Math.min(DONE, n + 1), options);

const CLAIMS: readonly (readonly [string, Options])[] = [
  ["quiescent", { quiescent: { done } }],
  ["eventually", { eventually: { done } }],
  ["leadsTo", { leadsTo: { done: [() => true, done] } }],
  ["alwaysPossible", { alwaysPossible: { done } }],
];

describe.each<[string, (options: Options) => Cluster, Partial<Network>]>([
  ["a message that comes too early", early, {}],
  ["the same with unlimited duplication", early, { duplication: "unlimited" }],
  ["a protocol that needs a duplicate", counting, { duplication: "unlimited" }],
])("%s", (_, build, network) => {
  test.each(CLAIMS)("is not taken for progress by %s", async (_kind, claim) => {
    const found = await run(build({ ...claim, network }));
    expect(found).toMatchObject({ verdict: "failed", properties: [{ name: "done", verdict: "unknown" }] });
    expect(found.failure?.error.message).toMatch(/^done can fail.*consumes: true/);
    expect(found.failure?.trace[1]?.action?.name).toBe("deliver go");

    const consumed = await run(build({ ...claim, network: { ...network, consumes: true } }));
    expect(consumed).toMatchObject({ verdict: "violated", properties: [{ verdict: "violated" }] });
    const kept = await run(build({ ...claim, network: { ...network, consumes: false } }));
    expect(kept).toMatchObject({ verdict: "holds", distinct: found.distinct, generated: found.generated });
    expect(kept.properties[0]?.keepsMessages).toBeUndefined();
  });
});

test("reductions and several searches don't hide it", async () => {
  const subject = early({ quiescent: { done } });
  expect(await run(subject, { reduce: "all" })).toMatchObject({ verdict: "failed" });
  expect(await runInParts(subject, 2, 1)).toMatchObject({ verdict: "failed" });
});

test("a deadlock after a message that came too early is found", async () => {
  const network = { duplication: "unlimited" } as const;
  const toggling = lone((n) => 1 - n, { network, deadlock: "forbidden" });
  expect((await run(toggling)).failure?.error.message).toMatch(/^there is a deadlock/);
});

test("a message that is consumed and sent again by the same step stays in a set", async () => {
  const network = { links: "fair-loss", consumes: true } as const;
  const insisting = lone((n) => Math.min(DONE, n + 1), { network, sometimes: { done } }, [go]);
  const { properties } = await run(insisting);
  expect(properties[0]?.verdict).toBe("reached");
});

test("the report says so only if the second search has not seen all states", async () => {
  const notesOn = async (end: number): Promise<readonly string[]> => {
    const options: Options = { quiescent: { ends: () => true }, network: { duplication: "unlimited" } };
    const result = await run(lone((n) => Math.min(end, n + 1), options));
    expect(result.verdict).toBe("holds");
    return collected((console) => reportProperties(console, result)).filter((line) => line.includes("Not judged"));
  };
  expect(await notesOn(10)).toEqual([]);
  expect(await notesOn(CONSUMING_STATES_MAX)).toEqual([expect.stringContaining("network.consumes")]);
});

describe("the second search accuses no right protocol", () => {
  const network = { duplication: "unlimited" } as const;

  test("that sends two equal messages and needs both", async () => {
    const twice = (options: Options) => lone((n) => Math.min(DONE, n + 1), options, [], [go, go]);
    expect(await run(twice({ network, eventually: { done } }))).toMatchObject({ verdict: "holds" });
  });

  test("whose observer counts the inputs", async () => {
    const inputs = { initial: 0, observe: (n: number, { type }: { type: string }) => (type === "input" ? n + 1 : n) };
    const quiescent = { once: (s: ClusterState<Counter>) => s.history["inputs"] === 1 };
    const subject = lone(() => 1, { observers: { inputs }, quiescent }, [], [go, go]);
    expect(await run(subject)).toMatchObject({ verdict: "holds" });
  });

  test("whose property expects messages to stay", async () => {
    const result = await run(counting({ network, quiescent: { sent: (s) => s.messages.length === 1 } }));
    expect(result).toMatchObject({ verdict: "holds", properties: [{ keepsMessages: true }] });
  });
});

test("the second search is not much deeper than the first, since its states may grow without end", async () => {
  let highest = 0;
  // In the first search the constraint ends the run, since `go` stays in flight.
  const protocol: Protocol<Counter> = {
    name: "growing",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: [go] }),
    step: (_, state, { type }) => {
      if (type !== "receive") return { state, effects: [] };
      highest = Math.max(highest, state.volatile);
      const message = { type: "go", n: state.volatile };
      return { state: { durable: null, volatile: state.volatile + 1 }, effects: [{ ...go, message }] };
    },
  };
  const nodes = { ben: { protocol, config: null } };
  await run(
    cluster<Counter, Record<never, never>>({
      nodes,
      constraint: (s) => s.messages.length <= 1,
      eventually: { begun: () => true },
      network: { duplication: "unlimited" },
    }),
  );
  expect(highest).toBeGreaterThan(10);
  expect(highest).toBeLessThan(30);
});

test("beside another result, the property is never said to hold without a note", async () => {
  const claim: Options = { eventually: { done } };
  expect(await run(early({ ...claim, sometimes: { never: () => false } }))).toMatchObject({ verdict: "failed" });
  const { verdict, properties } = await run(early({ eventually: { done, never: () => false } }));
  expect([verdict, properties[0]?.keepsMessages]).toEqual(["violated", true]);
});

test("a violation stays the result if all are searched for", async () => {
  const unsafe = early({ quiescent: { done }, always: { idle: (s) => !done(s) } });
  const result = await findAllViolations(spec({ about: "unsafe", build: () => unsafe }), (own) => run(own.build({})));
  expect(result).toMatchObject({ verdict: "violated", failure: null });
  expect(warningsOf(result)).toEqual([expect.stringContaining("consumes: true")]);
});

test("a violation that is expected does not hide the failure", async () => {
  const build = () => early({ quiescent: { done }, always: { idle: (s) => !done(s) } });
  const result = await findAllViolations(spec({ about: "unsafe", build }), (own) => run(own.build({})), "idle");
  expect(result.verdict).toBe("failed");
  expect(result.failure?.error.message).toMatch(/^done can fail/);
});

test("the failure names the state to which its loop returns", async () => {
  const tick: Effect<Counter> = { type: "setTimer", timer: "tick" };
  // Only a second `go` ends the change between 1 and -1.
  const next = (n: number, { type }: Input<Counter>): number =>
    type === "timeout" ? (Math.abs(n) === 1 ? -n : n) : n === 0 ? 1 : DONE;
  const { failure } = await run(lone(next, { eventually: { done }, network: { duplication: "unlimited" } }, [tick]));
  expect(failure?.error.message).toMatch(/^and those after state 2 again for ever/);
  expect(failure?.trace.at(-1)?.state).toEqual(failure?.trace[1]?.state);
});

describe("the property has a note if the second search has no verdict", () => {
  const tick: Effect<Counter> = { type: "setTimer", timer: "tick" };
  const noted = { verdict: "holds", properties: [{ verdict: "holds", keepsMessages: true }] };

  test("since a timer has used up its budget", async () => {
    // Each timeout changes the sign.
    const next = (n: number, { type }: Input<Counter>): number => {
      if (type === "timeout") return n === 1 || n === -1 ? -n : n;
      return type === "request" ? 1 : n === 0 ? 0 : DONE;
    };
    const protocol: Protocol<Counter> = {
      name: "ticking",
      initial: () => null,
      start: () => ({ state: { durable: null, volatile: 0 }, effects: [go, tick] }),
      step: (_, { volatile }, input) => ({
        state: { durable: null, volatile: next(volatile, input) },
        effects: input.type === "timeout" ? [tick] : [],
      }),
    };
    const nodes = { ben: { protocol, config: null } };
    const subject = cluster<Counter, Record<never, never>>({ nodes, clients, timeouts: 2, eventually: { done } });
    expect(await run(subject)).toMatchObject(noted);
  });

  test("since a deadlock may be due to such a budget", async () => {
    const options: Options = { network: { duplication: "unlimited" }, deadlock: "forbidden", timeouts: 0 };
    expect(await run(lone((n) => 1 - n, options, [], [go, tick]))).toMatchObject(noted);
  });

  test("since the constraint excludes its initial state", async () => {
    const options: Options = { network: { duplication: "unlimited" }, constraint: (s) => s.messages.length <= 1 };
    const subject = lone((n) => Math.min(DONE, n + 1), { ...options, eventually: { done } }, [], [go, go]);
    expect(await run(subject)).toMatchObject(noted);
  });

  test("since the constraint excludes a deadlock that only the second search has", async () => {
    const options: Options = { network: { duplication: "unlimited" }, deadlock: "forbidden" };
    const subject = lone((n) => 1 - n, { ...options, constraint: (s) => s.messages.length > 0 });
    expect(await run(subject)).toMatchObject({ ...noted, isConstrained: false });
  });

  test("since the constraint excludes a wrong end that only the second search has", async () => {
    const constraint = (s: ClusterState<Counter>): boolean => done(s) || s.messages.length > 0;
    expect(await run(early({ quiescent: { done }, constraint }))).toMatchObject({ ...noted, isConstrained: false });
  });

  test("in any of several searches", async () => {
    const options: Options = { quiescent: { sent: (s) => s.messages.length === 1 } };
    const first = await run(counting({ ...options, network: { duplication: "unlimited", consumes: false } }));
    const second = await run(counting({ ...options, network: { duplication: "unlimited" } }));
    expect(mergeResults([first, second])).toMatchObject(noted);
  });
});

test.each([
  { limit: "time-limit" },
  { limit: "interrupted" },
  { limit: "memory" },
  { limit: "memory", fullHeap: "Full." },
] as const)("a second search that ends with %j is not a success", async (end) => {
  const claim: Options = { eventually: { done } };
  const first = await run(early({ ...claim, network: { consumes: false } }));
  const subject = early(claim);
  const stopped = async (variant: Cluster) => ({ ...(await run(variant, { statesMax: 1 })), ...end });
  expect(await judgeAgain(subject, open(subject), first, stopped)).toMatchObject({ verdict: "incomplete", ...end });
});

test("the checkpoint stays until the second search has ended", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checkpoint = { file: join(folder, "saved"), identity: {} };
  const seen = new Set<boolean>();
  // Only the second search has a quiescent state in which he is not done.
  const noting = (s: ClusterState<Counter>): boolean => done(s) || seen.add(existsSync(checkpoint.file)).size > 0;
  expect(await run(early({ quiescent: { noting } }), { checkpoint })).toMatchObject({ verdict: "holds" });
  expect([...seen, existsSync(checkpoint.file)]).toEqual([true, false]);
});

test("the explorer names the steps, since it can't walk them", async () => {
  const views: SearchView[] = [];
  const own = spec({ about: "early", build: () => early({ quiescent: { done } }) });
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "early", spec: own, parameters: {} }, limits, (view) => views.push(view));
  const text = expect.stringMatching(/^After deliver go.*, request prepare.*, done can fail/);
  expect(views.at(-1)?.failure).toEqual({ text, steps: null });
});

test("consumes is true or false", () => {
  expect(() => early({ network: { consumes: "yes" as never } })).toThrow(/network.consumes.*true or false/);
});

test("a protocol is not taken for undecided because ignored messages arrive again", async () => {
  const tick: Effect<Counter> = { type: "setTimer", timer: "tick" };
  // Ben takes the first message that arrives while he has 0. Ticks switch between 0 and 1.
  const protocol: Protocol<Counter> = {
    name: "door",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: [tick, go, { ...go, message: { type: "stay" } }] }),
    step(_, state, input) {
      if (input.type === "timeout" && state.volatile < DONE)
        return { state: { ...state, volatile: 1 - state.volatile }, effects: [tick] };
      if (input.type !== "receive" || state.volatile !== 0) return { state, effects: [] };
      return { state: { ...state, volatile: input.message.type.length }, effects: [] };
    },
  };
  const decided = (s: ClusterState<Counter>) => [s.node(ben).state?.volatile ?? 0].filter((n) => n >= DONE);
  const resultOf = (decisions: typeof decided) =>
    run(counting({ nodes: { ben: { protocol, config: null } }, valency: { open: { decisions } } }));
  expect((await resultOf(decided)).failure?.error.message).toMatch(/^open can fail.*consumes: true/);
  expect(await resultOf((s) => (s.messages.length < 2 ? decided(s) : []))).toMatchObject({
    verdict: "holds",
    properties: [{ keepsMessages: true }],
  });
});
