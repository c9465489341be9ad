import { describe, expect, test } from "vitest";
import { Compaction } from "./compaction.ts";

/** Applies `count` commands. Returns the number of commands at each cut of the log, and the index up to which it was cut. */
function cuts(
  compaction: Compaction,
  count: number,
  command = "",
  needed = Infinity,
  isAlone = false,
  shared = 0,
): readonly [number, number][] {
  const made: [number, number][] = [];
  for (let applied = 1; applied <= count; applied++) {
    compaction.onApplied(command, 0);
    const chosen = compaction.next(needed, isAlone, shared);
    if (chosen !== null) made.push([applied, chosen.applied]);
    if (compaction.isDue(0, 0)) compaction.onSaved(compaction.mark({ applied, chunks: [] }));
  }
  return made;
}

test("the log is cut at an earlier state after a number of commands", () => {
  const compaction = new Compaction({ commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity });
  expect(cuts(compaction, 400)).toEqual([
    [120, 100],
    [220, 200],
    [320, 300],
  ]);
});

test("and after a number of bytes", () => {
  const compaction = new Compaction({ commands: Infinity, bytes: 10_000, kept: 0.2, changedBytes: Infinity });
  const made = cuts(compaction, 300, "x".repeat(92));
  expect(made.map(([applied]) => applied)).toEqual([120, 220]);
  for (const [applied, of] of made) expect(applied - of).toBeGreaterThanOrEqual(20);
});

test("a member without others keeps only the commands after the last saved state", () => {
  const compaction = new Compaction({ commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity });
  expect(cuts(compaction, 100, "", Infinity, true)).toEqual([
    [21, 20],
    [41, 40],
    [61, 60],
    [81, 80],
  ]);
});

/** Saves a state of so many chunks after each 100 commands. Returns the cuts as `cuts` does. */
function cutsWithLightLoad(count: number, chunks: number): readonly [number, number][] {
  const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: Infinity });
  const made: [number, number][] = [];
  for (let applied = 1; applied <= count; applied++) {
    compaction.onApplied("", 0);
    if (applied % 100 === 0) compaction.onSaved(compaction.mark({ applied, chunks: Array(chunks).fill(null) }));
    const chosen = compaction.next(Infinity, true);
    if (chosen !== null) made.push([applied, chosen.applied]);
  }
  return made;
}

test("a member without others cuts its log sooner if its state has few chunks", () => {
  const at = (chunks: number) => cutsWithLightLoad(10_000, chunks).map(([applied]) => applied);
  expect(at(10).slice(0, 3)).toEqual([100, 200, 300]);
  expect(at(3_000)).toEqual([3_001, 6_001, 9_001]);
  expect(at(50_000)).toEqual([5_000, 10_000]);
});

test("a log of small commands keeps its length, although all members have them", () => {
  const compaction = new Compaction({ commands: 100, bytes: 1_000_000, kept: 0.2, changedBytes: Infinity });
  expect(cuts(compaction, 219, "", Infinity, false, Infinity)).toEqual([[120, 100]]);
});

test("commands replaced by another member's snapshot no longer count", () => {
  const compaction = new Compaction({ commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity });
  expect(cuts(compaction, 119)).toEqual([]);
  compaction.onRestored();
  expect(cuts(compaction, 119)).toEqual([]);
});

test("the state is saved again in time, also if the log was cut or replaced during the last save", () => {
  const limits = { commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity };
  const commandsUntilDue = (compaction: Compaction): number => {
    for (let count = 0; ; count++) {
      if (compaction.isDue(0, 0)) return count;
      compaction.onApplied("", 0);
    }
  };

  const cut = new Compaction(limits);
  expect(cuts(cut, 119)).toEqual([]);
  const mark = cut.mark({ applied: 119, chunks: [] });
  expect(cuts(cut, 1)).toEqual([[1, 100]]);
  cut.onSaved(mark);
  expect(commandsUntilDue(cut)).toBe(19);

  const replaced = new Compaction(limits);
  expect(cuts(replaced, 50)).toEqual([]);
  const outdated = replaced.mark({ applied: 50, chunks: [] });
  replaced.onRestored();
  replaced.onSaved(outdated);
  expect(commandsUntilDue(replaced)).toBe(20);
});

