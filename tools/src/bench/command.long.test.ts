import { expect, test } from "vitest";
import { jobsIn, selecting, timeCheck } from "./command.ts";

test("the gate does exactly the selected jobs, and its time is read", { timeout: 120_000 }, async () => {
  const jobs = ["raft/membership:add", "mutant 6 of raft/replication"];
  const gate = await timeCheck(selecting(jobs));
  expect(jobsIn(gate)).toEqual(jobs);
  expect(gate.processorSeconds).toBeGreaterThan(0);
});

test("a command that fails gives no figure", { timeout: 120_000 }, async () => {
  await expect(timeCheck(["--grep", "^$"])).rejects.toThrow(/ended with 64.\n .*matches no model/);
});
