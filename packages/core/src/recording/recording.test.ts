/** Compares digests and the JSON of recordings with the encoding of the conformance suite. */

import { hash } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decode, encode } from "../plain/encoding.ts";
import { append, emptyLog } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import { asPlain, digester, fromJson, toJson } from "./index.ts";

const text = fc.string({ unit: "binary", maxLength: 200 });
const plain = fc.letrec<{ value: Plain }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, false, 0, -1, 2 ** 53 - 1, "", "\ud800", "~", "#00", "[]"),
    fc.maxSafeInteger(),
    text,
    fc.uint8Array({ maxLength: 80 }),
    fc.array(tie("value"), { maxLength: 6 }),
    fc.dictionary(fc.oneof(fc.constantFrom("#", "##", "a", "b", "__proto__"), text), tie("value"), { maxKeys: 5 }),
  ),
})).value;

function sha256(content: string | Uint8Array): string {
  return hash("sha256", content, "base64url").slice(0, 16);
}

test("values are restored unchanged from JSON", async () => {
  const property = fc.property(plain, (value) => {
    expect(encode(fromJson(JSON.parse(JSON.stringify(toJson(value)))))).toBe(encode(value));
  });
  await fc.assert(property);
});

test("two values have the same digest and text if and only if they are equal", async () => {
  const { digest, text: textOf } = digester(sha256);
  const byDigest = new Map<string, string>();
  const byText = new Map<string, string>();
  const property = fc.property(plain, (value) => {
    const encoding = encode(value);
    for (const [of, known] of [
      [digest, byDigest],
      [textOf, byText],
    ] as const) {
      expect(of(decode(encoding))).toBe(of(value));
      expect(known.get(of(value)) ?? encoding).toBe(encoding);
      known.set(of(value), encoding);
    }
  });
  await fc.assert(property, { numRuns: 1000 });
});

test("the order of fields and the identity of objects do not matter, one deep difference does", () => {
  const { digest } = digester(sha256);
  const deep = (last: string): Plain => ({
    list: Array.from({ length: 50 }, (_, at) => ({ at, text: "x".repeat(at) })),
    last,
  });
  expect(digest({ b: 1, a: deep("x") })).toBe(digest({ a: deep("x"), b: 1 }));
  expect(digest({ b: 1, a: deep("x") })).not.toBe(digest({ b: 1, a: deep("y") }));
});

test("the digest of a growing log costs only as much as the new entries", () => {
  let calls = 0;
  const { digest } = digester((content) => {
    calls += 1;
    return sha256(content);
  });
  const entry = (at: number): Plain => ({ term: 1, command: "x".repeat(100 + (at % 7)) });
  const log = append(
    emptyLog<Plain>(),
    Array.from({ length: 10_000 }, (_, at) => entry(at)),
  );
  digest(log);
  const before = calls;
  digest(append(log, [entry(5)]));
  // The new entry, its command, and a list and a node on each of three levels.
  expect(calls - before).toBeLessThanOrEqual(8);
});

test("a value that is not plain has neither", () => {
  const { digest } = digester(sha256);
  const wrong: unknown = { a: [undefined] };
  expect(() => digest(wrong as Plain)).toThrow("undefined is not plain");
  expect(() => digest(0.5)).toThrow("0.5 is not a safe integer");
  expect(() => asPlain(new Map())).toThrow("an instance of Map");
  expect(() => asPlain({ at: () => 1 })).toThrow(".at is a function");
  expect(() => fromJson(0.5)).toThrow("not a safe integer");
});
