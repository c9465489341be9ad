import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { ChunkFiles } from "../disk/chunk-files.ts";
import { emptyCursor } from "./system.ts";
import { Frontier } from "./frontier.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-frontier-"));
afterAll(() => rmSync(folder, { recursive: true }));

const lane = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
/** Long records, so that a few dozen of them fill several chunks of 2^18 words. */
const operation = fc.oneof(
  fc.record({
    length: fc.oneof(fc.nat(5), fc.nat(100_000), fc.integer({ min: 2 ** 18 - 4, max: 2 ** 18 + 4 })),
    lo: lane,
    hi: lane,
  }),
  fc.constant("shift" as const),
  fc.constant("moveToFiles" as const),
  // Reserves space for a state that turns out to be known and is not pushed.
  fc.record({ unused: fc.oneof(fc.nat(5_000), fc.nat(2 ** 18)) }),
);

function push(frontier: Frontier, words: Int32Array, length: number, lo: number, hi: number): void {
  // Reserves more than is needed, as the search does when it does not know a state's length yet.
  frontier.reserve(length + (lo & 7));
  frontier.words.set(words.subarray(0, length), frontier.at);
  frontier.push(length, lo, hi, { asleep: lo ^ hi, needsComparison: lo, asleepOptions: ~hi, histories: hi });
}

test("is first in, first out, across chunks in memory and in files, and with records longer than a chunk", async () => {
  const words = new Int32Array(2 ** 19);
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 60, size: "max" }), (operations) => {
      const frontier = new Frontier();
      let files: ChunkFiles | null = null;
      const model: { length: number; lo: number; hi: number; mark: number }[] = [];
      let mark = 0;
      const cursor = emptyCursor();
      const shifts = (): boolean => {
        const expected = model.shift();
        if (expected === undefined) return frontier.size === 0;
        frontier.shift(cursor);
        const { length, lo, hi } = expected;
        if (cursor.length !== length || cursor.lo !== lo || cursor.hi !== hi) return false;
        const ends = length === 0 ? [] : [cursor.words[cursor.at], cursor.words[cursor.at + length - 1]];
        return ends.every((word) => word === expected.mark);
      };
      for (const step of operations) {
        if (step === "shift") {
          if (!shifts()) return false;
          continue;
        }
        if (step === "moveToFiles") {
          files ??= new ChunkFiles(folder);
          frontier.moveTo(files);
          continue;
        }
        if ("unused" in step) {
          frontier.reserve(step.unused);
          continue;
        }
        words[0] = ++mark;
        if (step.length > 0) words[step.length - 1] = mark;
        push(frontier, words, step.length, step.lo, step.hi);
        model.push({ ...step, mark });
        if (frontier.size !== model.length) return false;
      }
      while (model.length > 0) if (!shifts()) return false;
      return frontier.size === 0;
    }),
    { numRuns: 60 },
  );
});

test("states that are taken out leave the others in their order", async () => {
  const state = fc.record({ length: fc.nat(5), lo: lane, hi: lane, stays: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(state), fc.boolean(), (states, isSaved) => {
      const written = new Frontier();
      written.reserve(2_000);
      for (const { length, lo, hi, stays } of states) {
        const { at } = written;
        push(written, new Int32Array(length).fill(lo), length, lo, hi);
        if (!stays) written.drop(at);
      }
      const frontier = isSaved ? new Frontier() : written;
      if (isSaved) frontier.load(written.save(), written.size);
      const cursor = emptyCursor();
      for (const { length, lo, hi } of states.filter(({ stays }) => stays)) {
        frontier.shift(cursor);
        const words = cursor.words.subarray(cursor.at, cursor.at + cursor.length);
        expect([cursor.length, cursor.lo, cursor.hi, ...words]).toEqual([length, lo, hi, ...Array(length).fill(lo)]);
      }
      expect(frontier.size).toBe(0);
    }),
  );
});

test("chunks are reused after they were read", () => {
  const frontier = new Frontier();
  const words = new Int32Array(1000).fill(-1);
  const cursor = emptyCursor();
  push(frontier, words, 1000, 0, 0);
  for (let n = 0; n < 5_000; n++) {
    push(frontier, words, 1000, n, -n);
    frontier.shift(cursor);
  }
  expect(frontier.size).toBe(1);
  expect(frontier.bytesMax).toBeLessThanOrEqual(2 * 2 ** 20);
});
