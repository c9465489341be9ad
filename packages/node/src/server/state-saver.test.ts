/** What a member writes besides its log, and what has to wait for it. */

import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import type { Checkpoint } from "../storage/index.ts";
import { StateSaver } from "./state-saver.ts";

const LIMIT = 1_000;

/** A saver whose disk is always busy: other commands change as much as is written. */
function busy(save: (checkpoint: Checkpoint) => Promise<void> = () => Promise.resolve()) {
  const writes: (() => void)[] = [];
  const written: Plain[] = [];
  const clock = new FakeClock();
  const released: number[] = [];
  const saver = new StateSaver({
    storage: {
      settle: () => Promise.resolve(),
      save,
      storeChunks: (chunks) => {
        written.push(...chunks);
        return new Promise((resolve) => writes.push(resolve));
      },
      changedBytes: LIMIT,
      room: (bytesMax, added) => (added < bytesMax ? null : Promise.resolve()),
    },
    limits: { commands: 100, bytes: 1_000_000, kept: 0.1, changedBytes: LIMIT },
    electionMs: 1_000,
    clock,
    onFailure: (error) => {
      throw error;
    },
    onReleased: (bytes) => released.push(bytes),
  });
  return { saver, writes, written, clock, released };
}

test("work that can wait goes on while other commands keep the disk busy, and waits only for what it has changed itself", async () => {
  const { saver, writes } = busy();
  const relieved = (): Promise<void> | null => saver.relieve(() => []);
  let steps = 0;
  for (let write = 0; write < 3; write++) {
    let held = relieved();
    for (; held === null; held = relieved()) {
      saver.onSwept(1, 0, LIMIT / 100);
      steps += 1;
    }
    expect(writes).toHaveLength(1);
    writes.shift()?.();
    await held;
  }
  expect(steps).toBeGreaterThan(60);
});

test("commands that only add data have to wait as well while the state is saved", () => {
  const { saver } = busy();
  const put = { value: "x".repeat(LIMIT) };
  saver.onApplied(put);
  saver.saveIfDue(() => ({ applied: 1, chunks: [] }), null, Infinity);
  saver.onApplied(put);
  expect(saver.room()).toBe(null);
  saver.onApplied(put);
  expect(saver.room()).not.toBe(null);
});

test("commands before the state that a start has found are not new data", () => {
  const { saver } = busy();
  saver.onApplied({ value: "x".repeat(10 * LIMIT) });
  saver.onFound({ applied: 1, chunks: [] });
  expect(saver.room()).toBe(null);
});

test("a member that restarts before any of its states is old still cuts its log", () => {
  const cutAt = (logged: number): number | undefined => {
    const { saver } = busy();
    for (let applied = 1; applied <= logged; applied++) saver.onApplied("");
    saver.onFound({ applied: logged, chunks: [] });
    saver.onApplied("");
    return saver.cut(null)?.applied;
  };
  // The limit is 100 commands, and a tenth more stays.
  expect([cutAt(118), cutAt(120)]).toEqual([undefined, 120]);
});

test("and so does one with few large commands", () => {
  const { saver } = busy();
  saver.onApplied("x".repeat(1_300_000));
  saver.onFound({ applied: 1, chunks: [] });
  expect(saver.cut(null)?.applied).toBe(1);
});

test("pages that were replaced count as released once a saved state has taken the place of the one that has them", async () => {
  const { saver, writes, clock, released } = busy();
  const later = (): void => {
    clock.advance(1_000);
    saver.onTurn(0);
  };
  saver.onApplied({ value: "x" });
  const relieved = saver.relieve(() => []);
  writes.shift()?.();
  await relieved;
  later();
  expect(released).toEqual([]);
  saver.saveIfDue(() => ({ applied: 1, chunks: [] }), null, Infinity);
  await Promise.resolve();
  // The log refers to the earlier state until it is cut.
  saver.onTurn(0);
  expect(released).toEqual([]);
  later();
  later();
  expect(released).toEqual([2 * LIMIT]);
});

/** The times at which saves begin in six seconds of a light load, if each takes 100 ms. */
async function savesWith(followers: Parameters<StateSaver["cut"]>[0]): Promise<readonly number[]> {
  const clock = new FakeClock();
  const begun: number[] = [];
  const start = clock.now();
  const done = () => Promise.resolve();
  const save = () => {
    begun.push(clock.now() - start);
    clock.advance(100);
    return done();
  };
  const saver = new StateSaver({
    storage: { settle: done, save, storeChunks: done, changedBytes: 0, room: () => null },
    limits: { commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: Infinity },
    electionMs: 1_000,
    clock,
    onFailure: (error) => {
      throw error;
    },
    onReleased: () => {},
  });
  for (let applied = 1; clock.now() - start < 6_000; applied++) {
    saver.onApplied("");
    saver.saveIfDue(() => ({ applied, chunks: [] }), followers, Infinity);
    await done();
    clock.advance(2);
  }
  return begun;
}

test("only a leader without followers saves a light load, and waits twenty times as long as its last save took", async () => {
  expect(await savesWith([])).toEqual([500, 2_602, 4_704]);
  expect(await savesWith(null)).toEqual([]);
});

test("changed pages are a reason to save only if the state is larger than what may be unsaved", () => {
  const isSaved = (stateBytes: number): boolean => {
    const { saver } = busy();
    let isAsked = false;
    saver.onApplied("put");
    saver.saveIfDue(() => ((isAsked = true), { applied: 1, chunks: [] }), null, stateBytes);
    return isAsked;
  };
  expect([2 * LIMIT - 1, 2 * LIMIT].map(isSaved)).toEqual([false, true]);
});

