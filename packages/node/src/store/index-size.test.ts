import { expect, test } from "vitest";
import { Sweeper } from "./compact.ts";
import { indexSizeOf } from "./index-size.ts";
import { storeMachine } from "./machine.ts";
import { del, put } from "./testing/requests.ts";
import { after, run } from "./testing/run.ts";

const LONG = 20_000;
const longKey = (n: number): string => `long/${n}`.padEnd(LONG, "k");
const puts = (count: number, make: (n: number) => ReturnType<typeof put>) =>
  Array.from({ length: count }, (_, n) => make(n));
const inLongKeys = (state: Parameters<typeof indexSizeOf>[0]): number =>
  Math.round(indexSizeOf(state) / LONG / 10) * 10;

test("short keys take nearly nothing, whatever their values are", () => {
  expect(indexSizeOf(storeMachine.initial)).toBe(0);
  expect(indexSizeOf(after(...puts(3_000, (n) => put(`short/${n}`, "v"))))).toBeLessThan(3_000);
  expect(indexSizeOf(after(...puts(300, (n) => put(`short/${n}`, "v".repeat(LONG)))))).toBeLessThan(3_000);
});

test("long keys count whole, also among other keys, and while they are being deleted", () => {
  const state = after(
    ...puts(1_200, (n) => put(longKey(n), "")),
    ...puts(1_200, (n) => put(`s/${n}`, "v".repeat(LONG))),
  );
  expect(inLongKeys(state)).toBe(1_200);
  const { state: deleting } = run(state, del("long/", "long0"));
  expect(deleting.deletions).toHaveLength(1);
  expect(inLongKeys(deleting)).toBe(1_200);
});

test("each version of a long key counts, and so does its place in a lease", () => {
  expect(inLongKeys(after(...puts(100, () => put(longKey(0), ""))))).toBe(100);
  const leased = puts(100, (n) => put(longKey(n), "", { lease: "1" }));
  expect(inLongKeys(after({ type: "leaseGrant", id: "1", ttl: 60 }, ...leased))).toBe(200);
});

test("a compaction removes versions of long keys before it has collected many", () => {
  const state = after(...puts(600, () => put(longKey(0), "")), { type: "compact", revision: 601 });
  expect(new Sweeper().step(state)?.history.count).toBeLessThan(state.history.count);
});
