import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { nearMiss, randomPlain, reversedCopy } from "../testing/random-plain.ts";
import { encode } from "./encode.ts";
import { Hasher } from "./hash.ts";

function hashOf(value: unknown, hasher = new Hasher()): { readonly lo: number; readonly hi: number } | null {
  return hasher.hash(value) ? { lo: hasher.lo, hi: hasher.hi } : null;
}

describe("a hash", () => {
  test("is the same for values that differ only in the order of fields, whatever was hashed before", async () => {
    const hasher = new Hasher();
    await fc.assert(
      fc.property(randomPlain, (value) => {
        expect(hashOf(reversedCopy(value), hasher)).toEqual(hashOf(value));
      }),
    );
  });

  test("differs in both halves for values that differ in one small thing, and for each seed", async () => {
    const choices = fc.array(fc.nat(3), { maxLength: 4 });
    await fc.assert(
      fc.property(randomPlain, choices, (value, path) => {
        const hashes = [hashOf(value), hashOf(nearMiss(value, path)), hashOf(value, new Hasher(1))];
        for (const lane of ["lo", "hi"] as const) expect(new Set(hashes.map((hash) => hash?.[lane])).size).toBe(3);
      }),
    );
  });

  test.each<[unknown, number]>([
    [null, 44_026_584],
    ["", 1_889_051_840],
    [{}, -2_144_218_522],
    [false, -940_505_601],
    [true, -468_611_056],
  ])("of %j differs from that of %d, with which it shares a half", (value, number) => {
    expect(hashOf(value)?.lo).toBe(hashOf(number)?.lo);
    expect(hashOf(value)?.hi).not.toBe(hashOf(number)?.hi);
  });

  test.each<[string, unknown]>([
    ["undefined", undefined],
    ["a hole in a list", Array(1)],
    ["a fraction deep inside", [{ log: [0, { command: 1.5 }] }]],
    ["an inexact integer", 2 ** 53],
    ["a function", { f: () => 1 }],
    ["a symbol", Symbol("s")],
    ["a bigint", [1n]],
    ["an instance of a class", { m: new Map() }],
    [
      "a cycle",
      Object.defineProperty({}, "self", {
        enumerable: true,
        get(this: unknown) {
          return this;
        },
      }),
    ],
  ])("does not exist for %s, and neither does an encoding", (_, value) => {
    expect(hashOf(value)).toBeNull();
    expect(() => encode(value)).toThrow("plain data is");
  });
});

/**
 * Similar values, as protocols have them; a bad hash would make many of them collide. There are 2^17, so that with random
 * 32-bit halves 2 collisions are expected.
 */
function* alike(): Generator<Plain> {
  const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
  for (const a of range(32))
    for (const b of range(32))
      for (const c of range(16)) {
        yield [a, b, c];
        yield { term: a, index: b, node: c };
        yield { term: b, votes: [`n${a}`, `n${c}`], log: [] };
        yield { x: { lo: a, hi: b }, y: { lo: b, hi: a }, z: c };
        yield `${a} ${b} ${c}`;
        yield [[a], [[b]], { [`k${c}`]: a }];
        yield a * 2 ** 40 + b * 2 ** 20 + c;
        yield [a - 16, { x: b - 16, y: -c }, { x: -c, y: b - 16 }];
      }
}

test("each half of the hashes of similar values collides no more often than by chance", () => {
  const hasher = new Hasher();
  const lanes = { lo: new Set<number>(), hi: new Set<number>(), both: new Set<string>() };
  const encodings = new Set<string>();
  for (const value of alike()) {
    encodings.add(encode(value));
    hasher.hash(value);
    lanes.lo.add(hasher.lo);
    lanes.hi.add(hasher.hi);
    lanes.both.add(`${hasher.lo} ${hasher.hi}`);
  }
  expect(lanes.both.size).toBe(encodings.size);
  expect(encodings.size - lanes.lo.size).toBeLessThan(12);
  expect(encodings.size - lanes.hi.size).toBeLessThan(12);
});
