/** A caller is released by a read that was requested after the caller had come, and by no other. */

import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { MemberError } from "./backend.ts";
import type { MemberFault } from "./backend.ts";
import { LinearizableReads, RELEASED_MAX } from "./linearizable-reads.ts";
import type { ReadId } from "./linearizable-reads.ts";

const TIMEOUT_MS = 1_000;
const LOST_MS = 100;
const SLOW_MS = 20;
const RETRY_MS = 10;

class Rig {
  readonly clock = new FakeClock();
  hasLeader = true;
  wakes = 0;
  readonly passed: string[] = [];
  readonly barriers: LinearizableReads;

  constructor(pendingMax = 3) {
    this.barriers = new LinearizableReads({
      origin: "self/1",
      clock: this.clock,
      timeoutMs: TIMEOUT_MS,
      pendingMax,
      lostMs: LOST_MS,
      slowMs: SLOW_MS,
      retryMs: RETRY_MS,
      wake: () => {
        this.wakes += 1;
      },
      hasLeader: () => this.hasLeader,
    });
  }

  pass(name: string): void {
    this.barriers.pass().then(
      () => this.passed.push(name),
      (error: unknown) => this.passed.push(`${name}: ${error instanceof Error ? error.message : ""}`),
    );
  }

  /** The results of callers since the last call. */
  async news(): Promise<readonly string[]> {
    await new Promise((resolve) => setImmediate(resolve));
    return this.passed.splice(0);
  }

  get wokeLater(): boolean {
    const before = this.wakes;
    this.clock.advance(LOST_MS);
    return this.wakes > before;
  }
}

const read = (number: number): ReadId => ({ origin: "self/1", number });

test("all waiting callers share one read, and pass when it is answered", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.pass("b");
  expect(rig.barriers.gather()).toEqual(read(1));
  expect(rig.barriers.gather()).toBeNull();
  expect(await rig.news()).toEqual([]);
  rig.barriers.onAnswer(read(1));
  expect(await rig.news()).toEqual(["a", "b"]);
  expect(rig.barriers.gather()).toBeNull();
});

test("a caller that comes during a read waits for the next one, since the first may miss later writes", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  rig.pass("b");
  const before = rig.wakes;
  rig.barriers.onAnswer(read(1));
  expect(await rig.news()).toEqual(["a"]);
  expect(rig.wakes).toBe(before + 1);
  expect(rig.barriers.gather()).toEqual(read(2));
  rig.barriers.onAnswer(read(2));
  expect(await rig.news()).toEqual(["b"]);
});

test("answers to reads of other members, or of another life, release no caller", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  for (const id of [{ origin: "self/0", number: 1 }, { origin: "self/1" }, { number: 1 }, null, "self/1", 1]) {
    rig.barriers.onAnswer(id);
    rig.barriers.onRefused(id);
  }
  expect(await rig.news()).toEqual([]);
  expect(rig.barriers.gather()).toBeNull();
});

test("a read without an answer in time is repeated under another name", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  rig.clock.advance(LOST_MS - 1);
  expect(rig.barriers.gather()).toBeNull();
  expect(rig.wokeLater).toBe(true);
  expect(rig.barriers.gather()).toEqual(read(2));
  rig.barriers.onAnswer(read(2));
  expect(await rig.news()).toEqual(["a"]);
});

test("a late answer releases callers that came before its read, and no later ones", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  rig.pass("b");
  rig.clock.advance(LOST_MS);
  expect(rig.barriers.gather()).toEqual(read(2));
  rig.barriers.onAnswer(read(1));
  expect(await rig.news()).toEqual(["a"]);
  // The second is still in progress.
  expect(rig.barriers.gather()).toBeNull();
  rig.pass("c");
  rig.barriers.onAnswer(read(2));
  expect(await rig.news()).toEqual(["b"]);
  // Repeated answers have no effect.
  rig.barriers.onAnswer(read(1));
  rig.barriers.onAnswer(read(2));
  expect(await rig.news()).toEqual([]);
  expect(rig.barriers.gather()).toEqual(read(3));
});

