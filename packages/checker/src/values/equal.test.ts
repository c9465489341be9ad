import * as fc from "fast-check";
import { expect, test } from "vitest";
import { nearMiss, randomPlain, reversedCopy } from "../testing/random-plain.ts";
import { encode } from "./encode.ts";
import { compare, isEqual } from "./equal.ts";

test("plain values are equal if and only if their encodings are", async () => {
  const agrees = (a: unknown, b: unknown): boolean => isEqual(a, b) === (encode(a) === encode(b));
  const choices = fc.array(fc.nat(3), { maxLength: 4 });
  await fc.assert(
    fc.property(randomPlain, randomPlain, choices, (a, b, path) => {
      const miss = nearMiss(a, path);
      return agrees(a, b) && agrees(a, reversedCopy(a)) && agrees(a, miss) && agrees(miss, a);
    }),
    { numRuns: 500 },
  );
});

test("a record without a prototype equals one with it", () => {
  expect(isEqual(Object.assign(Object.create(null), { a: 1 }), { a: 1 })).toBe(true);
});

test("a value that is not plain equals only itself", () => {
  const make = [() => new Date(0), () => new Map(), () => () => 1, () => Number.NaN, () => Symbol("s")];
  for (const one of make) {
    expect(isEqual(one(), one())).toBe(false);
    expect(isEqual({ a: one() }, { a: one() })).toBe(false);
  }
  const date = new Date(0);
  expect(isEqual([date], [date])).toBe(true);
});

test("a value that is not plain equals only itself after an interrupted comparison too", () => {
  const failing = Object.defineProperty({}, "field", { enumerable: true, get: () => expect.fail("stopped") });
  expect(() => compare(failing, { field: 1 })).toThrow("stopped");
  expect(isEqual(new Map([[1, 2]]), new Map())).toBe(false);
});

test("a comparison of cycles ends", () => {
  const cycle = (): unknown => {
    const list: unknown[] = [];
    list.push(list);
    return list;
  };
  expect(isEqual(cycle(), cycle())).toBe(false);
});

test("a field that one record has and the other one inherits makes them different", () => {
  const own: unknown = JSON.parse('{"__proto__": {}, "x": 1}');
  expect(isEqual(own, { x: 1, y: 2 })).toBe(false);
  expect(isEqual({ x: 1, y: 2 }, own)).toBe(false);
  expect(isEqual({ toString: 1 }, { valueOf: 1 })).toBe(false);
  expect(isEqual(own, JSON.parse('{"x": 1, "__proto__": {}}'))).toBe(true);
});
