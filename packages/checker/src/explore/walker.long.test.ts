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
