import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Plain } from "./plain.ts";
import { decode, encode } from "./encoding.ts";
import { plainFault } from "./fault.ts";
import { copy, frozenCopy } from "./copy.ts";
import { difference } from "./difference.ts";

const bytes = fc.uint8Array({ maxLength: 4 });
/** Names that a careless encoding confuses or loses. */
const field = fc.oneof(fc.constantFrom("#", "##", "__proto__", "constructor", "0", ""), fc.string());

const { plain } = fc.letrec<{ plain: Plain }>((tie) => ({
  plain: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    fc.oneof(fc.constant(null), fc.boolean(), fc.maxSafeInteger(), fc.string(), bytes),
    fc.array(tie("plain"), { maxLength: 4 }),
    fc.dictionary(field, tie("plain"), { maxKeys: 4 }),
  ),
}));

/** The same value with the fields of its records in reverse order. */
function reversed(value: Plain): Plain {
  if (value === null || typeof value !== "object" || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return (value as readonly Plain[]).map(reversed);
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([name, part]) => [name, reversed(part)]),
  );
}

describe("plain values", () => {
  test("survive encoding and decoding", async () => {
    await fc.assert(fc.property(plain, (value) => difference(decode(encode(value)), value) === null));
  });

  test("have one encoding, whatever the order of their fields", async () => {
    await fc.assert(fc.property(plain, (value) => encode(reversed(value)) === encode(value)));
  });

  test("have different encodings exactly if they differ", async () => {
    await fc.assert(
      fc.property(plain, plain, (one, other) => (difference(one, other) === null) === (encode(one) === encode(other))),
    );
  });

  test("are equal to their copies, which share no objects with them", async () => {
    await fc.assert(
      fc.property(plain, (value) => {
        const copied = frozenCopy(value);
        const isObject = typeof value === "object" && value !== null;
        return (
          difference(copied, value) === null && (copied !== value || !isObject) && encode(copied) === encode(value)
        );
      }),
    );
  });
});

const cycle: Record<string, unknown> = {};
cycle["next"] = [cycle];

describe("a value that is not plain is reported with its place", () => {
  test.each([
    ["", "undefined", undefined],
    ["", "a function", () => 0],
    [".log[1].at", "0.5, not an integer", { log: [0, { at: 0.5 }] }],
    [".n", "NaN, not an integer", { n: Number.NaN }],
    [".n", "9007199254740992, an integer too large to be exact", { n: 2 ** 53 }],
    [".n", "a bigint", { n: 1n }],
    [".m", "an instance of Map", { m: new Map() }],
    [".next[0]", "a cycle", cycle],
    ["[0]", "a record with a symbol for a field", [{ [Symbol("brand")]: 1 }]],
    [".list", "an array with fields of its own", { list: Object.assign([1], { extra: 1 }) }],
  ])("at %j: %s", (path, found, value) => {
    expect(plainFault(value)).toEqual({ path, found });
    const place = path === "" ? "the value" : path;
    expect(() => encode(value)).toThrow(new TypeError(`Only plain values can be encoded: ${place} is ${found}.`));
  });

  test("an object in two places is not a cycle", () => {
    const shared = { n: 1 };
    expect(plainFault([shared, shared])).toBe(null);
  });

  test("a value without an end is a fault", () => {
    const endless = (): object => ({
      get next() {
        return endless();
      },
    });
    expect(plainFault(endless())).toEqual({ path: "", found: "nested more than 100000 deep" });
  });
});

describe("difference", () => {
  test.each([
    [".votes[1].round", { votes: [1, { round: 1 }] }, { votes: [1, { round: 2 }] }],
    [".a", { a: 1 }, { b: 1 }],
    ["the whole value", { a: 1 }, { a: 1, b: 1 }],
    [".bytes", { bytes: Uint8Array.of(1, 2) }, { bytes: Uint8Array.of(1, 3) }],
    [".bytes", { bytes: Uint8Array.of(1) }, { bytes: [1] }],
    ["the whole value", [], {}],
    ["the whole value", null, {}],
  ])("is at %s", (place, one, other) => {
    expect(difference(one, other)).toBe(place);
  });
});

test("a copy contains values that are not plain unchanged", () => {
  const map = new Map();
  expect(copy({ map }).map).toBe(map);
});
