import { expect, test } from "vitest";
import { whole } from "../store/slices.ts";
import { collected } from "./answer-block.ts";

const MEBIBYTE = 1024 ** 2;

test.each([
  ["few bytes", 1, 4],
  ["as many as expected", 61, 1],
  ["fewer", 100, 1],
  // The last piece would still fit into the block.
  ["more", 42, 3],
])("the pieces of an answer keep their order: %s", (_, expected, count) => {
  const pieces = [20, 20, 20, 1].map((mebibytes, at) => Buffer.alloc(mebibytes * MEBIBYTE, at + 1));
  const answer = whole(collected(pieces, { bytes: expected * MEBIBYTE, keys: 4, allBytes: 0 }));
  expect(answer).toHaveLength(count);
  expect(Buffer.concat(answer).equals(Buffer.concat(pieces))).toBe(true);
});

test.each([
  ["alone", 1, 5_000, 1, false],
  ["beside many others", 1, 5_000, 40, true],
  ["of values of 1 KiB, beside many others", 1, 900, 40, true],
  ["of large values, beside many others", 1, 100, 40, false],
  ["short, beside many others", 1 / 16, 5_000, 40, false],
  ["very large", 32, 100, 0, true],
])("whether an answer gets its memory from the system: %s", (_, mebibytes, keys, all, hasBlock) => {
  const half = Buffer.alloc((mebibytes * MEBIBYTE) / 2, 1);
  const answer = whole(collected([half, half], { bytes: mebibytes * MEBIBYTE, keys, allBytes: all * MEBIBYTE }));
  const areBlocks = answer.map(({ buffer }) => buffer instanceof ArrayBuffer && buffer.resizable);
  expect(areBlocks).toEqual(hasBlock ? [true] : [false, false]);
});
