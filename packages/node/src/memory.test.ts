/** A member's garbage collector is set up while it runs, since Node's own flags would have to precede the command. */

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { growthOf } from "./memory.ts";

const MEMORY = fileURLToPath(new URL("memory.ts", import.meta.url));

/** The number that a script prints in a process of its own. */
function printedBy(script: string, ...flags: readonly string[]): number {
  const words = [...flags, "--import", "tsx", "--input-type=module", "--eval", script];
  return Number(
    execFileSync(process.execPath, words, { encoding: "utf8", cwd: fileURLToPath(new URL("..", import.meta.url)) }),
  );
}

/** The sizes of the space for new objects, in a process that keeps many of them for a while: `first` is the one after `setup`. */
function newSpaceIn(setup: string, printed: string, flags: readonly string[]): number {
  const script = `
    import { setImmediate as turn } from "node:timers/promises";
    import { getHeapSpaceStatistics } from "node:v8";
    import { letNewSpaceGrow, tuneCollector } from ${JSON.stringify(MEMORY)};
    ${setup}
    const size = () => {
      const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === "new_space");
      return space.space_used_size + space.space_available_size;
    };
    const first = size();
    let [kept, largest] = [[], first];
    for (let round = 0; round < 200; round++) {
      for (let at = 0; at < 5_000; at++) kept.push({ at, round });
      if (kept.length > 200_000) kept = [];
      await turn();
      largest = Math.max(largest, size());
    }
    console.log(${printed});`;
  // While V8 waits for a thread that marks old objects, it adds pages to the space: the busier the machine, the more.
  return printedBy(script, "--no-incremental-marking", ...flags);
}

/** The largest size in MiB. */
function newSpaceOf(setup: string, ...flags: readonly string[]): number {
  return newSpaceIn(setup, "largest / 1024 ** 2", flags);
}

test("the space for new objects does not grow during a start", () => {
  expect(newSpaceIn("tuneCollector();", "largest / first", [])).toBeCloseTo(1, 1);
});

test("the space for new objects stays small, with room for the requests of many clients", () => {
  expect(newSpaceOf("")).toBeGreaterThan(12);
  const size = newSpaceOf("tuneCollector(); letNewSpaceGrow(() => 0);");
  expect(size).toBeGreaterThan(6);
  expect(size).toBeLessThan(12);
});

test.each([
  { writes: 100, heap: 1024, isLarger: false },
  { writes: 300, heap: 1024, isLarger: true },
  { writes: 300, heap: 256, isLarger: false },
])("it is larger with $writes writes under way and a heap of $heap MiB: $isLarger", ({ writes, heap, isLarger }) => {
  const size = newSpaceOf(`tuneCollector(); letNewSpaceGrow(() => ${writes});`, `--max-old-space-size=${heap}`);
  expect(size > 12).toBe(isLarger);
});

test("the size that a user has set for it counts", () => {
  expect(newSpaceOf("tuneCollector(); letNewSpaceGrow(() => 0);", "--max-semi-space-size=16")).toBeGreaterThan(12);
});

/**
 * How many full collections there are while a third of the old objects is replaced, after `action`. A collection ends when V8's threads
 * have had their turn, so the script waits for the `awaited` ones. No other begins then, since it keeps no more objects.
 */
function collectionsAfter(action: string, awaited = 0): number {
  const script = `
    import { setTimeout as pause, setImmediate as turn } from "node:timers/promises";
    import { onReleased, tuneCollector } from ${JSON.stringify(MEMORY)};
    import { onFullCollection } from ${JSON.stringify(MEMORY.replace("memory", "full-collections"))};
    tuneCollector();
    const part = () => Array.from({ length: 10_000 }, (_, at) => ({ at, own: [at] }));
    const parts = Array.from({ length: 90 }, part);
    let collections = 0;
    gc();
    for (let round = 0; round < 20; round++) await turn();
    onFullCollection(() => (collections += 1));
    ${action}
    for (let round = 0; round < 300; round++) {
      if (round % 10 === 0) parts[round / 10] = part();
      await turn();
    }
    while (collections < ${awaited} && process.uptime() < 20) await pause(10);
    for (let round = 0; round < 20; round++) await turn();
    console.log(collections);`;
  return printedBy(script, "--expose-gc", "--no-memory-reducer");
}

test("a full collection begins early if much has become unused", () => {
  expect(collectionsAfter("")).toBe(0);
  expect(collectionsAfter("onReleased(100);")).toBe(0);
  expect(collectionsAfter("onReleased(1e9);", 1)).toBe(1);
});

test("a small heap may grow by more per cent than a large one", () => {
  expect([10, 48, 96, 1_000].map((mebibytes) => growthOf(mebibytes * 1024 ** 2))).toEqual([150, 100, 50, 30]);
});

/** The last value that V8 was given for a setting, after `setup` and a full collection. */
function settingAfter(setup: string, name: string): number {
  const script = `
    import { syncBuiltinESMExports } from "node:module";
    import { setImmediate as turn } from "node:timers/promises";
    import v8 from "node:v8";
    import { letHeapGrow, onReleased, tuneCollector } from ${JSON.stringify(MEMORY)};
    import { onFullCollection } from ${JSON.stringify(MEMORY.replace("memory", "full-collections"))};
    const flags = [];
    v8.setFlagsFromString = (flag) => flags.push(flag);
    syncBuiltinESMExports();
    ${setup}
    let isCollected = false;
    onFullCollection(() => (isCollected = true));
    gc();
    while (!isCollected) await turn();
    console.log(flags.findLast((flag) => flag.startsWith("--${name}=")).split("=")[1]);`;
  return printedBy(script, "--expose-gc");
}

test("the growth follows the heap's size only after the start", () => {
  expect(settingAfter("tuneCollector();", "heap-growing-percent")).toBe(50);
  expect(settingAfter("tuneCollector(); letHeapGrow();", "heap-growing-percent")).toBe(150);
});

test("only one full collection begins early", () => {
  expect(settingAfter("onReleased(1e9);", "incremental-marking-soft-trigger")).toBe(0);
});
