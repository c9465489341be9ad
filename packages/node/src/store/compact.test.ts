/** Hidden versions are removed in steps, between which commands are applied. */

import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { isSwept, Sweeper, sweptOf } from "./compact.ts";
import { eventsSince, hashKv, range, storeMachine } from "./index.ts";
import type { StoreState } from "./index.ts";
import { byVersion } from "./orders.ts";
import { SLICE_KEYS } from "./slices.ts";
import { commands } from "./testing/arbitraries.ts";
import { withEntries } from "./testing/entries.ts";
import { after, run } from "./testing/run.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import { entriesFrom } from "./tree/read.ts";

/** Everything that clients and other members can learn about a store. */
function visible(state: StoreState) {
  const { revision, compacted } = state;
  const revisions = Array.from({ length: revision - Math.max(0, compacted) + 1 }, (_, at) => revision - at);
  return {
    ranges: revisions.map((at) => range(state, get("", "\0", { revision: at }))),
    hashes: revisions.map((at) => hashKv(state, at)),
    events: [0, compacted, revision].map((from) => [...eventsSince(state, from)]),
  };
}

const copyOf = (state: StoreState) => storeMachine.fromChunks(storeMachine.toChunks(state));

test("no answer depends on how much is removed, or on when the store is replaced by its snapshot", async () => {
  const sequences = fc.array(fc.tuple(commands, fc.nat(3), fc.nat(4)), { maxLength: 40, size: "max" });
  const property = fc.property(sequences, (sequence) => {
    let sweeper = new Sweeper();
    let [state, swept]: [StoreState, StoreState] = [storeMachine.initial, storeMachine.initial];
    for (const [index, [command, steps, die]] of sequence.entries()) {
      const [some, all] = [state, swept].map((of) => storeMachine.apply(of, command, index));
      expect(some?.result).toEqual(all?.result);
      state = some?.state ?? state;
      swept = sweptOf(all?.state ?? swept);
      for (let at = 0; at < steps; at++) state = sweeper.step(state) ?? state;
      if (die === 4) [state, sweeper] = [copyOf(state), new Sweeper()];
      expect(visible(state)).toEqual(visible(swept));
    }
    expect(withEntries(state)).toEqual(withEntries(swept));
  });
  await fc.assert(property, { numRuns: 200 });
});

test.each([2, 3])("a key that the first change put and deleted goes from a snapshot compacted at %i", (revision) => {
  const state = after(txn([put("a", "1"), del("a", "\0")]), put("b", "1"), { type: "compact", revision });
  expect([state.history.count, sweptOf(copyOf(state)).history.count]).toEqual([1, 0]);
});

const KEYS = 10 * SLICE_KEYS;

test.each([
  // Without any past version, nothing would be gone through.
  ["new keys", after(put("0", "v"), ...Array.from({ length: KEYS }, (_, at) => put(`${at}`, "v")))],
  ["versions of a key", after(...Array.from({ length: KEYS }, () => put("one", "v")))],
])("many %s are gone through in many steps", (_what, before) => {
  const sweeper = new Sweeper();
  let { state } = run(before, { type: "compact", revision: KEYS });
  let steps = 0;
  for (let next = sweeper.step(state); next !== null; next = sweeper.step(state)) {
    state = next;
    steps += 1;
  }
  expect(isSwept(state)).toBe(true);
  expect(steps).toBeGreaterThanOrEqual(KEYS / SLICE_KEYS - 1);
});

test("no step sorts many versions", () => {
  // The second time, the keys come in an order that is far from theirs.
  const keys = [1, 7_919].flatMap((stride) => Array.from({ length: KEYS }, (_, at) => `${(at * stride) % KEYS}`));
  let { state } = run(after(...keys.map((key) => put(key, "v"))), { type: "compact", revision: keys.length + 1 });
  const sweeper = new Sweeper();
  const compare = vi.spyOn(byVersion, "compare");
  let most = 0;
  for (let next = sweeper.step(state); next !== null; next = sweeper.step(state)) {
    state = next;
    most = Math.max(most, compare.mock.calls.length);
    compare.mockClear();
  }
  compare.mockRestore();
  expect(state.history.count).toBe(0);
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThan(KEYS);
});

