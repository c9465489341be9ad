import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

/** So small that V8's own limit, which includes the space for new objects, is far above it. */
const HEAP_MIB = 100;

/** This runs in a separate process with a small heap. It fills a part of the heap, then more, and then releases everything. */
const PROGRAM = `
  import { constants, PerformanceObserver } from "node:perf_hooks";
  import { getHeapStatistics } from "node:v8";
  import { heapFullMs } from ${JSON.stringify(new URL("./heap.ts", import.meta.url).href)};
  const said = [heapFullMs() > 0];
  const held = [];
  // A list takes 2 MB. V8 ends a process that collects garbage again and again near the limit, so this does it once for each share.
  const fill = (share) => {
    gc();
    for (let room = share * ${HEAP_MIB} * 2 ** 20 - getHeapStatistics().used_heap_size; room > 0; room -= 2_000_000) held.push(new Array(250_000).fill(0.5));
  };
  const isMajor = (entry) => entry.detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
  // Collects garbage. Observers are told in the order in which they began, so heapFullMs knows of it before this one does.
  const say = async () => {
    await new Promise((resolve) => {
      // The process would not wait for an observer.
      const busy = setInterval(() => undefined, 1_000);
      const observer = new PerformanceObserver((list) => {
        if (!list.getEntries().some(isMajor)) return;
        observer.disconnect();
        clearInterval(busy);
        resolve();
      });
      observer.observe({ entryTypes: ["gc"] });
      gc();
    });
    said.push(heapFullMs() > 0);
  };
  fill(0.6);
  await say();
  fill(0.8);
  await say();
  held.length = 0;
  await say();
  console.log(JSON.stringify(said));
`;

test("the heap counts as full if little is free after a garbage collection, and no longer once there is space", () => {
  const flags = `--expose-gc --max-old-space-size=${HEAP_MIB} --import tsx --input-type=module --eval`.split(" ");
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, PROGRAM], { encoding: "utf8" });
  expect(stderr).toBe("");
  expect(JSON.parse(stdout)).toEqual([false, false, true, false]);
});
