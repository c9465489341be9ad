import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

/** `fill` adds young lists until so much is in use, and `settle` makes them old. */
const script = (steps: string): string => `
  import { GCProfiler } from "node:v8";
  import { collectGarbage, heapUse, isHeapFull } from ${JSON.stringify(new URL("heap.ts", import.meta.url).href)};
  const lists = (globalThis.lists = []);
  const fill = (mebibytes, areKept = true) => {
    while (heapUse().usedBytes < mebibytes * 2 ** 20) lists[areKept ? lists.length : 0] = new Array(10_000).fill(0);
  };
  const settle = () => [collectGarbage(), collectGarbage()];
  fill(160);
  settle();
  ${steps}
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

/** Whether the heap is full after these steps, as it is from 192 MiB on, and the collections that the answer took. */
function askedAfter(steps: string): unknown {
  const words = [...FLAGS, "--input-type=module", "--eval", script(steps)];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" }));
}

test("young garbage is collected without a look at the old objects", () => {
  expect(askedAfter("fill(200, false);")).toEqual({ isFull: false, collections: ["Scavenge"] });
});

test("live values fill the heap, also if they are young", () => {
  expect(askedAfter("fill(200);")).toMatchObject({ isFull: true });
});

test("a search gets no more room because an earlier one has filled the heap", () => {
  const earlier = "fill(200); isHeapFull(); lists.length = 0; settle(); isHeapFull();";
  expect(askedAfter(`${earlier} fill(160); settle(); fill(197);`)).toMatchObject({ isFull: true });
});
