/** The clock moves only when a read works, so the machine's speed does not matter. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Slices } from "../store/index.ts";
import { carryOutRead, PLACES } from "./long-reads.ts";
import { inOwnTurns } from "./result-parts.ts";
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

const PATIENT = { isOver: false, onClosed: () => undefined };

function* work(ms: number): Slices<void> {
  for (let done = 0; done < ms; done++) {
    if (done > 0) yield;
    now += 1;
  }
}

/** Resolves with the time at which a read of so many milliseconds has ended. */
async function read(ms: number): Promise<number> {
  await carryOutRead({ client: PATIENT }, ({ run }) => run(work(ms)));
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
  // A long read may have to repeat its first slice.
  expect(now).toBeLessThanOrEqual(count * (ms + Math.min(ms - 1, TURN_MS / 2)));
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

test("a read that is known to be long repeats nothing", async () => {
  await many(50, () => carryOutRead({ client: PATIENT, length: "long" }, ({ run }) => run(work(30))));
  expect(now).toBe(50 * 30);
});

test("only a few long reads keep a store at a time, and they end in order", async () => {
  let [running, most] = [0, 0];
  const ends = await many(50, async () => {
    await carryOutRead({ client: PATIENT }, async ({ run }) => {
      most = Math.max(most, (running += 1));
      await run(work(30)).finally(() => (running -= 1));
    });
    return now;
  });
  // One more is in its first slice.
  expect(most).toBe(PLACES + 1);
  expect(ends).toEqual(ends.toSorted((a, b) => a - b));
});

test.each([
  ["before its first slice", 0, 0],
  ["between its slices", 0, 50],
  ["while it waits for a place", PLACES, 150],
])("a read ends if its client goes %s", async (_, before, goneAt) => {
  // With more rounds than places, a place that is not given back would show.
  for (let round = 0; round <= PLACES; round++) {
    const start = now;
    const others = many(before, () => read(100));
    const client = {
      ...PATIENT,
      get isOver() {
        return now - start >= goneAt;
      },
    };
    await expect(carryOutRead({ client }, ({ run }) => run(work(1_000)))).rejects.toThrow("context canceled");
    await others;
    expect(now - start).toBeLessThanOrEqual(Math.max(goneAt, before * 100) + TURN_MS / 2);
  }
});

test("a read that waits for a place ends as soon as its call is closed, and takes none", async () => {
  for (let round = 0; round <= PLACES; round++) {
    const others = many(PLACES, () => read(100));
    const start = now;
    while (now - start < 100) await new Promise(setImmediate);
    let close = (): void => undefined;
    const client = { isOver: false, onClosed: (listener: () => void) => void (close = listener) };
    const waiting = carryOutRead({ client, length: "long" }, ({ run }) => run(work(10)));
    const closedAt = now;
    close();
    await expect(waiting).rejects.toThrow("context canceled");
    expect(now - closedAt).toBeLessThanOrEqual(TURN_MS);
    await others;
  }
});

test("a read that seemed short gets a slice before it has to wait for a place", async () => {
  const others = many(PLACES, () => read(200));
  while (now < 100) await new Promise(setImmediate);
  await new Promise(setImmediate);
  const start = now;
  await carryOutRead({ client: PATIENT, length: "short" }, ({ run }) => run(work(3)));
  expect(now - start).toBeLessThanOrEqual(2 * TURN_MS);
  await others;
});

test("answers that are being sent keep others of their kind waiting, but no other read", async () => {
  const sent = () =>
    carryOutRead({ client: PATIENT }, async ({ run, demandSendingPlace, keepSendingPlace }) => {
      await run(work(10));
      demandSendingPlace();
      return keepSendingPlace();
    });
  const leaves = await many(PLACES, sent);
  const later: (() => void)[] = [];
  const all = many(2 * PLACES, async () => later.push(await sent()));
  await read(1_000);
  await carryOutRead({ client: PATIENT, length: "short" }, ({ demandSendingPlace }) =>
    Promise.resolve(demandSendingPlace()),
  );
  expect(later).toHaveLength(0);
  leaves[0]?.();
  leaves[0]?.();
  await read(1_000);
  expect(later).toHaveLength(1);
  for (const leave of leaves) leave();
  while (later.length < 2 * PLACES) {
    for (const leave of later) leave();
    await new Promise(setImmediate);
  }
  await all;
  for (const leave of later) leave();
});

test("the result of a write does not wait behind reads", async () => {
  const reads = many(100, () => read(100));
  await inOwnTurns(work(5 * TURN_MS));
  expect(now).toBeLessThanOrEqual(12 * TURN_MS);
  await reads;
});
