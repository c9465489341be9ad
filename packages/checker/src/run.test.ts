import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Script } from "node:vm";
import type { Plain } from "@quorate/core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { Explorer } from "./engine/explorer.ts";
import { functionOf, model, setOf, value } from "./model/model.ts";
import type { Model } from "./model/model.ts";
import { run, SubjectError } from "./run.ts";
import type { Progress } from "./run.ts";
import { systemOf } from "./subject.ts";
import { counting, countingCluster } from "./testing/counting.ts";

const counter = (last: number, goal = 0): Model =>
  model(
    { n: value<number>(0) },
    {
      actions: (action) => ({
        count: action(({ n }) => (n < last ? { n: n + 1 } : undefined)),
        leave: action(({ n }) => (n < 0 ? { n: 0 } : undefined)),
      }),
      sometimes: { atGoal: ({ n }) => n === goal },
      deadlock: "allowed",
    },
  );

test("a run to its end counts states, transitions, actions and successors", async () => {
  expect(await run(counter(3))).toMatchObject({
    verdict: "holds",
    distinct: 4,
    generated: 4,
    queued: 0,
    depth: 4,
    limit: null,
    failure: null,
    actions: [
      { name: "count", taken: 3, found: 3 },
      { name: "leave", taken: 0, found: 0 },
    ],
    outdegrees: [1, 3],
    properties: [{ name: "atGoal", kind: "sometimes", verdict: "reached" }],
  });
});

test("a goal that no state satisfies is unreached after the last state, and unknown before it", async () => {
  const properties = [{ name: "atGoal", kind: "sometimes", verdict: "unreached", trace: null }];
  expect(await run(counter(3, 9))).toMatchObject({ verdict: "violated", properties });
  expect(await run(counter(3, 9), { statesMax: 3 })).toMatchObject({
    verdict: "incomplete",
    limit: "max-states",
    distinct: 3,
    properties: [{ ...properties[0], verdict: "unknown" }],
  });
});

test("a property that breaks in the last state within the limit is a violation", async () => {
  const growing = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }),
      step: { belowFour: (_, { n }) => n < 4 },
    },
  );
  expect(await run(growing, { statesMax: 4 })).toMatchObject({ verdict: "incomplete", limit: "max-states" });
  expect(await run(growing, { statesMax: 5 })).toMatchObject({ verdict: "violated", limit: null, distinct: 5 });
});

test("a depth limit that is never reached has no effect", async () => {
  expect(await run(counter(9), { depthMax: 2 })).toMatchObject({ limit: "max-depth", verdict: "incomplete", depth: 2 });
  expect(await run(counter(3), { depthMax: 9 })).toMatchObject({ limit: null, verdict: "holds", depth: 4 });
});

test.each([["a cluster", countingCluster()] as const, ["a model", counter(20)] as const])(
  "with another seed, %s has the same states under other fingerprints",
  async (_, subject) => {
    const runs = [await run(subject), await run(subject, { seed: 0 }), await run(subject, { seed: 1 })];
    expect(new Set(runs.map(({ distinct, generated, depth }) => `${distinct} ${generated} ${depth}`)).size).toBe(1);
    const [unseeded, zero, one] = runs.map(({ collisionProbability }) => collisionProbability.actual);
    expect(zero).toBe(unseeded);
    expect(one).not.toBe(unseeded);
  },
);

test("memory is reserved for the expected states, but not beyond the limit", async () => {
  const visitedBytes = async (limits: Parameters<typeof run>[1]): Promise<number> =>
    (await run(counter(9), limits)).memory.visitedBytes;
  expect(await visitedBytes({ statesExpected: 100_000 })).toBeGreaterThan(8 * 100_000);
  expect(await visitedBytes({ statesExpected: 100_000, statesMax: 100 })).toBeLessThan(8 * 1_000);
  expect(await visitedBytes({ statesExpected: 1 })).toBe(await visitedBytes({}));
});

test("a run reports its progress and can be stopped", async () => {
  const controller = new AbortController();
  const seen: Progress[] = [];
  const onProgress = (progress: Progress): void => {
    seen.push(progress);
    controller.abort();
  };
  const result = await run(counter(Number.POSITIVE_INFINITY), {}, onProgress, controller.signal);
  expect(result).toMatchObject({ verdict: "incomplete", limit: "interrupted" });
  expect(seen).toHaveLength(1);
  expect(result.distinct).toBe(seen[0]?.distinct);
  expect(result.queued).toBeGreaterThan(0);
});

