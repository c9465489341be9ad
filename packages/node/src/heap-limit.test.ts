import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { afterEach, expect, test, vi } from "vitest";
import { oldSpaceBytes } from "./heap-limit.ts";
import { memoryShares } from "./memory.ts";

const MIB = 1024 * 1024;
const LIMIT = getHeapStatistics().heap_size_limit / MIB;
const { execArgv } = process;

afterEach(() => {
  process.execArgv = execArgv;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** The size in MiB with these flags. */
function sizeWith(variable: string, ...words: readonly string[]): number {
  vi.stubEnv("NODE_OPTIONS", variable);
  process.execArgv = [...words];
  return oldSpaceBytes() / MIB;
}

test("without flags the whole limit counts", () => {
  expect([sizeWith(""), sizeWith("--max-old-space-size=0")]).toEqual([LIMIT, LIMIT]);
});

test("the last size counts, and the command line comes after the variable", () => {
  expect(sizeWith("--max-old-space-size=200 --max_old_space_size=100")).toBe(100);
  expect(sizeWith('--max-old-space-size="100"')).toBe(100);
  expect(sizeWith("--max-old-space-size=100", "--max-old-space-size=200")).toBe(200);
});

test("a variable that was set after the start can't raise the limit", () => {
  expect(sizeWith("--max-old-space-size=10000000")).toBe(LIMIT);
});

test("a percentage comes before a size, and is of the container's memory", () => {
  const constrained = vi.spyOn(process, "constrainedMemory").mockReturnValue(400 * MIB);
  expect(sizeWith("--max-old-space-size-percentage 50", "--max-old-space-size=100")).toBe(200);
  expect(sizeWith("--max-old-space-size-percentage=250e-1")).toBe(100);
  constrained.mockReturnValue(0);
  expect(sizeWith("--max-old-space-size-percentage=0.5")).toBe(Math.min(LIMIT, Math.floor(totalmem() / 200 / MIB)));
});

test("the space that the user has given to new objects does not count", () => {
  expect(sizeWith("--max-semi-space-size=20")).toBe(LIMIT - 3 * 32);
});

test("a member's shares depend on the size that the user has set, and not on Node's version", () => {
  sizeWith("--max-old-space-size=128");
  expect(memoryShares()).toEqual(memoryShares(176 * MIB));
});
