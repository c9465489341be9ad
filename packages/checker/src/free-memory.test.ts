import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { VisitedSet } from "./engine/visited-set.ts";
import { freeMemory, hasMemoryFor, isMemoryFull } from "./free-memory.ts";
import { functionOf, model } from "./model/model.ts";
import { run } from "./run.ts";

/** The free swap space that the system reports. A replaced module would not reach code that earlier tests have loaded. */
let swapKilobytes = 0;
beforeEach(() => {
  const read = fs.readFileSync;
  const readFileSync = (...[file, options]: Parameters<typeof read>) =>
    file === "/proc/meminfo" ? `SwapFree: ${swapKilobytes} kB\n` : read(file, options);
  vi.spyOn(fs, "readFileSync").mockImplementation(readFileSync);
  syncBuiltinESMExports();
});

/** As in a container that lets this process have so many bytes more. What other tests use or free meanwhile does not count. */
function leave(bytes: number): void {
  const used = process.memoryUsage.rss();
  vi.spyOn(process.memoryUsage, "rss").mockReturnValue(used);
  vi.spyOn(process, "constrainedMemory").mockReturnValue(used + bytes);
}
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  swapKilobytes = 0;
});

test("a container's limit counts, and none does not", () => {
  leave(1_000_000);
  expect(freeMemory()).toBeLessThan(100_000_000);
  vi.spyOn(process, "constrainedMemory").mockReturnValue(0);
  expect(freeMemory()).toBeGreaterThan(0);
});

// Only Linux ends processes for their memory.
test.runIf(process.platform === "linux")("a search ends before the system would end its process", async () => {
  leave(0);
  const keys = ["a", "b", "c", "d", "e", "f"];
  const grid = model(
    { at: functionOf(keys, 0) },
    {
      actions: (action) => ({
        go: action({ key: keys }, ({ at }, { key }) =>
          (at[key] ?? 0) < 9 ? { at: { [key]: (at[key] ?? 0) + 1 } } : undefined,
        ),
      }),
      deadlock: "allowed",
    },
  );
  const result = await run(grid);
  expect([result.verdict, result.limit]).toEqual(["incomplete", "memory"]);
  expect(result.fullHeap).toBeUndefined();
});

test.runIf(process.platform === "linux")("a set that has no memory to grow keeps what it has", () => {
  const set = new VisitedSet(7_000_000);
  const fill = (): void => {
    for (let n = set.size; ; n++) set.add(n, Math.imul(n, 0x9e3779b1));
  };
  leave(50_000_000);
  expect(fill).toThrow(/allocation/);
  expect([set.has(1, 0x9e3779b1 | 0), set.size]).toEqual([true, 5_600_001]);
  set.reserve(50_000_000);
  expect(set.tables.capacity).toBe(7_000_000);
});

test.runIf(process.platform === "linux")("a set that has no memory for its reserved size grows as usual", () => {
  const set = new VisitedSet();
  set.reserve(50_000_000);
  leave(50_000_000);
  for (let n = 0; n < 900_000; n++) set.add(n, Math.imul(n, 0x9e3779b1));
  expect([set.size, set.tables.capacity]).toEqual([900_000, Math.ceil(1.4 * 2 ** 20)]);
});

test.runIf(process.platform === "linux")("memory that can be moved to the disk is not full", () => {
  leave(0);
  expect([isMemoryFull(), hasMemoryFor(1_000_000_000)]).toEqual([true, false]);
  swapKilobytes = 2_000_000;
  expect([isMemoryFull(), hasMemoryFor(1_000_000_000)]).toEqual([false, true]);
});

// Here the real use counts, since it has to fall. So the test has its own process: that of this file keeps the memory of earlier ones.
test.runIf(process.platform === "linux")("garbage does not end a search", () => {
  const program = `
    import fs from "node:fs";
    import { syncBuiltinESMExports } from "node:module";
    import { hasMemoryFor, isMemoryFull } from ${JSON.stringify(new URL("free-memory.ts", import.meta.url))};
    // Without swap space.
    fs.readFileSync = () => "";
    syncBuiltinESMExports();
    const allowWhatIsUsed = () => {
      const garbage = new Uint8Array(300_000_000).fill(1);
      const used = process.memoryUsage.rss();
      process.constrainedMemory = () => used;
      return garbage.length;
    };
    allowWhatIsUsed();
    console.log(String(isMemoryFull()));
    allowWhatIsUsed();
    console.log(String(hasMemoryFor(100_000_000)));`;
  const words = ["--single-threaded-gc", "--input-type=module", "--eval", program];
  expect(execFileSync(process.execPath, words, { encoding: "utf8" })).toBe("false\ntrue\n");
});