describe("a state space that can't be explored", () => {
  const notPlain = (content: unknown): number => content as number;
  const starting = (states: readonly unknown[]): Model =>
    model(
      { n: value<number>(0), owner: functionOf<"a" | "b", number>(["a", "b"], 0), seen: setOf<number>() },
      {
        initial: () => states as readonly { n: number; owner: { a: number; b: number }; seen: number[] }[],
        actions: () => ({}),
        deadlock: "allowed",
      },
    );
  const whole = { n: 0, owner: { a: 0, b: 0 }, seen: [] };

  test("complete initial states can be explored", async () => {
    expect(await run(starting([whole, { ...whole, seen: [1] }]))).toMatchObject({ verdict: "holds", distinct: 2 });
  });

  test.each<readonly [string, readonly unknown[], RegExp]>([
    ["a function", [{ n: 0, seen: [] }], /its initial states can't be read: .*'a'\). Each must give n, owner, seen: /],
    [
      "a set, in the second state",
      [whole, { ...whole, seen: undefined }],
      /not iterable\. Each must give n, owner, seen: /,
    ],
  ])("its initial states lack %s", async (_, states, message) => {
    const failed = run(starting(states));
    await expect(failed).rejects.toBeInstanceOf(SubjectError);
    await expect(failed).rejects.toThrow(message);
  });

  test("a value missing from an initial state is reported for the function that gave it", async () => {
    const { failure } = await run(starting([{ ...whole, n: undefined }]));
    expect(failure?.error.message).toMatch(
      /^initial threw TypeError: its result is not plain data: the value is undefined/,
    );
  });

  test("domains and requests that are not plain data", async () => {
    const actions = model(
      { n: value<number>(0) },
      { actions: (action) => ({ count: action({ by: [notPlain(new Map())] }, ({ n }, { by }) => ({ n: n + by })) }) },
    );
    await expect(run(actions)).rejects.toThrow(/^it can't be set up: \.by is an instance of Map; plain data is /);
    const request = { type: "begin", key: new Date(0) } as unknown as { readonly type: "begin"; readonly key: Plain };
    const clients = { client: { to: [Object.keys(countingCluster().options.nodes)[0] as never], requests: [request] } };
    await expect(run(countingCluster({ clients }))).rejects.toBeInstanceOf(SubjectError);
  });

  test("more successors than a path can tell apart", async () => {
    const wide = model(
      { n: value<number>(0) },
      {
        actions: (action) => ({
          leap: action({ to: Array.from({ length: 65_537 }, (_, n) => n) }, (_, { to }) => ({ n: to })),
        }),
      },
    );
    const { verdict, failure } = await run(wide);
    expect(verdict).toBe("failed");
    expect(failure?.error.message).toBe("there are more than 65536 successors");
    expect(failure?.trace.map(({ state }) => state)).toEqual([{ n: 0 }]);
    const begun = starting(Array.from({ length: 65_537 }, (_, n) => ({ ...whole, n })));
    expect((await run(begun)).failure).toMatchObject({
      error: { message: "there are more than 65536 initial states" },
      trace: [],
    });
  });
});

test("with slow functions, few states are expanded between two checks of the clock", () => {
  // Only these functions take time.
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const slow = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }),
      always: {
        slow: ({ n }) => {
          vi.advanceTimersByTime(10);
          return n >= 0;
        },
      },
    },
  );
  const explorer = new Explorer(systemOf(slow));
  explorer.advance(100, performance.now() + 50);
  expect(explorer.distinct).toBeGreaterThan(1);
  expect(explorer.distinct).toBeLessThan(10);
});

test("a run reports whether a constraint has cut it off", async () => {
  const within = (limit: number): Model =>
    model(
      { n: value<number>(0) },
      {
        actions: (action) => ({ count: action(({ n }) => (n < 3 ? { n: n + 1 } : undefined)) }),
        constraint: ({ n }) => n < limit,
        deadlock: "allowed",
      },
    );
  expect(await run(within(2))).toMatchObject({ distinct: 2, isConstrained: true });
  expect(await run(within(4))).toMatchObject({ distinct: 4, isConstrained: false });
});

