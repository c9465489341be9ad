import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { Page } from "../pages/page.ts";
import { byVersion } from "./orders.ts";
import { range } from "./range.ts";
import { reachOf } from "./reach.ts";
import { SLICE_KEYS } from "./slices.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import { after, errorOf, run } from "./testing/run.ts";
import { LEAF_BYTES_MAX } from "./tree/node.ts";
import { removeAll } from "./tree/remove-all.ts";
import { keyAt } from "./versions.ts";

const LARGE = "v".repeat(1_000_000);

test("a large value at the end of a range counts, and one beside the range does not", () => {
  const state = after(put("a", "1"), put("c", LARGE), put("x", "1"));
  const ops = [get("c", "d"), get("a", "d", { limit: 5 }), del("c", "d", true), get("a", "c"), get("d", "e")];
  expect(ops.map((op) => reachOf(state, op) > LARGE.length)).toEqual([true, true, true, false, false]);
});

test("no range has much more than its estimate, at any revision", async () => {
  const key = fc.constantFrom("a", "b", "c", "d", "e");
  const writes = fc.array(fc.tuple(key, fc.constantFrom("", "v".repeat(10_000), LARGE)), { minLength: 8 });
  const property = fc.property(writes, key, key, fc.nat(9), fc.nat(2), (some, first, end, revision, limit) => {
    const state = after(...some.map(([of, value]) => put(of, value)));
    const op = get(first, `${end}0`, { revision, limit });
    const answer = range(state, op);
    const { kvs } = answer.ok ? answer.value : expect.unreachable();
    const bytes = kvs.reduce((sum, { value }) => sum + value.length, 0);
    expect(bytes).toBeLessThanOrEqual(reachOf(state, op) + 2 * LEAF_BYTES_MAX);
  });
  await fc.assert(property, { numRuns: 500 });
});

test.each([
  ["an order", txn([get("a", "z", { limit: 2, sortTarget: "mod" })])],
  ["a deletion", txn([del("a", "c"), get("a", "z", { limit: 1 })])],
  ["nested deletions", txn([del("a"), txn([del("b")]), txn([get("a", "z", { limit: 1 })])])],
])("a large value counts if %s can bring it within a limit", (_what, op) => {
  const state = after(put("c", LARGE), put("a", "1"), put("b", "1"));
  expect(JSON.stringify(run(state, op).results).length).toBeGreaterThan(LARGE.length);
  expect(reachOf(state, op)).toBeGreaterThan(LARGE.length);
});

test("a limit still bounds the estimate, but not below the first keys", () => {
  const small = ["a", "b", "c", "d"].map((key) => put(key, "1"));
  const state = after(...small, put("v", LARGE), put("w", LARGE), put("x", LARGE.repeat(3)));
  const ops = [
    get("a", "z", { limit: 4 }),
    txn([del("a"), get("a", "z", { limit: 3 })]),
    txn([del("a", "e"), get("d", "z", { limit: 1 })]),
    get("x", "z", { limit: 1 }),
  ];
  expect(ops.map((op) => Math.floor(reachOf(state, op) / LARGE.length))).toEqual([0, 0, 1, 3]);
});

test("no large value is read to judge a transaction, since that has no pauses", () => {
  const state = after(...["a", "c", "e", "g"].map((key) => put(key, LARGE)));
  const reads = vi.spyOn(Page.prototype, "parts", "get");
  onTestFinished(() => reads.mockRestore());
  const ops = [del("a"), del("b"), put("c", "1"), put("d", "1"), get("e"), get("f"), del("g", "h")];
  expect(ops.map((op) => Math.floor(reachOf(state, txn([op])) / LARGE.length))).toEqual([1, 0, 1, 0, 1, 0, 1]);
  expect(reads).not.toHaveBeenCalled();
});

test("a small old version counts as small, though its key is large now", () => {
  const state = after(put("a", "1"), put("a", LARGE));
  expect([2, 3].map((revision) => reachOf(state, get("a", "", { revision })) > LARGE.length)).toEqual([false, true]);
});

test("no large value is read to judge reads at old revisions, to miss a key beside it, or to compact it away", () => {
  const state = after(...["a", "c", "e"].map((key) => put(key, LARGE)), put("a", "1"), put("c", "1"), put("c", "2"));
  const reads = vi.spyOn(Page.prototype, "parts", "get");
  onTestFinished(() => reads.mockRestore());
  const megabytesAt = (key: string, revision: number) =>
    Math.floor(reachOf(state, get(key, "", { revision })) / LARGE.length);
  expect(["a", "b", "c", "e", "f"].map((key) => megabytesAt(key, 4))).toEqual([1, 0, 1, 1, 0]);
  expect(megabytesAt("c", 6)).toBe(0);
  expect([get("f"), get("b", "", { revision: 4 })].map((op) => range(state, op))).toMatchObject([
    { ok: true },
    { ok: true },
  ]);
  expect(removeAll(byVersion, state.history, [{ key: "a", modRevision: 2 }]).count).toBe(2);
  expect(reads.mock.contexts.filter((page) => page instanceof Page && page.bytes > LARGE.length)).toEqual([]);
});

test("no version of a single key is larger than its estimate, also while a deletion is unfinished", async () => {
  const key = fc.constantFrom("a", "b", "c");
  const value = fc.constantFrom("v".repeat(1_000), "v".repeat(LEAF_BYTES_MAX), LARGE);
  const many = txn(Array.from({ length: SLICE_KEYS + 1 }, (_, at) => put(`d${at}`, "v")));
  const write = fc.oneof(
    { weight: 4, arbitrary: fc.tuple(key, value).map(([of, its]) => put(of, its)) },
    { weight: 1, arbitrary: key.map((of) => del(of)) },
  );
  const property = fc.property(fc.array(write, { minLength: 4 }), fc.boolean(), (writes, deletesAll) => {
    const state = after(...writes, ...(deletesAll ? [many, del("a", "z")] : []));
    for (let revision = 1; revision <= state.revision; revision++) {
      for (const of of ["a", "b", "c"]) {
        const bytes = keyAt(state, of, revision)?.value.length ?? 0;
        expect(reachOf(state, get(of, "", { revision }))).toBeGreaterThanOrEqual(bytes);
      }
    }
  });
  await fc.assert(property, { numRuns: 60 });
});

test("a transaction finds a missing key without reading the large values of its other puts", () => {
  const state = after(put("a", LARGE), put("c", LARGE));
  const reads = vi.spyOn(Page.prototype, "parts", "get");
  onTestFinished(() => reads.mockRestore());
  expect(errorOf(state, txn(["a", "c", "e"].map((key) => put(key, "", { ignoreValue: true }))))).toBe("keyNotFound");
  expect(reads).not.toHaveBeenCalled();
});
