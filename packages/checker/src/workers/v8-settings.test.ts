import { availableParallelism } from "node:os";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { expect, test } from "vitest";
import { engineMakerOf } from "./fresh-engine.ts";
import { setUpForThread } from "./v8-settings.ts";

test.runIf(process.versions.v8.startsWith("11.")).each([
  ["a processor is spare", availableParallelism() - 1, 67_584],
  ["all processors search", availableParallelism(), 200_000],
  ["the number of searches is not given", undefined, 200_000],
])("when V8 optimizes a function if %s", (_, searches, bytes) => {
  // V8 does not tell its settings, but this tag changes with them.
  setFlagsFromString("--interrupt-budget=100000");
  const other = cachedDataVersionTag();
  engineMakerOf("", searches);
  const chosen = cachedDataVersionTag();
  setFlagsFromString(`--interrupt-budget=${bytes}`);
  expect([chosen === other, chosen === cachedDataVersionTag()]).toEqual([false, true]);
});

test.each([
  [10_000, 256],
  [200, 50],
  [-1, 0],
])("with %i MB free for each processor, a thread may fill %i before old garbage is collected", (free, megabytes) => {
  setFlagsFromString("--initial-old-space-size=7");
  const other = cachedDataVersionTag();
  setUpForThread(free * 2 ** 20 * availableParallelism());
  const chosen = cachedDataVersionTag();
  setFlagsFromString(`--initial-old-space-size=${megabytes}`);
  expect([chosen === other, chosen === cachedDataVersionTag()]).toEqual([false, true]);
});
