import { expect, test } from "vitest";
import { memoryShares } from "../../memory.ts";
import { answerBytesOf } from "./sessions.ts";

const MIB = 1024 * 1024;

test("the answers of sessions get at most an eighth of the heap, unless the operator sets their limit", () => {
  expect(answerBytesOf(128 * MIB, memoryShares(4096 * MIB))).toBe(128 * MIB);
  expect(answerBytesOf(128 * MIB, memoryShares(256 * MIB + 1))).toBe(32 * MIB);
  expect(answerBytesOf(100 * MIB, memoryShares(256 * MIB))).toBe(100 * MIB);
});