describe("a large compaction", () => {
  /** Each key is long, so that few versions are sorted together. */
  const putOf = (number: number) => put(`${10_000 + number}`.padEnd(1_000), "v");
  const written = (from: StoreState, count: number, keyOf: (at: number) => number) =>
    Array.from({ length: count }, (_, at) => putOf(keyOf(at))).reduce((state, one) => run(state, one).state, from);
  const pastsOf = ({ history }: StoreState) =>
    [...entriesFrom(byVersion, history, { key: "", modRevision: 0 })].map(
      ({ kv, until }) => [kv.modRevision, until] as const,
    );

  /** Sweeps with a put after each step, and expects that exactly the hidden versions are gone. Returns the number of steps. */
  function stepsAfter(before: StoreState, revision: number): number {
    const sweeper = new Sweeper();
    let [state, whole, steps] = [run(before, { type: "compact", revision }).state, before, 0];
    for (let next = sweeper.step(state); next !== null; next = sweeper.step(state)) {
      const command = putOf((steps++ * 37) % 100);
      [state, whole] = [run(next, command).state, run(whole, command).state];
    }
    expect(pastsOf(state)).toEqual(pastsOf(whole).filter(([, until]) => until > revision));
    return steps;
  }

  test.for([
    ["all over the store", (at: number) => at % 1_000],
    ["to one key", () => 0],
  ] as const)("of writes %s searches the history once", ([, keyOf]) => {
    // By their changes, they would take 360 steps.
    expect(stepsAfter(written(storeMachine.initial, 20_000, keyOf), 19_000)).toBeLessThan(150);
  });

  test("ends although each step is followed by a version that fills a step", () => {
    const sweeper = new Sweeper();
    const large = put("last", "v".repeat(300_000));
    let { state } = run(
      written(storeMachine.initial, 20_000, () => 0),
      { type: "compact", revision: 20_000 },
    );
    // Until the search has begun.
    for (let steps = 0; steps < 60; steps++) state = sweeper.step(state) ?? state;
    for (let steps = 0; steps < 200; steps++) ({ state } = run(sweeper.step(state) ?? state, large));
    expect(isSwept(state)).toBe(true);
  });

  test("goes on from a snapshot that was taken in the middle of it", () => {
    const sweeper = new Sweeper();
    const full = written(storeMachine.initial, 5_000, (at) => at % 100);
    let { state } = run(full, { type: "compact", revision: 4_000 });
    while (state.history.count > 3_000) state = sweeper.step(state) ?? expect.unreachable();
    const copy = copyOf(state);
    expect(copy.history.count).toBe(state.history.count);
    expect(pastsOf(sweptOf(copy))).toEqual(pastsOf(full).filter(([, until]) => until > 4_000));
  });

  test("removes what an earlier release has left of such a snapshot", () => {
    const misread = { ...written(storeMachine.initial, 1_000, () => 0), compacted: 800, swept: 800 };
    const upgraded = written(misread, 1_000, (at) => at + 1);
    expect(sweptOf(run(upgraded, { type: "compact", revision: 1_900 }).state).history.count).toBe(0);
  });

  test("is given up for a snapshot from another member, also if the next compaction follows at once", () => {
    const sweeper = new Sweeper();
    const full = written(storeMachine.initial, 1_000, () => 0);
    sweeper.step(run(full, { type: "compact", revision: 800 }).state);
    const received = sweptOf(run(full, { type: "compact", revision: 900 }).state);
    let { state } = run(received, { type: "compact", revision: 1_000 });
    while (state.swept === 900) state = sweeper.step(state) ?? expect.unreachable();
    expect(state.swept).toBe(1_000);
  });

  test("of neighbours does not read the rest of the history", () => {
    const neighbours = written(storeMachine.initial, 5_000, () => 0);
    const more = written(neighbours, 30_000, () => 1);
    expect(stepsAfter(more, 5_000)).toBeLessThan(120);
  });
});
