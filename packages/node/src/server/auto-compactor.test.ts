import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { AutoCompactor } from "./auto-compactor.ts";
import type { AutoCompaction } from "../config/options.ts";

/** A store with ten new revisions a second, and its compactions. */
function rig(
  mode: AutoCompaction,
  first = 0,
): {
  readonly clock: FakeClock;
  readonly done: number[];
  readonly compactor: AutoCompactor;
} {
  const clock = new FakeClock();
  const done: number[] = [];
  const compactor = new AutoCompactor({
    mode,
    clock,
    revision: () => first + Math.floor(clock.now() / 100),
    compacted: () => done.at(-1) ?? 0,
    compact: (revision) => done.push(revision),
  });
  return { clock, done, compactor };
}

test("history older than the time is removed, and no newer one", () => {
  const { clock, done } = rig({ mode: "periodic", everyMs: 10_000 });
  clock.advance(10_999);
  expect(done).toEqual([]);
  clock.advance(1_001);
  // At 11 and at 12 seconds: the revisions of 1 and 2 seconds.
  expect(done).toEqual([10, 20]);
});

test("the history from before the start is removed as soon as the time has passed", () => {
  const { clock, done } = rig({ mode: "periodic", everyMs: 10_000 }, 500);
  clock.advance(9_999);
  expect(done).toEqual([]);
  clock.advance(1);
  expect(done).toEqual([500]);
});

test("the configured number of revisions stays", () => {
  const { clock, done } = rig({ mode: "revision", kept: 1_000 });
  clock.advance(5 * 60_000);
  expect(done).toEqual([2_000]);
});

test("if there is nothing to remove, there is no compaction", () => {
  const { clock, done } = rig({ mode: "revision", kept: 1_000_000 });
  clock.advance(60 * 60_000);
  expect(done).toEqual([]);
});

test("a stopped compactor does nothing more", () => {
  const { clock, done, compactor } = rig({ mode: "revision", kept: 1_000 });
  compactor.stop();
  clock.advance(60 * 60_000);
  expect(done).toEqual([]);
});
