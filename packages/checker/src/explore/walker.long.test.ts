import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { Walker } from "./walker.ts";

test("initial states that can't be read are reported once", async () => {
  const specFile = fileURLToPath(new URL("../cli/fixtures/faults.ts", import.meta.url));
  const files = { name: "faults", specFile, manifestFile: `${specFile}.json`, mutantsFile: `${specFile}.none` };
  const limits = { statesMax: 1, millisecondsMax: Infinity };
  await expect(
    Walker.start({ files, model: null, assignments: ["fault=initial-lacks-function"], limits, command: "" }),
  ).rejects.toThrow(/^faults:[^:]*: its initial states can't be read: (?!its initial).* Each must give /);
});

test("once the thread has ended, each request for a state says so", async () => {
  const specFile = fileURLToPath(new URL("../cli/fixtures/counter.ts", import.meta.url));
  const files = { name: "counter", specFile, manifestFile: `${specFile}.json`, mutantsFile: `${specFile}.none` };
  const limits = { statesMax: 1, millisecondsMax: Infinity };
  const walker = await Walker.start({ files, model: null, assignments: [], limits, command: "" });
  await walker.stop();
  await expect(walker.place({ steps: [], at: null })).rejects.toThrow("has ended");
});
