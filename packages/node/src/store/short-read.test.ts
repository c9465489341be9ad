import { expect, test } from "vitest";
import { isShortRead } from "./short-read.ts";
import { get, ifVersion, put, txn } from "./testing/requests.ts";
import { after } from "./testing/run.ts";

const keys = (prefix: string, count: number, bytes: number) =>
  Array.from({ length: count }, (_, at) => put(`${prefix}/${1_000 + at}`, "v".repeat(bytes)));
const state = after(...keys("few", 20, 100), ...keys("many", 2_000, 100), ...keys("wide", 3, 200_000));
const gets = (count: number) => Array.from({ length: count }, () => get("few/1000"));

test.each([
  ["a key", true, get("many/2000")],
  ["a missing key", true, get("many/none")],
  ["a large value", false, get("wide/1001")],
  ["a missing key beside a large value", false, get("wide/1001.")],
  ["the count of a large value", false, get("wide/1001", "", { countOnly: true })],
  ["an older revision", false, get("many/2000", "", { revision: 5 })],
  ["a few keys", true, get("few/", "few0")],
  ["a few keys, sorted", true, get("few/", "few0", { sortTarget: "mod", sortOrder: "descend" })],
  ["a few large values", false, get("wide/", "wide0")],
  ["a range whose only value is large", false, get("wide/1002", "wide0")],
  ["many keys", false, get("many/", "many0")],
  ["their number", true, get("many/", "many/2900", { countOnly: true })],
  ["the first few of them", true, get("many/", "many/2900", { limit: 10 })],
  ["the last few of them", true, get("many/", "many/2900", { limit: 10, sortOrder: "descend" })],
  ["the last few, which are large", false, get("many/", "wide0", { limit: 2, sortOrder: "descend" })],
  ["the first hundred of them", false, get("many/", "many0", { limit: 100 })],
  ["the oldest of them", false, get("many/", "many0", { limit: 1, sortTarget: "create", sortOrder: "ascend" })],
  ["one that a filter lets through", false, get("many/", "many0", { limit: 1, minModRevision: 2_000 })],
  ["a small transaction", true, txn(gets(10), gets(10), [ifVersion("few/1000", 1)])],
  ["one with many parts", false, txn([txn(gets(20))], gets(20))],
  ["one with a wide condition", false, txn([], [], [ifVersion("many/", 1, "many0")])],
])("%s is short: %s", (_, isShort, op) => {
  expect(isShortRead(state, op)).toBe(isShort);
});
