/** The work that can wait ends although commands never pause. */

import { setImmediate as turn } from "node:timers/promises";
import type { MachineSignature } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { pilesUp } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import { del, put } from "../store/testing/requests.ts";
import { after, run } from "../store/testing/run.ts";
import type { StoreCommand } from "../store/types.ts";
import { Applier } from "./applier.ts";
import type { ApplierOptions } from "./applier.ts";
import { TidyDebt } from "./tidy-debt.ts";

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

/** An applier with many commands, which take a millisecond and leave `leftMs` of work each. Nothing else moves its clock. */
function busy({ firstMs = 0, leftMs = 0 }, options: Partial<ApplierOptions<Untidy>> = {}) {
  const seen = { now: 0, commandAt: 0, longestPause: 0, sliceAt: 0, longestSlice: 0 };
  const subject = new Applier<Untidy>({
    machine: {
      initial: 0,
      isCommand: (value) => typeof value === "string",
      isQuery: (value) => value === null,
      apply(state) {
        seen.longestPause = Math.max(seen.longestPause, seen.now - seen.commandAt);
        seen.commandAt = seen.now += 1;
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
    pilesUp: (earlier, later) => earlier > 0 && later > earlier,
    logBytes: () => Infinity,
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

test("work that never ends makes neither turns nor the pauses of commands long", async () => {
  const { subject, seen } = busy({ leftMs: 100 }, { logBytes: () => COMMAND.length });
  while (subject.isBehind) await turn();
  expect(seen).toMatchObject({ longestSlice: 16, longestPause: 32 });
});

test.for([
  [1, 4],
  [5_000, 32],
] as const)("however late the work is, commands of %i ms owe it %i", ([ms, owedMs]) => {
  const debt = new TidyDebt(() => Infinity);
  debt.onCommand(0, true);
  debt.onSlice(60_000);
  debt.pay(debt.owedMs);
  debt.onSlice(ms);
  expect(debt.owedMs).toBe(owedMs);
});

test("the work is late sooner once the log's limit has fallen", () => {
  let logBytes = 1_000;
  const debt = new TidyDebt(() => logBytes);
  const owed = [1_000, 125].map((limit) => {
    logBytes = limit;
    debt.onCommand(100, false);
    debt.onSlice(1_000);
    return debt.owedMs;
  });
  expect(owed).toEqual([0, 32]);
});

const endless = { firstMs: 1_000_000 };

test.for([
  ["beside one long piece of work", endless, {}, 1.25],
  ["once they have filled the log", endless, { logBytes: () => COMMAND.length }, 4.6],
  ["at a start", { leftMs: 3 }, { isStarting: () => true }, 1.25],
  ["while the disk holds the work up", { leftMs: 3 }, { relieve: () => new Promise<void>(() => undefined) }, 1],
] as const)("how many times as long commands take %s", async ([, work, options, times]) => {
  const { subject, seen } = busy(work, options);
  while (subject.isBehind) await turn();
  expect(seen.now / COMMANDS).toBeCloseTo(times, 1);
});

test("a second compaction or large deletion piles work up; the first one does not, nor does a put", () => {
  const full = after(...Array.from({ length: 2_000 }, (_, at) => put(`${at % 2}/${at}`, "v")));
  const pilesUpAt = (state: StoreState, command: StoreCommand) => pilesUp(state, run(state, command).state);
  for (const first of [{ type: "compact", revision: 5 } as const, del("0", "1")]) {
    expect(pilesUpAt(full, first)).toBe(false);
    const seconds = [{ type: "compact", revision: 6 } as const, del("1", "2"), put("1/1", "w")];
    expect(seconds.map((second) => pilesUpAt(run(full, first).state, second))).toEqual([true, true, false]);
  }
});
