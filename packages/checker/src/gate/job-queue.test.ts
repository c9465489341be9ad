import { expect, test } from "vitest";
import { JobQueue } from "./job-queue.ts";
import type { Job } from "./jobs.ts";

function jobs(...names: readonly string[]): readonly Job[] {
  const filesOf = (name: string) => ({ name, specFile: `${name}/spec.ts`, manifestFile: "", mutantsFile: "" });
  return names.map((name) => ({ type: "model", files: filesOf(name), reduce: false }) as unknown as Job);
}

test("a thread keeps to the specs of one protocol, and helps with another one's at the end", () => {
  const queue = new JobQueue(jobs("paxos/a", "paxos/b", "raft/a", "raft/b", "raft/c", "zab"));
  const [one, two] = [{}, {}];
  expect([queue.next(one), queue.next(two), queue.next(one), queue.next(two)]).toEqual([0, 2, 1, 3]);
  expect([queue.next(one), queue.next(one), queue.next(two), queue.next(one)]).toEqual([5, 4, null, null]);
});

test("no job is left over, whatever the threads do", () => {
  const queue = new JobQueue(jobs("a", "b/x", "a", "c", "b/y", "a", "c"));
  const threads = [{}, {}, {}, {}, {}];
  const begun = Array.from({ length: 8 }, (_, turn) => queue.next(threads[(turn * 3) % 5] ?? {}));
  expect(new Set(begun)).toEqual(new Set([0, 1, 2, 3, 4, 5, 6, null]));
});

test("specs that need a new thread are divided first, and the queue tells if helping with one costs a start", () => {
  const queue = new JobQueue(
    jobs("a/x", "a/x", "a/x", "a/y", "a/z"),
    new Set(["x", "y", "z"].map((name) => `a/${name}/spec.ts`)),
  );
  const [one, two, unused] = [{}, {}, {}];
  expect([queue.next(one), queue.next(two), queue.wouldRestartToHelp(two), queue.next(two)]).toEqual([0, 3, false, 4]);
  expect([one, two, unused].map((thread) => queue.wouldRestartToHelp(thread))).toEqual([false, true, false]);
  expect([queue.next(one), queue.emptied.aborted, queue.next(one), queue.emptied.aborted]).toEqual([1, false, 2, true]);
  expect(queue.wouldRestartToHelp(two)).toBe(false);
});
