/** Simulations of specs with a function that does not return. */

import { beforeEach, expect, test } from "vitest";
import { runUntilStopped } from "../call-timeout.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { countingCluster } from "../testing/counting.ts";
import type { Watchdog } from "../watchdog.ts";
import { simulate, simulateWith } from "./simulate.ts";

let isWatched = false;
/** For each endless call: whether the watchdog could stop it. */
let calls: boolean[] = [];
beforeEach(() => {
  calls = [];
});

/** Stops work on a signal, not after some time, so that the tests don't depend on the machine's speed. */
const watchdog: Watchdog = (work) => {
  isWatched = true;
  try {
    return runUntilStopped(Number.POSITIVE_INFINITY, work) === null ? null : "it has not returned";
  } finally {
    isWatched = false;
  }
};

function endless(): never {
  calls.push(isWatched);
  if (!isWatched) throw new Error("Nothing would stop this call.");
  process.kill(process.pid, "SIGINT");
  for (;;);
}

type Counts = { readonly a: number; readonly b: number };

/** Two counters up to 9. @param onCount is called by the action that counts `a` */
function counters(more: Partial<Model["options"]>, onCount: (state: Counts) => void = () => {}): Model {
  const counting = model(
    { a: value<number>(0), b: value<number>(0) },
    {
      actions: (action) => ({
        countA: action(({ a, b }) => (onCount({ a, b }), a < 9 ? { a: a + 1 } : undefined)),
        countB: action(({ b }) => (b < 9 ? { b: b + 1 } : undefined)),
      }),
      deadlock: "allowed",
    },
  );
  return { ...counting, options: { ...counting.options, ...more } };
}

test.each([
  ["an action", () => counters({}, ({ a }) => a === 3 && endless())],
  ["a property", () => counters({ always: { isAny: ({ a }) => a !== 3 || endless() } })],
  [
    "a cluster's property",
    () =>
      countingCluster({
        always: { isAny: ({ nodes }) => nodes.every(({ state }) => (state?.durable.count ?? 0) < 2) || endless() },
      }),
  ],
])("an endless call of %s is reported with its run, and is not made again", async (_, subject) => {
  const { failure, found } = await simulateWith(watchdog, subject(), { runsMax: 10 });
  expect(calls).toEqual([true]);
  expect(failure?.error.message).toBe("it has not returned");
  expect(failure?.trace.length).toBe((found?.steps ?? 0) + 1);
});

test.each([
  ["while they are listed blames their number", true, "there are more than 65536 successors"],
  ["after one is chosen blames the call", false, "it has not returned"],
])("with very many successors, a stop %s", async (_, isListing, message) => {
  const subject = model(
    { a: value<number>(0) },
    {
      actions: (action) => ({
        many: action(() => Array.from({ length: 2 ** 16 + 1 }, () => ({ a: 1 }))),
        last: action(() => (isListing ? endless() : undefined)),
      }),
      always: { isAny: ({ a }) => a === 0 || endless() },
    },
  );
  expect((await simulateWith(watchdog, subject, { runsMax: 1 })).failure?.error.message).toBe(message);
});

const isSmall = ({ a }: { readonly [name: string]: unknown }): boolean => (a as number) < 7;

test("an endless call that only a shorter path meets leaves the shortest trace so far", async () => {
  const limits = { runsMax: 100 };
  const traceOf = async (subject: Model) =>
    (await simulateWith(watchdog, subject, limits)).properties.find(({ name }) => name === "isSmall")?.trace;
  const { found } = await simulate(counters({ always: { isSmall } }), limits);
  // The run does not pass this state, but the shortest path does.
  const trace = await traceOf(counters({ always: { isSmall } }, ({ a, b }) => a === 6 && b === 0 && endless()));
  expect(calls).toEqual([true]);
  expect(trace?.at(-1)?.state).toMatchObject({ a: 7 });
  expect(trace?.length).toBeGreaterThan(8);
  expect(trace?.length).toBeLessThanOrEqual(found?.steps ?? 0);
});

test("a constraint is stopped in an initial state with which no run began", async () => {
  const initial = () => Array.from({ length: 50 }, (_, a) => ({ a, b: 0 }));
  const subject = counters({ initial, constraint: ({ a }) => a === 49 && endless() });
  const { failure, runs } = await simulateWith(watchdog, subject, { runsMax: 1 });
  expect([runs, calls]).toEqual([1, [true]]);
  expect(failure?.error.message).toBe("it has not returned");
});

test("Ctrl-C ends the shortening, and the violation is reported", async () => {
  const controller = new AbortController();
  const subject = counters({ always: { isSmall: (state) => isSmall(state) || (controller.abort(), false) } });
  const { properties, found } = await simulate(subject, { runsMax: 100 }, () => {}, controller.signal);
  expect(found?.steps).toBeGreaterThan(7);
  expect(properties[0]?.trace?.length).toBe((found?.steps ?? 0) + 1);
});
