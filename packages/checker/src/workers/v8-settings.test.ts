import { availableParallelism } from "node:os";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { expect, test } from "vitest";
import { engineMakerOf } from "./fresh-engine.ts";

test.runIf(process.versions.v8.startsWith("11.")).each([
  ["a processor is spare", availableParallelism() - 1, 67_584],
  ["all processors search", availableParallelism(), 500_000],
  ["the number of searches is not given", undefined, 500_000],
])("when V8 optimizes a function if %s", (_, searches, bytes) => {
  // V8 does not tell its settings, but this tag changes with them.
  setFlagsFromString("--interrupt-budget=100000");
  const other = cachedDataVersionTag();
  engineMakerOf("", searches);
  const chosen = cachedDataVersionTag();
  setFlagsFromString(`--interrupt-budget=${bytes}`);
  expect([chosen === other, chosen === cachedDataVersionTag()]).toEqual([false, true]);
});
