import { expect, test } from "vitest";
import { keyCountOf, storeMachine } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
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
