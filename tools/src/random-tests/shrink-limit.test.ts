import { performance } from "node:perf_hooks";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { shrinkLimit } from "./shrink-limit.ts";

/** Each run takes one millisecond. Without a limit, a list takes fifty runs to shrink. */
function counted(holds: (list: number[]) => boolean) {
  const clock = { runs: 0 };
  const predicate = (list: number[]): boolean => ((clock.runs += 1), holds(list));
  const lists = fc.array(fc.integer(), { minLength: 50 });
  const properties = {
    synchronous: fc.property(lists, predicate),
    asynchronous: fc.property(lists, async (list) => predicate(list)),
  };
  return { clock, properties, plugins: [shrinkLimit(10, () => clock.runs)] };
}

const KINDS = ["synchronous", "asynchronous"] as const;

test.for(KINDS)("a failing %s property stops shrinking, and fails with its seed", async (kind) => {
  const { clock, properties, plugins } = counted(() => false);
  await expect(async () => fc.assert(properties[kind], { seed: 7, plugins })).rejects.toThrow(
    /seed: 7,[^]*Counterexample/,
  );
  expect(clock.runs).toBe(11);
});

test.for(KINDS)("a %s property that holds has all its runs, also after skipped ones", async (kind) => {
  const { clock, properties, plugins } = counted(() => (fc.pre(clock.runs > 5), true));
  await fc.assert(properties[kind], { numRuns: 100, plugins });
  expect(clock.runs).toBe(105);
});

test("every test has the limit without asking for it", async () => {
  const { clock, properties } = counted(() => false);
  const now = vi.spyOn(performance, "now").mockImplementation(() => 2_000 * clock.runs);
  onTestFinished(() => now.mockRestore());
  await expect(async () => fc.assert(properties.synchronous, { seed: 7 })).rejects.toThrow("Counterexample");
  expect(clock.runs).toBe(31);
});
