import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

/** Adds young lists to old ones until the heap looks full. Prints whether it is, and the collections that the answer took. */
const script = (areKept: boolean): string => `
  import { GCProfiler } from "node:v8";
  import { collectGarbage, heapUse, isHeapFull } from ${JSON.stringify(new URL("heap.ts", import.meta.url).href)};
  const lists = (globalThis.lists = []);
  const fill = (mebibytes, areKept) => {
    while (heapUse().usedBytes < mebibytes * 2 ** 20) lists[areKept ? lists.length : 0] = new Array(10_000).fill(0);
  };
  fill(160, true);
  collectGarbage();
  collectGarbage();
  fill(200, ${areKept});
  const profiler = new GCProfiler();
  profiler.start();
  const isFull = isHeapFull();
  console.log(JSON.stringify({ isFull, collections: profiler.stop().statistics.map(({ gcType }) => gcType) }));`;

/** There is room for all young lists, and what V8 collects does not depend on the speed of its threads. */
const FLAGS = [
  "--max-old-space-size=256",
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--initial-old-space-size=256",
  "--no-incremental-marking",
  "--predictable",
];

function asked(areKept: boolean): unknown {
  const words = [...FLAGS, "--input-type=module", "--eval", script(areKept)];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" }));
}

test("young garbage is collected without a look at the old objects", () => {
  expect(asked(false)).toEqual({ isFull: false, collections: ["Scavenge"] });
});

test("live values fill the heap, also if they are young", () => {
  expect(asked(true)).toMatchObject({ isFull: true });
});