/** A saver whose first save never ends, and the states that it has begun to save. */
function slow(limits: { readonly commands: number; readonly changedBytes: number }) {
  const saved: number[] = [];
  const saver = new StateSaver({
    storage: {
      settle: () => Promise.resolve(),
      save: ({ applied }) => (saved.push(applied), new Promise(() => {})),
      storeChunks: () => Promise.resolve(),
      changedBytes: 0,
      room: (bytesMax, added) => (added < bytesMax ? null : Promise.resolve()),
    },
    limits: { ...limits, bytes: 1_000_000, kept: 0.1 },
    electionMs: 1_000,
    clock: new FakeClock(),
    onFailure: () => undefined,
    onReleased: () => undefined,
  });
  return { saver, saved };
}

test("what commands move into the history makes the state due, and later commands wait", () => {
  const { saver, saved } = slow({ commands: 1_000, changedBytes: LIMIT });
  const waits = [1, 2, 3, 4, 5, 6].map((applied) => {
    saver.onApplied(null);
    saver.onArchived(0.6 * LIMIT);
    saver.saveIfDue(() => ({ applied, chunks: [] }), null, Infinity);
    return saver.room() !== null;
  });
  expect(saved).toEqual([2]);
  expect(waits).toEqual([false, false, false, false, false, true]);
});

test("a cheap save is not put off because its changes have moved values into the history", () => {
  const { saver, saved } = slow({ commands: 100, changedBytes: 1_000_000 });
  saver.onApplied(null, 10);
  saver.onArchived(100_000);
  saver.saveIfDue(() => ({ applied: 1, chunks: [] }), null, Infinity);
  expect(saved).toEqual([1]);
});

test.each([
  { later: 99, flushMs: 1, saved: [1] },
  { later: 100, flushMs: 999, saved: [1, 2] },
  { later: 4_999, flushMs: 1_000, saved: [1] },
  { later: 5_000, flushMs: 1_000, saved: [1, 2] },
])("a stop finishes a save; $later more changes, flush of $flushMs ms: $saved", async ({ later, flushMs, saved }) => {
  const ended: number[] = [];
  let isSaving = false;
  const { saver } = busy(async ({ applied }) => {
    expect(isSaving).toBe(false);
    isSaving = true;
    await new Promise((resolve) => setImmediate(resolve));
    isSaving = false;
    ended.push(applied);
  });
  saver.onApplied("first", 10_000);
  saver.saveIfDue(() => ({ applied: 1, chunks: [] }), null, 10 * LIMIT);
  saver.onApplied("second", later);
  saver.onFlush(flushMs);
  await saver.saveAtStop(() => ({ applied: 2, chunks: [] }));
  expect(ended).toEqual(saved);
});

/** After how many commands of 100 bytes a log for 100,000 bytes is first cut, and how many of them stay. */
async function firstCut(matches: readonly number[] | null, chunks = 0, sentMsAgo: number | null = null) {
  const clock = new FakeClock();
  const done = () => Promise.resolve();
  const saver = new StateSaver({
    storage: { settle: done, save: done, storeChunks: done, changedBytes: 0, room: () => null },
    limits: { commands: Infinity, bytes: 100_000, kept: 0.05, changedBytes: Infinity },
    electionMs: 1_000,
    clock,
    onFailure: (error) => expect.unreachable(String(error)),
    onReleased: () => {},
  });
  if (sentMsAgo !== null) saver.onChunkSent();
  clock.advance(sentMsAgo ?? 0);
  const followers = matches?.map((match, at) => ({ node: nodeId(`n${at}`), match, isActive: false })) ?? null;
  for (let applied = 1; applied < 2_000; applied++) {
    saver.onApplied("x".repeat(92));
    saver.saveIfDue(() => ({ applied, chunks: Array(chunks).fill(null) }), followers, Infinity);
    await done();
    const cut = saver.cut(followers);
    if (cut !== null) return { after: applied, stay: applied - cut.applied };
  }
  return null;
}

test.each([
  { who: "a follower", matches: null, chunks: 0, after: 100 },
  { who: "a leader whose followers have those that go", matches: [50, 99], chunks: 0, after: 100 },
  { who: "a leader with a follower that is down and lacks one", matches: [99, 49], chunks: 0, after: 1_050 },
  { who: "a follower whose state has 299 chunks", matches: null, chunks: 299, after: 300 },
])("$who cuts a log of large commands after $after, and keeps the latest", async ({ matches, chunks, after }) => {
  expect(await firstCut(matches, chunks)).toEqual({ after, stay: 50 });
});

test("a follower that is sending its snapshot does not cut its log early", async () => {
  expect(await firstCut(null, 0, 29_999)).toMatchObject({ after: 1_050 });
  expect(await firstCut(null, 0, 30_000)).toMatchObject({ after: 100 });
});

test("the log is kept for a follower that lags, until it no longer answers", async () => {
  const { saver, clock } = busy();
  const follower = (isActive: boolean) => [{ node: nodeId("b"), match: 0, isActive }];
  for (let at = 0; at < 100; at++) saver.onApplied("command");
  saver.saveIfDue(() => ({ applied: 100, chunks: [] }), follower(true), Infinity);
  await new Promise((resolve) => setImmediate(resolve));
  for (let at = 0; at < 100; at++) saver.onApplied("command");
  expect(saver.cut(follower(true))).toBe(null);
  clock.advance(3_000);
  expect(saver.cut(follower(false))).toMatchObject({ applied: 100 });
});