describe("the state is saved", () => {
  /** The number of commands after which the state is first saved. */
  function firstSaved(changedPerCommand: number): number {
    const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: 1_000_000_000 });
    for (let applied = 1; ; applied++) {
      compaction.onApplied("", 0);
      if (compaction.isDue(0, applied * changedPerCommand)) return applied;
    }
  }

  test("earlier if each command has changed little on the disk", () => {
    expect(firstSaved(100)).toBe(5_000);
    expect(firstSaved(2_500)).toBe(100_000);
    expect(firstSaved(32_000)).toBe(1_000_000_000 / 32_000);
  });

  test("after a single command that has changed many keys", () => {
    const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: 1_000_000_000 });
    compaction.onApplied("", 0, 200_000);
    expect(compaction.isDue(0, 40_000_000)).toBe(true);
    compaction.onSaved(compaction.mark({ applied: 1, chunks: [] }));
    expect(compaction.isDue(0, 0)).toBe(false);
  });

  test("also after a time without commands, but only once", () => {
    const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: 1_000_000_000 });
    for (let applied = 1; applied <= 600; applied++) compaction.onApplied("", 1_000);
    expect(compaction.isDue(3_900, 1_000_000)).toBe(false);
    expect(compaction.isDue(4_000, 1_000_000)).toBe(true);
    compaction.onSaved(compaction.mark({ applied: 600, chunks: [] }));
    expect(compaction.isDue(9_000, 0)).toBe(false);
  });

  /** The times of the saves in the first three seconds, with a command after each `everyMs`. */
  function savedAt({ everyMs = 2, tookMs = 0, changedBytes = 0, isAlone = true }) {
    const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: 1_000_000_000 });
    const times = [];
    for (let now = 0; now < 3_000; now += everyMs) {
      compaction.onApplied("", now);
      if (!compaction.isDue(now, changedBytes, { isAlone })) continue;
      times.push(now);
      compaction.onSaved(compaction.mark({ applied: now, chunks: [] }), tookMs);
    }
    return times;
  }

  test("twice a second with a light load, if there are no other members", () => {
    expect(savedAt({})).toEqual([500, 1_002, 1_504, 2_006, 2_508]);
    expect(savedAt({ isAlone: false })).toEqual([]);
  });

  test("less often if there are few changes, if a save takes long, or if each change makes much to write", () => {
    expect(savedAt({ everyMs: 10 })).toEqual([990, 1_990, 2_990]);
    expect(savedAt({ tookMs: 100 })).toEqual([500, 2_502]);
    expect(savedAt({ changedBytes: 300_000 })).toEqual([1_998]);
  });

  /** How long after a burst of commands the state is saved, or null if that takes longer than 400 ms. */
  function pauseUntilSaved({ commands = 100, tookMs = 0, changedBytes = 0, isAlone = true }) {
    const compaction = new Compaction({ commands: 100_000, bytes: Infinity, kept: 0.05, changedBytes: 1_000_000_000 });
    compaction.onSaved(compaction.mark({ applied: 0, chunks: [] }), tookMs);
    for (let count = 0; count < commands; count++) compaction.onApplied("", 0);
    for (let now = 0; now <= 400; now++) if (compaction.isDue(now, changedBytes, { isAlone })) return now;
    return null;
  }

  test("as soon as commands pause, which takes longer with a slow disk", () => {
    expect(pauseUntilSaved({})).toBe(20);
    expect(pauseUntilSaved({ tookMs: 100 })).toBe(200);
  });

  test("not in a short pause if there are few changes, much to write, or other members", () => {
    expect(pauseUntilSaved({ commands: 99 })).toBeNull();
    expect(pauseUntilSaved({ changedBytes: 300_000 })).toBeNull();
    expect(pauseUntilSaved({ isAlone: false })).toBeNull();
  });
});

test.each([
  { limit: "ten times the commands", commands: 20_000, bytes: Infinity, cut: [200_000, 196_000] },
  { limit: "100,000 commands, if that is more", commands: 100, bytes: Infinity, cut: [100_000, 99_980] },
  { limit: "twice the bytes", commands: 100, bytes: 100_000, cut: [2_000, 1_980] },
])("the entries that a follower lacks are kept, up to $limit", ({ commands, bytes, cut }) => {
  const compaction = new Compaction({ commands, bytes, kept: 0.2, changedBytes: Infinity });
  expect(cuts(compaction, 200_000, "x".repeat(92), 99)[0]).toEqual(cut);
});

test("the entries that it has are not kept", () => {
  const limits = { commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity };
  expect(cuts(new Compaction(limits), 130, "", 100)).toEqual([[120, 100]]);
});

test("what a compaction has removed afterwards is saved too, although it was a single command", () => {
  const compaction = new Compaction({ commands: 10_000, bytes: Infinity, kept: 0.2, changedBytes: Infinity });
  compaction.onApplied("compact", 0);
  expect(compaction.isDue(9_000, 0)).toBe(false);
  compaction.onSwept(600);
  expect(compaction.isDue(9_000, 0)).toBe(true);
});

test("a stop saves the result of a sweep only at a new index", () => {
  const compaction = new Compaction({ commands: 100, bytes: Infinity, kept: 0.2, changedBytes: Infinity });
  compaction.onSwept(10_000);
  expect(compaction.isDueAtStop(false)).toBe(false);
  compaction.onApplied(null, 0);
  expect(compaction.isDueAtStop(false)).toBe(true);
});
