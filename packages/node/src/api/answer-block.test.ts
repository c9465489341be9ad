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
  const answer = whole(collected(pieces, expected * MEBIBYTE));
  expect(answer).toHaveLength(count);
  expect(Buffer.concat(answer).equals(Buffer.concat(pieces))).toBe(true);
});

test.each([
  ["alone", 1, 1, false],
  ["beside many others", 1, 40, true],
  ["very large", 40, 0, true],
  ["small, beside many others", 1 / 16, 40, false],
])("an answer gets memory from the system only if answers take much: %s", (_, mebibytes, all, hasBlock) => {
  const half = Buffer.alloc((mebibytes * MEBIBYTE) / 2, 1);
  const answer = whole(collected([half, half], mebibytes * MEBIBYTE, all * MEBIBYTE));
  const areBlocks = answer.map(({ buffer }) => buffer instanceof ArrayBuffer && buffer.resizable);
  expect(areBlocks).toEqual(hasBlock ? [true] : [false, false]);
});