test("a search with many levels does not start a timed turn for each, whatever it may have to do between levels", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-levels-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const turns = vi.spyOn(Script.prototype, "runInThisContext");
  onTestFinished(() => turns.mockRestore());
  const alone = { part: 0, parts: 2, divideAt: 1_000, isCalled: () => false, meet: () => expect.unreachable() };
  const ways = [
    [{ checkpoint: { file: join(folder, "search"), identity: {} } }],
    [{ disk: { folder, statesInMemory: 1e6 } }],
    [{ reduce: true }],
    [{}, alone],
  ] as const;
  for (const [limits, share] of ways) {
    turns.mockClear();
    const { distinct } = await run(counter(4_000), limits, undefined, undefined, share);
    expect(distinct).toBe(4_001);
    expect(turns.mock.calls.length).toBeLessThan(400);
  }
});

test("a brief result has the same verdicts and counts, and nothing that only a long report shows", async () => {
  const limits = { depthMax: 3 };
  const [whole, brief] = [await run(counter(9, 1), limits), await run(counter(9, 1), { ...limits, isBrief: true })];
  const { variety, ...rest } = whole;
  expect([variety?.length, whole.properties[0]?.trace?.length]).toEqual([1, 2]);
  expect(brief).toEqual({
    ...rest,
    seconds: brief.seconds,
    calls: brief.calls,
    properties: [{ name: "atGoal", kind: "sometimes", verdict: "reached", trace: null }],
    collisionProbability: { ...whole.collisionProbability, actual: Number.NaN },
  });
});

test("without checks of purity, a protocol and an observer are called half as often", async () => {
  const callsWith = async (checksPurity: boolean) => {
    const [step, observe] = [
      vi.fn<typeof counting.step>((...given) => counting.step(...given)),
      vi.fn((history: Plain) => history),
    ];
    const subject = countingCluster({ protocol: { ...counting, step }, observers: { idle: { initial: 0, observe } } });
    const { distinct } = await run(subject, { checksPurity });
    return { distinct, steps: step.mock.calls.length, events: observe.mock.calls.length };
  };
  const { distinct, steps, events } = await callsWith(false);
  expect(Math.min(steps, events)).toBeGreaterThan(0);
  expect(await callsWith(true)).toEqual({ distinct, steps: 2 * steps, events: 2 * events });
});

test("without checks of purity, a step's result is still checked", async () => {
  const step = (): never => ({ state: { durable: null, volatile: null }, effects: [{ type: "sned" }] }) as never;
  const { failure } = await run(countingCluster({ protocol: { ...counting, step } }), { checksPurity: false });
  expect(failure?.error.message).toMatch(/^counting\.step of node left .*sned/);
});

test("a search with a checkpoint always checks purity", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  let calls = 0;
  const subject = countingCluster({ observers: { calls: { initial: 0, observe: () => calls++ } } });
  const checkpoint = { file: join(folder, "search"), identity: {} };
  expect((await run(subject, { checksPurity: false })).verdict).toBe("holds");
  expect((await run(subject, { checksPurity: false, checkpoint })).verdict).toBe("failed");
});

test("a violation stays the result if the time is over before the properties of runs are judged", async () => {
  const subject = model(
    { x: value<number>(0) },
    {
      actions: (action) => ({ count: action(({ x }) => ({ x: x + 1 })) }),
      fairness: "weak",
      always: { low: ({ x }) => x < 2 },
      eventually: { high: ({ x }) => x > 5 },
    },
  );
  const runInThisContext = Reflect.get(Script.prototype, "runInThisContext");
  // Only that judgement can be stopped by Ctrl-C. Here its time is over at once.
  const timed = vi.spyOn(Script.prototype, "runInThisContext").mockImplementation(function (this: Script, options) {
    if (options?.breakOnSigint !== true) return Reflect.apply(runInThisContext, this, [options]);
    throw Object.assign(new Error("timed out"), { code: "ERR_SCRIPT_EXECUTION_TIMEOUT" });
  });
  onTestFinished(() => timed.mockRestore());
  expect(await run(subject, { millisecondsMax: 600_000 })).toMatchObject({ verdict: "violated", limit: null });
});
