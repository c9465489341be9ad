/** Compares received chunks with an array. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { allChunks, chunkCount, NO_CHUNKS, withChunks } from "./index.ts";
import type { ReceivedChunks } from "./index.ts";

/** The number of chunks that are in the list `chunks`. */
const LISTED = 1024;

function numbers(from: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => from + at);
}

/** The chunks 0, 1, 2 and so on, which arrived in parts of these sizes. */
function arrived(sizes: readonly number[]): ReceivedChunks {
  return sizes.reduce((received, size) => withChunks(received, numbers(chunkCount(received), size)), NO_CHUNKS);
}

test("all chunks are there in their order, whatever their number and their parts", async () => {
  const sizes = fc.array(fc.oneof(fc.nat(3), fc.nat(700), fc.constantFrom(LISTED - 1, LISTED, LISTED + 1)), {
    maxLength: 8,
  });
  await fc.assert(
    fc.property(sizes, (parts) => {
      const count = parts.reduce((sum, size) => sum + size, 0);
      const received = arrived(parts);
      expect(chunkCount(received)).toBe(count);
      expect(allChunks(received)).toEqual(numbers(0, count));
      expect(received).toStrictEqual(arrived([count]));
    }),
    { numRuns: 50 },
  );
});

test("programs find up to 1,024 chunks in one list, and nothing else", () => {
  expect(NO_CHUNKS).toStrictEqual({ chunks: [] });
  expect(arrived([1, 1])).toStrictEqual({ chunks: [0, 1] });
  expect(arrived([LISTED])).toStrictEqual({ chunks: numbers(0, LISTED) });
  expect(arrived([LISTED, 1])).toStrictEqual({
    chunks: numbers(0, LISTED),
    later: { before: LISTED, entries: [LISTED] },
  });
});

test("another chunk leaves the list of the first ones as it is", () => {
  const received = arrived([LISTED]);
  const next = withChunks(withChunks(received, ["x"]), ["y"]);
  expect(next.chunks).toBe(received.chunks);
  expect(allChunks(next)).toEqual([...numbers(0, LISTED), "x", "y"]);
  expect(allChunks(received)).toEqual(numbers(0, LISTED));
});
