/** The work that can wait ends although commands never pause. */

import { setImmediate as turn } from "node:timers/promises";
import type { MachineSignature } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { Applier } from "./applier.ts";
import type { ApplierOptions } from "./applier.ts";

interface Untidy extends MachineSignature {
  /** The milliseconds of work that are left. */
  readonly state: number;
  readonly command: string;
  readonly result: null;
  readonly query: null;
  readonly answer: null;
}

const COMMANDS = 20_000;
const COMMAND = "v".repeat(1_000);

/** An applier with many commands, which take `commandMs` and leave `leftMs` of work each. Nothing else moves its clock. */
function busy({ firstMs = 0, commandMs = 1, leftMs = 0 }, options: Partial<ApplierOptions<Untidy>> = {}) {
  const seen = { now: 0, commandAt: 0, longestPause: 0, sliceAt: 0, longestSlice: 0 };
  const subject = new Applier<Untidy>({
    machine: {
      initial: 0,
      isCommand: (value) => typeof value === "string",
      isQuery: (value) => value === null,
      apply(state) {
        seen.longestPause = Math.max(seen.longestPause, seen.now - seen.commandAt);
        seen.commandAt = seen.now += commandMs;
        return { state: state + leftMs, result: null };
      },
      read: () => null,
      toChunks: () => [],
      fromChunks: () => 0,
    },
    replica: { applied: 0, state: firstMs },
    now: () => seen.now,
    tidy(state) {
      if (state === 0) return null;
      seen.now += 1;
      return state - 1;
    },
    logBytes: Infinity,
    isStarting: () => false,
    isAwaited: () => true,
    hasToWait: () => false,
    workOut: () => null,
    relieve: () => null,
    room: () => null,
    onOutput: () => undefined,
    onSlice() {
      seen.longestSlice = Math.max(seen.longestSlice, seen.now - seen.sliceAt);
      seen.sliceAt = seen.now;
    },
    onFailure: (error) => expect.unreachable(String(error)),
    ...options,
  });
  onTestFinished(() => subject.stop());
  for (let index = 1; index <= COMMANDS; index++) subject.add({ type: "deliver", index, command: COMMAND });
  subject.run();
  return { subject, seen };
}

test("commands that leave three times their own work let it end, and the next ones begin without a debt", async () => {
  const { subject } = busy({ leftMs: 3 });
  const { applied } = await subject.tidied();
  expect(applied).toBeLessThan(COMMANDS / 2);
  await turn();
  expect((await subject.tidied()).applied).toBe(2 * applied);
});

test("very long work makes neither turns nor the pauses of commands long", async () => {
  const { subject, seen } = busy({ firstMs: 100_000 });
  expect((await subject.tidied()).applied).toBeLessThan(COMMANDS);
  expect(seen.longestSlice).toBeLessThanOrEqual(16);
  expect(seen.longestPause).toBeLessThan(100);
});

test("commands that take no time fill the log only twice during half a minute of work", async () => {
  const { subject } = busy({ firstMs: 30_000, commandMs: 0 }, { logBytes: 100 * COMMAND.length });
  expect((await subject.tidied()).applied / 100).toBeCloseTo(2, 1);
});

test("while the disk holds the work up, commands go on until the log is full", async () => {
  const { subject } = busy(
    { firstMs: 10 },
    { logBytes: 1_000 * COMMAND.length, relieve: () => new Promise(() => undefined) },
  );
  for (let turns = 0; turns < 1_000; turns++) await turn();
  expect(subject.replica.applied / 1_000).toBeCloseTo(1, 1);
});

test("the commands of a start keep most of the time", async () => {
  const { subject, seen } = busy({ leftMs: 3 }, { logBytes: 100 * COMMAND.length, isStarting: () => true });
  while (subject.isBehind) await turn();
  expect(seen.now).toBeLessThan(COMMANDS * 1.3);
});