test("if every answer takes longer than the timeout, reads are still answered", async () => {
  const rig = new Rig();
  rig.pass("a");
  const asked: (ReadId | null)[] = [];
  for (let passed = 0; passed < TIMEOUT_MS && rig.passed.length === 0; passed += LOST_MS) {
    asked.push(rig.barriers.gather());
    const late = asked.at(-3) ?? null;
    if (late !== null) rig.barriers.onAnswer(late);
    rig.clock.advance(LOST_MS);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(rig.passed).toEqual(["a"]);
});

test("a refused read is repeated after a while, and not at once", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  rig.barriers.onRefused(read(1));
  expect(rig.barriers.gather()).toBeNull();
  const before = rig.wakes;
  rig.clock.advance(RETRY_MS);
  expect(rig.wakes).toBe(before + 1);
  expect(rig.barriers.gather()).toEqual(read(2));
  // A refusal of the first read no longer matters.
  rig.barriers.onRefused(read(1));
  rig.clock.advance(RETRY_MS);
  expect(rig.barriers.gather()).toBeNull();
  rig.barriers.onAnswer(read(2));
  expect(await rig.news()).toEqual(["a"]);
});

test("without a leader there are no reads, and callers time out", async () => {
  const rig = new Rig();
  rig.hasLeader = false;
  rig.pass("a");
  expect(rig.barriers.gather()).toBeNull();
  rig.clock.advance(TIMEOUT_MS);
  expect(await rig.news()).toEqual(["a: noLeader"]);
  rig.hasLeader = true;
  expect(rig.barriers.gather()).toBeNull();
  rig.pass("b");
  rig.clock.advance(TIMEOUT_MS);
  expect(await rig.news()).toEqual(["b: timeout"]);
});

test("no wake-up happens for callers that have timed out", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.clock.advance(TIMEOUT_MS - 50);
  rig.barriers.gather();
  rig.clock.advance(50);
  expect(await rig.news()).toEqual(["a: timeout"]);
  expect(rig.wokeLater).toBe(false);
});

test("the number of waiting callers is limited", async () => {
  const rig = new Rig();
  for (const name of ["a", "b", "c", "d"]) rig.pass(name);
  expect(await rig.news()).toEqual(["d: tooManyRequests"]);
});

test("when the member stops, all callers and later ones get an error", async () => {
  const rig = new Rig();
  rig.pass("a");
  rig.barriers.gather();
  rig.pass("b");
  rig.barriers.stop();
  rig.pass("c");
  // Promises resolve in the order in which they were settled.
  expect(await rig.news()).toEqual(["a: stopped", "b: stopped", "c: stopped"]);
  expect(rig.wokeLater).toBe(false);
});

test("a caller that comes during a slow read gets its own, and the earlier answer does not release it", async () => {
  const rig = new Rig();
  rig.pass("early");
  expect(rig.barriers.gather()).toEqual(read(1));
  rig.clock.advance(SLOW_MS - 1);
  rig.pass("late");
  expect(rig.barriers.gather()).toBeNull();
  const { wakes } = rig;
  rig.clock.advance(1);
  expect([rig.wakes, rig.barriers.gather()]).toEqual([wakes + 1, read(2)]);
  rig.barriers.onAnswer(read(1));
  expect(await rig.news()).toEqual(["early"]);
  rig.clock.advance(SLOW_MS);
  expect([rig.barriers.gather(), rig.wokeLater, rig.barriers.gather()]).toEqual([null, true, read(3)]);
});

test("reads don't pile up at a leader that answers none", () => {
  const clock = new FakeClock();
  const waits = { timeoutMs: 10_000, lostMs: 1_000, slowMs: 1, retryMs: 1 };
  const reads = new LinearizableReads({
    ...waits,
    origin: "self/1",
    clock,
    pendingMax: 99,
    wake: () => undefined,
    hasLeader: () => true,
  });
  const next = () => {
    void reads.pass();
    clock.advance(1);
    return reads.gather() ?? [];
  };
  expect(Array.from({ length: 30 }, next).flat()).toHaveLength(16);
  reads.onAnswer(read(1));
  expect([next(), next()].flat()).toEqual([read(17)]);
});

test("a crowd passes over several turns, counts as waiting until then, and does not pass after a stop", async () => {
  const rig = new Rig(3 * RELEASED_MAX);
  const crowd = (name: string, count: number): void => {
    for (let at = 0; at < count; at++) rig.pass(name);
  };
  const counts = async () =>
    Object.fromEntries(
      Map.groupBy(await rig.news(), (name) => name)
        .entries()
        .map(([name, all]) => [name, all.length]),
    );
  const said = (fault: MemberFault): string => new MemberError(fault).message;
  crowd("a", 3 * RELEASED_MAX);
  rig.barriers.gather();
  rig.barriers.onAnswer(read(1));
  crowd("b", RELEASED_MAX + 1);
  expect(await counts()).toEqual({ a: 2 * RELEASED_MAX, [`b: ${said("tooManyRequests")}`]: 1 });
  rig.barriers.stop();
  expect(await counts()).toEqual({ [`a: ${said("stopped")}`]: RELEASED_MAX, [`b: ${said("stopped")}`]: RELEASED_MAX });
});
