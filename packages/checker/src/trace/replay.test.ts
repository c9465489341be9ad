import { expect, test } from "vitest";
import type { Model } from "../model/model.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { greeters } from "../testing/greeting.ts";
import type { Options } from "../testing/greeting.ts";
import { replay } from "./replay.ts";
import type { ReplayResult } from "./replay.ts";
import type { Trace } from "./trace.ts";

interface Changes {
  readonly first?: number;
  readonly by?: number;
  readonly last?: number;
  readonly bound?: number;
  readonly stride?: number;
  readonly deadlock?: "allowed" | "forbidden";
  readonly always?: string;
}

/** Counts from `first` by `by` to `last`, where it stops. Its properties limit the number and the size of a step. */
function counter({
  first = 0,
  by = 1,
  last = 3,
  bound = 9,
  stride = 9,
  deadlock = "forbidden",
  always = "small",
}: Changes): Model {
  return model(
    { n: value<number>(first) },
    {
      actions: (action) => ({ count: action(({ n }) => (n < last ? { n: n + by } : undefined)) }),
      always: { [always]: ({ n }) => n < bound },
      step: { short: (before, after) => after.n - before.n < stride },
      deadlock,
    },
  );
}

async function violationOf(changes: Changes): Promise<{ property: string; kind: string; trace: Trace }> {
  const broken = (await run(counter(changes))).properties.find(({ verdict }) => verdict === "violated");
  if (broken?.trace === undefined || broken.trace === null) throw new Error("nothing breaks");
  return { property: broken.name, kind: broken.kind, trace: broken.trace };
}

/** Replays the violation of a counter with the options `before` in a counter with `after`. */
async function replayed(before: Changes, after: Changes): Promise<ReplayResult> {
  const { trace, ...property } = await violationOf(before);
  return replay(systemOf(counter(after)), trace, property);
}

test("a deadlock is none any more once a quiescent property describes how runs end", async () => {
  const { trace, ...property } = await violationOf({});
  const { options, ...rest } = counter({});
  const ending: Model = { ...rest, options: { ...options, quiescent: { ends: () => true } } };
  expect((await run(ending)).verdict).toBe("holds");
  expect(replay(systemOf(ending), trace, property).verdict).toBe("holds");
});

test("a run that stops at a timer's budget is not a wrong end", async () => {
  const insisting = (options: Options) =>
    greeters({ insists: true }, { timeouts: 1, deadlock: "forbidden", quiescent: {}, ...options });
  const broken = (await run(insisting({}))).properties.find(({ verdict }) => verdict === "violated");
  const ending = insisting({ quiescent: { never: () => false } });
  expect((await run(ending)).properties).toContainEqual(
    expect.objectContaining({ name: "never", verdict: "unreached" }),
  );
  const claim = { property: "deadlock", kind: "deadlock" };
  expect(broken?.kind).toBe("deadlock");
  expect(replay(systemOf(ending), broken?.trace ?? [], claim).verdict).toBe("holds");
});

test.each<readonly [string, Changes, number, string]>([
  ["always", { bound: 2 }, 1, "diverged"],
  ["always", { bound: 2 }, 2, "violated"],
  ["step", { by: 2, stride: 2 }, 0, "diverged"],
  ["step", { by: 2, stride: 2 }, 2, "violated"],
  ["deadlock", {}, 3, "diverged"],
])("%s in %o: with a constraint against %i, a search and the replay agree", async (_, changes, excluded, verdict) => {
  const { trace, ...property } = await violationOf(changes);
  const { options, ...rest } = counter(changes);
  const constrained: Model = { ...rest, options: { ...options, constraint: ({ n }) => n !== excluded } };
  expect(replay(systemOf(constrained), trace, property).verdict).toBe(verdict);
  if (excluded > 0) expect((await run(constrained)).verdict === "violated").toBe(verdict === "violated");
});

