import { availableParallelism } from "node:os";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { expect, test } from "vitest";
import { setUpForThread } from "./v8-settings.ts";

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
