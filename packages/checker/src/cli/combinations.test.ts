import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { countingCluster } from "../testing/counting.ts";
import { needsOnePlace, rejectCombinations } from "./combinations.ts";
import { openConsole } from "../report/console.ts";
import type { RunOptions } from "./run-command.ts";

test.each<[RunOptions, string]>([
  [{ reduce: true, workers: 2 }, "--reduce works with one worker only, and without --checkpoint and --disk."],
  [{ symmetry: true, checkpoint: "file" }, "--symmetry works with one worker only, and without"],
  [{ continue: true, workers: 2 }, "--continue works with one worker only."],
  [{ disk: import.meta.filename }, "There is no folder "],
  [{ disk: `${import.meta.filename}/below` }, "There is no folder "],
  [{ disk: "missing" }, "There is no folder missing for --disk."],
])("%j is refused", (options, message) => {
  expect(() => rejectCombinations(options, 1)).toThrow(message);
});

test.runIf(process.platform === "linux")("a folder in which nothing can be written is refused at once", () => {
  expect(() => rejectCombinations({ disk: "/proc" }, 1)).toThrow(
    "The search can't write to the folder /proc of --disk",
  );
});

test("properties of whole runs: a model is explored in one place, and the user is told", () => {
  const notes: string[] = [];
  const console = { ...openConsole(false), note: (line: string) => void notes.push(line) };
  const { options } = countingCluster();
  const build = (): Cluster => cluster({ ...options, eventually: { ends: () => true } });
  expect(needsOnePlace(console, "counting", countingCluster, { workers: 2 })).toBe(false);
  expect(needsOnePlace(console, "counting", build, {})).toBe(false);
  expect(notes).toEqual([]);
  expect(needsOnePlace(console, "counting", build, { workers: 2 })).toBe(true);
  expect(needsOnePlace(console, "counting", build, { disk: "." })).toBe(true);
  expect(notes).toEqual([
    "quorate-check: one worker explores this model, since ends is about whole runs.",
    "quorate-check: this model is explored in memory alone, since ends is about whole runs.",
  ]);
  expect(() => needsOnePlace(console, "counting", build, { checkpoint: "file" })).toThrow(
    "counting can't be saved, since ends is about whole runs: run it without --checkpoint.",
  );
});

test.each<[string, Partial<Cluster["options"]>]>([
  ["leadsTo", { leadsTo: { ends: [() => true, () => true] } }],
  ["alwaysPossible", { alwaysPossible: { ends: () => true } }],
])("%s needs one place too", (_, claims) => {
  const console = { ...openConsole(false), note: () => undefined };
  const build = (): Cluster => cluster({ ...countingCluster().options, ...claims });
  expect(needsOnePlace(console, "counting", build, { workers: 2 })).toBe(true);
});
