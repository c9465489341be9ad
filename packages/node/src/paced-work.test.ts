import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { PacedWork } from "./paced-work.ts";

/** What is done at once and in each of the next three turns, if there are two jobs a turn. */
async function turnsOf(paced: PacedWork, jobs: string, cancelled = ""): Promise<string[]> {
  const done: string[] = [];
  for (const job of jobs) {
    const cancel = paced.add(() => void done.push(job));
    if (cancelled.includes(job)) cancel();
  }
  const turns = [done.splice(0).join("")];
  while (turns.length < 4) turns.push(await turn().then(() => done.splice(0).join("")));
  return turns;
}

test("a few jobs are done in each later turn, also after the line was empty", async () => {
  const paced = new PacedWork(2);
  expect(await turnsOf(paced, "abcde")).toEqual(["", "ab", "cd", "e"]);
  expect(await turnsOf(paced, "f")).toEqual(["", "f", "", ""]);
});

test("a cancelled job is not done, and delays no other", async () => {
  expect(await turnsOf(new PacedWork(2), "abcdefg", "acdg")).toEqual(["", "be", "f", ""]);
});

test("jobs that need not wait are done at once while the turn has room, and in order", async () => {
  const paced = new PacedWork(2);
  const done: string[] = [];
  for (const job of "abcde") paced.doSoon(() => void done.push(job));
  const turns = [done.splice(0).join("")];
  while (turns.length < 4) turns.push(await turn().then(() => done.splice(0).join("")));
  expect(turns).toEqual(["ab", "cd", "e", ""]);
  for (const job of "fg") paced.doSoon(() => void done.push(job));
  expect(done).toEqual(["f", "g"]);
});
