/** A command that reads more than it was judged to read makes its changes, and its answer is dropped. */

import { expect, test } from "vitest";
import { range } from "./index.ts";
import { KEPT_BYTES_MAX } from "./kept-reads.ts";
import { workOut } from "./long-commands.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import { after, errorOf, run } from "./testing/run.ts";
import type { StoreOp } from "./types.ts";

const value = "v".repeat(KEPT_BYTES_MAX / 32);
/** Three times the limit, with an empty value before each large one. These are all one string. */
const keys = Array.from({ length: 100 }, (_, at) => `k${100 + at}`);
const state = after(...keys.flatMap((key) => [put(key, ""), put(`${key}/large`, value)]));
const write = put("a", "1");
const times = (count: number, op: StoreOp): readonly StoreOp[] => Array.from({ length: count }, () => op);

test.each([
  ["one range", txn([get("k", "l"), write]), write],
  ["a sorted range", txn([get("k", "l", { sortTarget: "mod", sortOrder: "descend" }), write]), write],
  ["the same range many times", txn([...times(100, get("k100", "k105")), write]), write],
  ["the same key in nested transactions", txn([write, ...times(100, txn([get("k100/large")]))]), write],
  ["the previous values of a deletion", del("k", "l", true), del("k", "l")],
  ["those of a later deletion", txn([get("k", "l"), del("k", "l", true)]), del("k", "l")],
])("a command that reads too much makes its changes without an answer: %s", (_, command, changes) => {
  const read = [...workOut(state, command)].reduce((sum: number, kept) => sum + (kept ?? 0), 0);
  expect(read).toBeLessThan(KEPT_BYTES_MAX + 2 * value.length);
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

test("a transaction without changes keeps its answer", () => {
  expect(errorOf(state, txn([get("k", "l")]))).toBeNull();
});

test("a command that fails after it has read too much has its own error, and changes nothing", () => {
  const failing = run(state, txn([get("k", "l"), del("k", "\0"), put("k100", "", { ignoreValue: true })]));
  expect(failing.results).toMatchObject([{ error: "keyNotFound" }]);
  expect(failing.state).toBe(state);
});
