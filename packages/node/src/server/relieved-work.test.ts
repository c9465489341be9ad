import { expect, test } from "vitest";
import { keyCountOf, storeMachine } from "../store/index.ts";
import { del, put, txn } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { relievedWork } from "./relieved-work.ts";

const VALUE_BYTES = 100_000;
const keys = Array.from({ length: 100 }, (_, at) => put(`key/${at}`, "v".repeat(VALUE_BYTES), { lease: "1" }));
const store = after({ type: "leaseGrant", id: "1", ttl: 60 }, ...keys);

test.each([
  { type: "leaseRevoke", id: "1" },
  { type: "leaseExpire", id: "1", term: 0, grant: 1 },
] as const)("$type moves a few large values at a time, and waits for the disk in between", (command) => {
  const write = Promise.resolve();
  const archived: number[] = [];
  const saver = { onSwept: (_: number, bytes: number) => void archived.push(bytes), relieve: () => write };
  const yielded = [...relievedWork(store, command, saver, { changedBytes: 0 })];
  expect(archived.length).toBeGreaterThan(30);
  expect(Math.min(...archived)).toBeGreaterThan(VALUE_BYTES);
  expect(Math.max(...archived)).toBeLessThan(4 * VALUE_BYTES);
  expect(yielded.filter((one) => one === write)).toHaveLength(archived.length);
  const { state } = storeMachine.apply(store, command, 1);
  expect([keyCountOf(state), state.revision]).toEqual([0, store.revision + 1]);
});

const MEGABYTE = 1_000_000;
const megabyte = "v".repeat(MEGABYTE);
const groups = "abcdefghi".split("");
const names = groups.flatMap((group) => Array.from({ length: 20 }, (_, at) => `${group}/${at}`));
const large = after(...names.map((key) => put(key, megabyte)));

// Writes just before such a transaction can make it much larger than it was judged to be.
test.each([
  ["puts", names.map((key) => put(key, "")), 180],
  ["nested puts that keep the values", names.map((key) => txn([put(key, "", { ignoreValue: true })])), 180],
  ["small deletions", names.map((key) => del(key)), 180],
  ["one large deletion too many", groups.map((group) => del(`${group}/`, `${group}0`)), 20],
])("a transaction moves a few large values at a time, and waits for the disk in between: %s", (_, ops, moved) => {
  const write = Promise.resolve();
  const archived: number[] = [];
  const saver = { onSwept: (_: number, bytes: number) => void archived.push(bytes), relieve: () => write };
  const yielded = [...relievedWork(large, txn(ops), saver, { changedBytes: 0 })];
  expect(archived.reduce((sum, bytes) => sum + bytes, 0)).toBeGreaterThan((moved - 6) * MEGABYTE);
  expect(Math.max(...archived)).toBeLessThan(6 * MEGABYTE);
  expect(yielded.filter((one) => one === write)).toHaveLength(archived.length);
});

test("a transaction that moves little does not wait for the disk", () => {
  const write = Promise.resolve();
  const saver = { onSwept: () => undefined, relieve: () => write };
  expect([...relievedWork(large, txn([put("a/0", ""), del("a/1")]), saver, { changedBytes: 0 })]).not.toContain(write);
});
