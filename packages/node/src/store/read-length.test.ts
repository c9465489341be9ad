import { expect, test } from "vitest";
import { lengthOfRead } from "./read-length.ts";
import { get, ifVersion, put, txn } from "./testing/requests.ts";
import { after } from "./testing/run.ts";

const keys = (prefix: string, count: number, bytes: number) =>
  Array.from({ length: count }, (_, at) => put(`${prefix}/${1_000 + at}`, "v".repeat(bytes)));
const state = after(
  ...keys("few", 20, 100),
  ...keys("many", 2_000, 100),
  ...keys("most", 5_000, 1),
  ...keys("wide", 3, 200_000),
);
const gets = (count: number) => Array.from({ length: count }, () => get("few/1000"));

test.each([
  ["a key", "short", get("many/2000")],
  ["a missing key", "short", get("many/none")],
  ["a large value", "unknown", get("wide/1001")],
  ["a missing key beside a large value", "unknown", get("wide/1001.")],
  ["the count of a large value", "unknown", get("wide/1001", "", { countOnly: true })],
  ["an older revision", "unknown", get("many/2000", "", { revision: 5 })],
  ["a few keys", "short", get("few/", "few0")],
  ["a few keys, sorted", "short", get("few/", "few0", { sortTarget: "mod", sortOrder: "descend" })],
  ["a few large values", "unknown", get("wide/", "wide0")],
  ["a range whose only value is large", "unknown", get("wide/1002", "wide0")],
  ["many keys", "unknown", get("many/", "many0")],
  ["their number", "short", get("many/", "many/2900", { countOnly: true })],
  ["the first few of them", "short", get("many/", "many/2900", { limit: 10 })],
  ["the last few of them", "short", get("many/", "many/2900", { limit: 10, sortOrder: "descend" })],
  ["the last few, which are large", "unknown", get("many/", "wide0", { limit: 2, sortOrder: "descend" })],
  ["the first hundred of them", "unknown", get("many/", "many0", { limit: 100 })],
  ["the oldest of them", "unknown", get("many/", "many0", { limit: 1, sortTarget: "create", sortOrder: "ascend" })],
  ["one that a filter lets through", "unknown", get("many/", "many0", { limit: 1, minModRevision: 2_000 })],
  ["thousands of keys", "long", get("many/", "most/5500")],
  ["the oldest of those", "long", get("many/", "most/5500", { limit: 1, sortTarget: "create", sortOrder: "ascend" })],
  ["a page of those", "unknown", get("many/", "most/5500", { limit: 500 })],
  ["a small transaction", "short", txn(gets(10), gets(10), [ifVersion("few/1000", 1)])],
  ["one with many parts", "unknown", txn([txn(gets(20))], gets(20))],
  ["one with a wide condition", "unknown", txn([], [], [ifVersion("many/", 1, "many0")])],
])("%s: %s", (_, length, op) => {
  expect(lengthOfRead(state, op)).toBe(length);
});