test.each<readonly [string, number, (n: number) => boolean, object, number]>([
  ["ends as badly", 5, () => false, { verdict: "violated" }, 6],
  ["ends well", 5, (n) => n === 5, { verdict: "holds" }, 4],
  ["is cut by the constraint", 8, () => false, { verdict: "holds", isEndUnjudged: true }, 4],
  ["ends as badly much later", 900, () => false, { verdict: "violated" }, 901],
  ["is too long to follow", 2_000, () => false, { verdict: "holds", isEndUnjudged: true }, 4],
])("quiescent: a run that now goes on, and %s", async (_, last, isDone, result, states) => {
  const { options, ...rest } = counter({ last, bound: Infinity });
  const longer: Model = {
    ...rest,
    options: {
      ...options,
      constraint: ({ n }) => last !== 8 || n !== 8,
      quiescent: { done: ({ n }) => isDone(Number(n)) },
    },
  };
  const { trace, ...found } = replay(systemOf(longer), (await violationOf({})).trace, {
    property: "done",
    kind: "quiescent",
  });
  expect([found, trace.length]).toEqual([result, states]);
  if (found.verdict === "violated")
    expect((await run(longer)).properties).toContainEqual(expect.objectContaining({ trace }));
});

test("quiescent: a run that still ends well is not followed through further faults", async () => {
  const subject = (options: Options) => greeters({}, { faults: { crashStop: 1 }, ...options });
  const { properties } = await run(subject({ quiescent: { done: (s) => s.nodes.some(({ up }) => !up) } }));
  const trace = properties.find(({ verdict }) => verdict === "violated")?.trace ?? [];
  const after = subject({ quiescent: { done: (s) => s.nodes.every(({ up }) => up) } });
  expect((await run(after)).verdict).toBe("violated");
  expect(replay(systemOf(after), trace, { property: "done", kind: "quiescent" })).toEqual({ verdict: "holds", trace });
  expect(trace).not.toEqual([]);
});

const small = { bound: 2 };
const short = { by: 2, stride: 2 };

test.each<readonly [string, Changes, Changes, number]>([
  ["always", small, {}, 3],
  ["step", short, { by: 2 }, 2],
  ["deadlock", {}, { last: 4 }, 4],
])("%s: violated in the old counter, and holds in the fixed one", async (_, broken, mended, states) => {
  const again = await replayed(broken, broken);
  expect(again).toMatchObject({ verdict: "violated" });
  expect(again.trace).toEqual((await violationOf(broken)).trace);
  const today = await replayed(broken, mended);
  expect(today.verdict).toBe("holds");
  expect(today.trace).toHaveLength(states);
});

test.each<readonly [string, Changes, Changes, string, number]>([
  ["another beginning", small, { first: 1 }, "step 1, the initial state, now leads to another state.", 0],
  ["another way", small, { by: 2 }, "step 2, count, now leads to another state.", 1],
  ["no way", small, { last: 1 }, "step 3, count, is not possible.", 2],
  ["a property of another name", small, { always: "little" }, "there is no property small.", 0],
  ["deadlocks that are allowed now", {}, { deadlock: "allowed" }, "there is no property deadlock.", 0],
])("diverged: %s", async (_, before, after, reason, states) => {
  const { trace, ...result } = await replayed(before, after);
  expect(result).toEqual({ verdict: "diverged", reason, isClaimed: !reason.startsWith("there is no property") });
  expect(trace).toHaveLength(states);
});

test.each<readonly [string, object, number]>([
  ["always", { always: { small: ({ n }: { n: number }) => n !== 1 } }, 2],
  ["step", { step: { small: (before: { n: number }) => before.n !== 1 } }, 3],
])("%s: a property that now breaks before the end of the trace still breaks", async (kind, properties, states) => {
  const { trace } = await violationOf({ bound: 3 });
  const { options, ...rest } = counter({});
  const edited: Model = { ...rest, options: { ...options, ...properties } };
  const result = replay(systemOf(edited), trace, { property: "small", kind });
  expect(result).toEqual({ verdict: "violated", trace: trace.slice(0, states) });
});

test("a goal does not count as possible if the constraint ends all ways before it", async () => {
  const { options, ...rest } = counter({ deadlock: "allowed" });
  const open: Model = { ...rest, options: { ...options, alwaysPossible: { arrives: () => false } } };
  const trace = (await run(open)).properties.find(({ name }) => name === "arrives")?.trace ?? [];
  const constrained: Model = { ...open, options: { ...open.options, constraint: ({ n }) => n !== 2 } };
  const result = replay(systemOf(constrained), trace, { property: "arrives", kind: "alwaysPossible" });
  expect(result).toMatchObject({ verdict: "diverged", isClaimed: true });
});
