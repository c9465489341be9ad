/** The clock moves only when a read works, so the machine's speed does not matter. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Slices } from "../store/index.ts";
import { beginRead, inOwnTurns, inTurns } from "./in-turns.ts";
import { hasTime, TURN_MS } from "./time-slices.ts";

let now = 0;
let longestTurn = 0;
let nextTurn: NodeJS.Immediate;

beforeEach(() => {
  [now, longestTurn] = [0, 0];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  const onTurn = (start: number): void => {
    longestTurn = Math.max(longestTurn, now - start);
    nextTurn = setImmediate(onTurn, now);
  };
  onTurn(now);
});
afterEach(async () => {
  // The last slice has to end before the clock is set back.
  await new Promise(setImmediate);
  clearImmediate(nextTurn);
  vi.restoreAllMocks();
});

function* work(ms: number): Slices<void> {
  for (let done = 0; done < ms; done++) {
    if (done > 0) yield;
    now += 1;
  }
}

/** Resolves with the time at which a read of so many milliseconds has ended. */
async function read(ms: number): Promise<number> {
  await beginRead({ isOver: false });
  await inTurns(work(ms));
  return now;
}

const many = <T>(count: number, make: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, make));

async function measuredTurn(): Promise<number> {
  await new Promise(setImmediate);
  await new Promise(setImmediate);
  return longestTurn;
}

test.each([
  [1, 500],
  [100, 50],
  [1_000, 1],
])("%i reads of %i ms leave the turns short", async (count, ms) => {
  await many(count, () => read(ms));
  expect(now).toBe(count * ms);
  expect(await measuredTurn()).toBeGreaterThanOrEqual(TURN_MS);
  expect(longestTurn).toBeLessThanOrEqual(TURN_MS * 1.5);
});

test("what follows a read counts too, such as encoding its answer", async () => {
  await many(100, async () => {
    await read(0);
    for (let step = 0; step < 20; step++) await Promise.resolve();
    now += 1;
  });
  expect(await measuredTurn()).toBe(TURN_MS);
});

test("work outside of a slice has no time, also just after one", async () => {
  await read(0);
  expect(hasTime()).toBe(true);
  await new Promise(setImmediate);
  expect(hasTime()).toBe(false);
});

test("short reads end in the order in which they came", async () => {
  expect(await many(5, () => read(2))).toEqual([2, 4, 6, 8, 10]);
});

test("a short read does not wait for long ones that have begun", async () => {
  const long = many(50, () => read(100));
  while (now < 1_000) await new Promise(setImmediate);
  const start = now;
  expect((await read(1)) - start).toBeLessThanOrEqual(TURN_MS);
  await long;
});

test.each([1, 3, 20])(
  "a long read gets half of the time beside new ones that take %i ms without a pause",
  async (ms) => {
    const long = read(200);
    const others = many(1_000, async () => {
      await read(0);
      now += ms;
    });
    expect(await long).toBeGreaterThan(350);
    expect(await long).toBeLessThan(450);
    await others;
  },
);

test("a read whose client has gone while it waited does not begin", async () => {
  const client = { isOver: false };
  const begun = beginRead(client);
  client.isOver = true;
  await expect(begun).rejects.toThrow("context canceled");
});

test("the result of a write does not wait behind reads", async () => {
  const reads = many(100, () => read(100));
  await inOwnTurns(work(5 * TURN_MS));
  expect(now).toBeLessThanOrEqual(12 * TURN_MS);
  await reads;
});
