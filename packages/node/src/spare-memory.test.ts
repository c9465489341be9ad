import { expect, test } from "vitest";
import { memoryShares } from "./memory.ts";
import { LogLimits } from "./server/log-limits.ts";
import { SpareMemory } from "./spare-memory.ts";

test.each([
  { crowd: 0, state: 0, left: 800 },
  { crowd: 150, state: 100, left: 800 },
  { crowd: 500, state: 0, left: 600 },
  { crowd: 0, state: 500, left: 600 },
  { crowd: 500, state: 500, left: 200 },
  { crowd: 1_000, state: 500, left: 100 },
])("a crowd of $crowd and a state of $state leave $left of 800", ({ crowd, state, left }) => {
  const spare = new SpareMemory(1_000);
  spare.note("crowd", crowd);
  spare.note("state", state);
  expect(spare.of(800)).toBe(left);
});

test("the limits are lowest while the heap is nearly full, whatever has filled it", () => {
  expect(new SpareMemory(1_000, () => true).of(800)).toBe(100);
});

test("the limits of the log and of unsaved pages fall with a crowd, and rise when it has left", () => {
  const spare = new SpareMemory(1_000);
  const limits = new LogLimits(10, spare);
  const { logBytes, changedBytes } = memoryShares();
  spare.note("crowd", 750);
  expect([limits.bytes, limits.changedBytes]).toEqual([logBytes / 2, changedBytes / 2]);
  spare.note("crowd", 0);
  expect([limits.bytes, limits.changedBytes]).toEqual([logBytes, changedBytes]);
});
