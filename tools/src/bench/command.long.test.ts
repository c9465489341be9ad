import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { jobsIn, ROOT, selecting, timeCheck } from "./command.ts";
import { timeInTurns } from "./in-turns.ts";

test("the gate does exactly the selected jobs, and its time is read", async () => {
  const jobs = ["raft/membership:add", "mutant 6 of raft/replication"];
  const gate = await timeCheck(selecting(jobs));
  expect(jobsIn(gate)).toEqual(jobs);
  expect(gate.processorSeconds).toBeGreaterThan(0);
});

test("a command that fails gives no figure", async () => {
  await expect(timeCheck(["--grep", "^$"])).rejects.toThrow(/ended with 64.\n .*matches no model/);
});

test("commands in turns get their own results, and no time counts twice", async () => {
  const jobs = ["raft/membership:add", "raft/lease:leases"];
  const started = performance.now();
  const runs = await timeInTurns(jobs.map((job) => ({ words: selecting([job]), root: ROOT, seconds: 1 })));
  const seconds = (performance.now() - started) / 1000;
  expect(runs.flatMap(jobsIn)).toEqual(jobs);
  expect(runs.reduce((sum, run) => sum + run.seconds, 0)).toBeLessThanOrEqual(seconds);
});

test("a command in turns that fails gives no figure", async () => {
  const entrants = [[], ["--grep", "^$"]].map((words) => ({ words, root: ROOT, seconds: 1 }));
  await expect(timeInTurns(entrants)).rejects.toThrow(/ended with 64/);
});

test("each copy of a command is a process, and they give one result", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-copies-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const preload = join(folder, "preload.cjs");
  writeFileSync(preload, `require("node:fs").writeFileSync(__dirname + "/pid-" + process.pid, "");`);
  const variables = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const runs = await timeInTurns([{ words: ["--version"], root: ROOT, seconds: 1, variables, copies: 3 }]);
  expect(runs).toHaveLength(1);
  expect(readdirSync(folder).filter((name) => name.startsWith("pid-"))).toHaveLength(3);
});
