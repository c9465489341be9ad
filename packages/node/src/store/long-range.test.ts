/** Ranges read in parts are those that are read at once, and take little memory. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sweptOf } from "./compact.ts";
import { keysInParts, range, rangeInSlices, storeMachine, surveyOf } from "./index.ts";
import type { StoreState } from "./index.ts";
import { byKey } from "./orders.ts";
import { SLICE_KEYS, whole } from "./slices.ts";
import { rangeOps } from "./testing/arbitraries.ts";
import { NaiveStore } from "./testing/naive.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import { after, run } from "./testing/run.ts";
import type { KeyValue, RangeOp, RangeResult, StoreCommand } from "./types.ts";

const KEYS = 3 * SLICE_KEYS;

function keyOf(number: number): string {
  return `k/${String(number % KEYS).padStart(5, "0")}`;
}

/** Values have few different beginnings, so that not even the first bytes tell their order. */
function valueOf(number: number): string {
  return `${"v".repeat((number % 3) * 40)}${(number * 7_919) % 100}`;
}

/** Many puts at one revision, here and there. */
function putsOf(from: number, count: number, step: number): StoreCommand {
  const numbers = new Set(Array.from({ length: count }, (_, at) => (from + at * step) % KEYS));
  return txn(Array.from(numbers, (number) => put(keyOf(number), valueOf(number + from))));
}

const place = fc.nat(KEYS);
const changes: fc.Arbitrary<StoreCommand> = fc.oneof(
  fc.tuple(place, fc.nat(KEYS), fc.constantFrom(1, 7, 101)).map(([from, count, step]) => putsOf(from, count, step)),
  fc.tuple(place, place).map(([from, count]) => del(keyOf(from), keyOf(from + count))),
  place.map((number) => put(keyOf(number), "alone")),
);
/** One key has more versions than the others. */
const some = fc.array(fc.oneof(changes, fc.constant(put(keyOf(5), "often"))), { minLength: 10, maxLength: 25 });
const ops: fc.Arbitrary<RangeOp> = fc
  .record({
    op: rangeOps,
    from: place,
    rangeEnd: fc.oneof(fc.constant("\0"), place.map(keyOf)),
    limit: fc.oneof(fc.constantFrom(0, 1), fc.nat(KEYS)),
  })
  .map(({ op, from, ...more }) => ({ ...op, ...more, key: keyOf(from) }));

/** The answer, from stores that take turns. */
function read(stores: readonly StoreState[], op: RangeOp, bytesMax: number): RangeResult {
  let turn = 0;
  const storeOf = (): StoreState => stores[turn++ % stores.length] ?? storeMachine.initial;
  const { size, more, count } = whole(surveyOf(storeOf, op, bytesMax, () => 1));
  const kvs = [...keysInParts(storeOf, op, bytesMax)].flat();
  expect(size).toBe(kvs.length);
  return { type: "range", kvs, more, count };
}

test("the keys are the same, whatever changes in between", async () => {
  const property = fc.property(some, some, fc.array(ops, { minLength: 8, maxLength: 8 }), (before, later, all) => {
    const naive = new NaiveStore();
    const first = [putsOf(0, KEYS, 1), ...before];
    for (const command of first) naive.apply(command);
    const store = after(...first);
    for (const given of all) {
      const revision = 1 + (given.revision % store.revision);
      const op = { ...given, revision };
      const newer = run(store, ...later, { type: "compact", revision }).state;
      const found = read([store, newer, sweptOf(newer)], op, 20_000);
      expect(JSON.stringify(found), JSON.stringify(op)).toBe(JSON.stringify(naive.range(op)));
      const answer = range(store, op);
      expect(JSON.stringify(answer.ok && answer.value), JSON.stringify(op)).toBe(JSON.stringify(found));
    }
  });
  await fc.assert(property, { numRuns: 12 });
});

/** Values in no order. */
const STORE = after(
  txn(Array.from({ length: 10_000 }, (_, at) => put(`k/${10_000 + at}`, String((at * 7_919) % 10_007).padEnd(200)))),
);
const BYTES = STORE.current.bytes;
const SORTED: readonly (readonly [string, Partial<RangeOp>, number])[] = [
  ["by key, descending", { sortOrder: "descend" }, 2],
  ["by version", { sortTarget: "version", sortOrder: "ascend" }, 2],
  ["by value", { sortTarget: "value", sortOrder: "descend" }, 11],
];

test.each(SORTED)("sorted %s, they take little memory and time", (_, more, readsMax) => {
  const bytesMax = BYTES / 10;
  let reads = 0;
  let [held, heldMost] = [0, 0];
  const storeOf = (): StoreState => {
    reads += 1;
    // Whatever comes without another look into the store has been in memory.
    held = 0;
    return STORE;
  };
  for (const kvs of keysInParts(storeOf, get("k/", "l", { revision: STORE.revision, ...more }), bytesMax)) {
    for (const kv of kvs) held += byKey.bytesOf(kv);
    heldMost = Math.max(heldMost, held);
  }
  expect(heldMost).toBeLessThan(bytesMax + 1_000);
  expect(heldMost).toBeGreaterThan(bytesMax / 2);
  const parts = 10_000 / SLICE_KEYS;
  expect(reads).toBeLessThanOrEqual(readsMax * parts + 10);
});

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test.each([{}, { sortOrder: "descend" }] as const)(
  "a client that waits keeps no store in memory (%o)",
  async (order) => {
    const write = (value: string): StoreCommand => txn(Array.from({ length: KEYS }, (_, at) => put(keyOf(at), value)));
    let store = after(write("old"));
    const old = new WeakRef(store.current);
    const parts = keysInParts(() => store, get("k/", "l", { revision: store.revision, ...order }), 100_000);
    const found: (readonly KeyValue[])[] = [];
    while (found.flat().length === 0) found.push(parts.next().value ?? []);
    store = run(store, write("new")).state;
    // What a reference has returned stays until the end of the turn.
    await new Promise((resolve) => setImmediate(resolve));
    collectGarbage();
    expect(old.deref()).toBe(undefined);
    found.push(...parts);
    expect(found.flat().filter(({ value }) => value === "old")).toHaveLength(KEYS);
  },
);

test("an answer with few keys of many takes memory for these alone", () => {
  const few: readonly Partial<RangeOp>[] = [
    { sortTarget: "value", sortOrder: "ascend", limit: 10 },
    { sortTarget: "mod", sortOrder: "descend", limit: 10 },
    { sortTarget: "key", sortOrder: "descend", limit: 10 },
    { minModRevision: 100 },
    { countOnly: true },
  ];
  const newer = run(STORE, put("k/1", "v")).state;
  for (const more of few) {
    const slices = rangeInSlices(newer, get("k/", "l", { revision: 2, ...more }));
    let kept = 0;
    for (let slice = slices.next(); slice.done !== true; slice = slices.next()) kept += slice.value ?? 0;
    expect(kept).toBeLessThan(5_000);
  }
});
