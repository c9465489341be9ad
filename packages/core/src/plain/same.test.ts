import { expect, test, vi } from "vitest";
import type { Plain } from "./plain.ts";
import { isSame } from "./same.ts";

const bytes = (...numbers: readonly number[]): Uint8Array => Uint8Array.from(numbers);

test.each<[Plain, Plain, boolean]>([
  [{ a: 1, b: [{ c: "x" }] }, { b: [{ c: "x" }], a: 1 }, true],
  [{ a: 1, b: [{ c: "x" }] }, { a: 1, b: [{ c: "y" }] }, false],
  [{ a: { b: 1 } }, { a: { b: 2 } }, false],
  [{ a: 1 }, { a: 1, b: 1 }, false],
  [{ a: 1 }, { toString: 1 }, false],
  [[1, 2], [1, 2], true],
  [[1, 2], [1], false],
  [[], {}, false],
  [null, {}, false],
  [bytes(1, 2), bytes(1, 2), true],
  [bytes(1, 2), bytes(1, 3), false],
  [bytes(1), [1], false],
])("%j and %j are the same: %s", (a, b, expected) => {
  expect(isSame(a, b)).toBe(expected);
  expect(isSame(b, a)).toBe(expected);
});

test("byte strings are compared in place, since a list of their bytes takes many times their memory", () => {
  const [a, b] = [new Uint8Array(1000), new Uint8Array(1000)];
  const iterations = [a, b].map((value) => vi.spyOn(value, Symbol.iterator));
  expect(isSame(a, b)).toBe(true);
  expect(isSame(a, new Uint8Array(1001))).toBe(false);
  b[999] = 1;
  expect(isSame(a, b)).toBe(false);
  for (const iteration of iterations) expect(iteration).not.toHaveBeenCalled();
});
