/** A command that reads more than it was judged to read makes its changes, and its answer is dropped. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { range } from "./index.ts";
import { KEPT_BYTES_MAX, KEPT_BYTES_MIN, KeptReads } from "./kept-reads.ts";
import { deleteAll, draftOf, keyOf, putKey } from "./keys.ts";
import { workOut } from "./long-commands.ts";
import { byKey } from "./orders.ts";
import { rangeIn } from "./range.ts";
import { Pace, whole } from "./slices.ts";
import { rangeOps } from "./testing/arbitraries.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import { after, errorOf, run } from "./testing/run.ts";
import type { StoreOp } from "./types.ts";

const value = "v".repeat(KEPT_BYTES_MAX / 32);
/** Three times the limit, with an empty value before each large one. These are all one string. */
const keys = Array.from({ length: 100 }, (_, at) => `k${100 + at}`);
const state = after(...keys.flatMap((key) => [put(key, ""), put(`${key}/large`, value)]));
const large = keys.map((key) => `${key}/large`);
const write = put("a", "1");
const times = (count: number, op: StoreOp): readonly StoreOp[] => Array.from({ length: count }, () => op);

test.each([
  ["one range", txn([get("k", "l"), write]), write],
  ["a sorted range", txn([get("k", "l", { sortTarget: "mod", sortOrder: "descend" }), write]), write],
  ["the same range many times", txn([...times(100, get("k100", "k105")), write]), write],
  ["the same key in nested transactions", txn([write, ...times(100, txn([get("k100/large")]))]), write],
  ["the previous values of a deletion", del("k", "l", true), del("k", "l")],
  ["those of a later deletion", txn([get("k", "l"), del("k", "l", true)]), del("k", "l")],
  ["those of many small deletions", txn(large.map((key) => del(key, "", true))), txn(large.map((key) => del(key)))],
  [
    "those of puts",
    txn(large.map((key) => txn([put(key, "", { prevKv: true })]))),
    txn(large.map((key) => put(key, ""))),
  ],
  [
    "a sorted range with a limit",
    txn([get("k", "l", { limit: 190, sortTarget: "mod", sortOrder: "descend" }), write]),
    write,
  ],
])("a command that reads too much makes its changes without an answer: %s", (_, command, changes) => {
  const read = [...workOut(state, command)].reduce((sum: number, kept) => sum + (kept ?? 0), 0);
  expect(read).toBeLessThan(KEPT_BYTES_MAX + 3 * value.length);
  const [dropped, expected] = [run(state, command), run(state, changes).state];
  expect(dropped.results.map((result) => (result.ok ? null : result.error))).toEqual(["answerTooLong"]);
  expect(dropped.results[0]?.revision).toBe(expected.revision);
  const all = get("a", "\0", { keysOnly: true });
  expect(range(dropped.state, all)).toEqual(range(expected, all));
});

// A session keeps a short answer, so all members must have it, whatever their limit.
test.each([
  ["keys sorted by their values", [get("k", "l", { keysOnly: true, sortTarget: "value", sortOrder: "ascend" })]],
  ["the smallest values", [get("k", "l", { limit: 90, sortTarget: "value", sortOrder: "ascend" })]],
  ["the key before a large one, many times", times(100, get("k", "l", { limit: 1 }))],
  ["no key that passes the filter", [get("k", "l", { minModRevision: 1_000 })]],
])("a short answer is never dropped, however much is read for it: %s", (_, reads) => {
  expect(errorOf(state, txn([...reads, write]))).toBeNull();
});

test("nor is it dropped for a key beyond its limit that is larger than all that may be kept", () => {
  const kept = new KeptReads(KEPT_BYTES_MIN);
  expect(value.length).toBeGreaterThan(KEPT_BYTES_MIN);
  const result = whole(kept.range(draftOf(state), get("k", "l", { limit: 1 }), new Pace()));
  expect(result).toMatchObject({ kvs: [{ key: "k100" }], more: true });
});

test("values that are only needed for the order are not all in memory at once", () => {
  const command = txn([get("k", "l", { keysOnly: true, sortTarget: "value", sortOrder: "descend" }), write]);
  const read = [...workOut(state, command)].reduce((sum: number, kept) => sum + (kept ?? 0), 0);
  expect(read).toBeLessThan(KEPT_BYTES_MAX + 2 * value.length);
  const kvs = [...large, ...keys].map((key) => ({ key, value: "" }));
  expect(run(state, command).results).toMatchObject([{ value: { responses: [{ kvs, count: 200 }, {}] } }]);
});

test.each([
  ["is short", { keysOnly: true }],
  ["is dropped", { limit: 199 }],
])("a member that keeps little reads a sorted range only once, if its answer %s", (_, more) => {
  const store = after(...Array.from({ length: 200 }, (_, at) => put(`k${at}`, `${(at * 77) % 200}`.padEnd(20_000))));
  const command = txn([get("k", "l", { sortTarget: "value", sortOrder: "ascend", ...more }), write]);
  const slicesWith = (keptBytesMax: number): number => [...workOut(store, command, { keptBytesMax })].length;
  expect(slicesWith(200_000)).toBeLessThanOrEqual(slicesWith(KEPT_BYTES_MAX));
});

test("a read after the command's own changes has the same result with any limit, unless that result is beyond it", async () => {
  const names = "abcdefghijkl".split("");
  const valueOf = (at: number): string => `${at % 5}`.repeat(at % 3 === 0 ? 1 : 300_000);
  const store = after(...[...names, ...names.slice(3, 8)].map((key, at) => put(key, valueOf(at))));
  const added = putKey(draftOf(store), keyOf(store, "c"), { key: "c", value: valueOf(7), lease: "0" });
  const changed = whole(
    deleteAll(
      added,
      ["e", "f"].flatMap((key) => keyOf(store, key) ?? []),
    ),
  );
  const ops = fc.record({
    key: fc.constantFrom("a", "c"),
    rangeEnd: fc.constantFrom("", "j", "\0"),
    limit: fc.nat(12),
    revision: fc.oneof(fc.constantFrom(0, store.revision), fc.nat(store.revision)),
  });
  const drafts = fc.constantFrom(draftOf(store), changed);
  const property = fc.property(rangeOps, ops, drafts, fc.integer({ min: 1, max: 9 }), (some, more, draft, size) => {
    const [op, bytesMax] = [{ ...some, ...more }, size * 200_000];
    fc.pre(op.sortTarget !== "key" || op.sortOrder === "descend");
    const expected = whole(rangeIn(draft.state, op, new Pace()));
    const fits = expected.kvs.reduce((sum, kv) => sum + byKey.bytesOf(kv), 0) <= bytesMax;
    expect(whole(new KeptReads(bytesMax, bytesMax / 4).range(draft, op, new Pace()))).toEqual(fits ? expected : null);
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test("a transaction without changes keeps its answer", () => {
  expect(errorOf(state, txn([get("k", "l")]))).toBeNull();
});

test("a command that fails after it has read too much has its own error, and changes nothing", () => {
  const failing = run(state, txn([get("k", "l"), del("k", "\0"), put("k100", "", { ignoreValue: true })]));
  expect(failing.results).toMatchObject([{ error: "keyNotFound" }]);
  expect(failing.state).toBe(state);
});
