import { isDeepStrictEqual } from "node:util";
import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CodecError, decode, decodeSeries, DEPTH_MAX, encode, encodeSeries, VALUES_MAX } from "./codec.ts";

const text = fc.oneof(
  fc.string({ unit: "grapheme", maxLength: 80 }),
  // Any code units, including lone surrogates.
  fc.array(fc.integer({ min: 0, max: 0xffff }), { maxLength: 80 }).map((units) => String.fromCharCode(...units)),
  fc.array(fc.integer({ min: 0, max: 0xff }), { maxLength: 300 }).map((units) => String.fromCharCode(...units)),
  fc.constantFrom("__proto__", "constructor", "toString", ""),
);
const { plain } = fc.letrec<{ plain: Plain }>((tie) => ({
  plain: fc.oneof(
    { depthSize: "medium" },
    fc.constantFrom<Plain[]>(null, true, false),
    fc.maxSafeInteger().map((value) => (value === 0 ? 0 : value)),
    fc.integer({ min: -130, max: 130 }).map((value) => (value === 0 ? 0 : value)),
    text,
    fc.uint8Array({ maxLength: 200 }),
    fc.array(tie("plain"), { maxLength: 5 }),
    fc.array(fc.tuple(text, tie("plain")), { maxLength: 5 }).map((fields) => Object.fromEntries(fields)),
  ),
}));

/** Vitest's own comparison misinterprets a field named `constructor`, and is slow for megabytes. */
function expectSame(found: Plain, expected: Plain): void {
  if (!isDeepStrictEqual(found, expected)) expect(found).toStrictEqual(expected);
  expect(isDeepStrictEqual(found, expected)).toBe(true);
}

function nested(depth: number): Plain {
  let value: Plain = 1;
  for (let i = 0; i < depth; i++) value = i % 2 === 0 ? [value] : { value };
  return value;
}

test("a decoded value equals the encoded one, and shares no memory with the bytes", async () => {
  await fc.assert(
    fc.property(plain, (value) => {
      const bytes = encode(value);
      const read = decode(bytes);
      bytes.fill(0xff);
      expectSame(read, value);
    }),
    { numRuns: 2_000 },
  );
});

test.each([0, 63, 64, 127, 128, 2 ** 31, 2 ** 32, 2 ** 53 - 1, -1, -64, -(2 ** 31) - 1, -(2 ** 53) + 1])(
  "the integer %d is exact",
  (value) => {
    expect(decode(encode(value))).toBe(value);
  },
);

test.each([0, 24, 25, 63, 64, 65_535, 200_000])("strings of %d code units are exact, narrow and wide", (length) => {
  for (const unit of ["a", "\xff", "\u0100", "\ud800"]) {
    expect(decode(encode(unit.repeat(length))) === unit.repeat(length)).toBe(true);
  }
});

test("strings that differ only in the middle are distinguished, and values can be parts of longer bytes", () => {
  const alike = Array.from({ length: 300 }, (_, number) => `key/${String(number).padStart(4, "0")}/end`);
  expect(decode(encode(alike))).toStrictEqual(alike);
  const records = alike.map((name) => ({ [name]: name }));
  expect(decode(encode(records))).toStrictEqual(records);
  const [one, other] = [encode(alike), encode(records)];
  const both = Buffer.concat([one, other]);
  expect(decode(both, 0, one.length)).toStrictEqual(alike);
  expect(decode(both, one.length)).toStrictEqual(records);
  expect(() => decode(both, 0, one.length - 1)).toThrow(`of ${one.length - 1}`);
  expect(() => decode(both, 0, one.length + 1)).toThrow("bytes after the value");
});

test("more names than the cache has are still written once each", () => {
  const many = Object.fromEntries(Array.from({ length: 11_000 }, (_, number) => [`field ${number}`, number]));
  for (let round = 0; round < 3; round++) expect(decode(encode([many, many]))).toStrictEqual([many, many]);
  const twice = Uint8Array.from([8, 2, 9, 1, 0, 0x81, 0x61, 0, 9, 1, 0, 0x81, 0x61, 0]);
  expect(() => decode(twice)).toThrow("comes as a new one twice");
});

test("a name is not predicted from one that has left the cache", () => {
  const many = Object.fromEntries(Array.from({ length: 11_000 }, (_, number) => [`name ${number}`, number]));
  encode([many, { a: 1, b: 1 }, { a: 1 }]);
  const records = [{ b: 1 }, { c: 1, b: 1 }];
  expect(decode(encode(records))).toStrictEqual(records);
});

test("minus zero is zero", () => {
  expect(decode(encode(-0))).toBe(0);
});

test("the reserved bytes are zeros, whatever was encoded before", () => {
  encode("\xff".repeat(100));
  const bytes = encode("a", 9);
  expect([...bytes.subarray(0, 9)]).toEqual(Array.from({ length: 9 }, () => 0));
  expect(decode(bytes.subarray(9))).toBe("a");
});

test("values of megabytes work, and their memory is released", () => {
  const value = { chunk: new Uint8Array(9_000_000).fill(7), text: "x".repeat(5_000_000) };
  expectSame(decode(encode(value)), value);
  expect(decode(encode({ a: [1] }))).toStrictEqual({ a: [1] });
});

test("names of earlier values are written again, also after an error", () => {
  const value = { first: 1, second: { first: 2 } };
  const bytes = encode(value);
  expect(() => encode({ second: 1, first: { second: 1.5 } })).toThrow(CodecError);
  expect(encode(value)).toEqual(bytes);
  expectSame(decode(encode(value)), value);
});

test.each(["", "n", "nam", "name", "näme€", "n".repeat(63), "n".repeat(64), "n".repeat(70_000)])(
  "a name that was written before has the same bytes (%#)",
  (name) => {
    const bytes = Buffer.concat([Buffer.from([0x09, 1, 0]), encode(name), encode(true)]);
    expect([encode({ [name]: true }), encode({ [name]: true })]).toEqual([bytes, bytes]);
  },
);

test("a name is whole wherever the buffer ends", () => {
  const name = "n".repeat(101);
  encode({ [name]: null });
  for (let left = 0; left < 140; left++) {
    // After a value of megabytes, the buffer has its first size again.
    encode(new Uint8Array(5 * 1024 * 1024));
    const value = [new Uint8Array(64 * 1024 - left), { [name]: left }];
    expect(isDeepStrictEqual(decode(encode(value)), value)).toBe(true);
  }
});

test.each([
  [127, [0x7f]],
  [128, [0x80, 0x01]],
  [16_384, [0x80, 0x80, 0x01]],
])("a record can have %d fields", (count, length) => {
  const record = Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, at]));
  expect([...encode(record).subarray(1, 1 + length.length)]).toEqual(length);
  expect(decode(encode({ before: 1, record, after: 2 }))).toEqual({ before: 1, record, after: 2 });
});

test("a name is written once", () => {
  const items = Array.from({ length: 100 }, (_, index) => ({ aLongNameOfAField: index % 60 }));
  expect(encode(items).length).toBeLessThan(100 * 4 + 40);
});

test.each<[string, unknown]>([
  ["a fraction", 0.5],
  ["an integer that is not safe", 2 ** 53],
  ["not a number", NaN],
  ["undefined", undefined],
  ["an undefined field", { a: undefined }],
  ["a hole", [, 1]], // oxlint-disable-line no-sparse-arrays
  ["a function", () => 1],
  ["a bigint", 1n],
  ["an instance", new Map()],
  ["a date", [new Date()]],
])("%s is not written", (_, value) => {
  expect(() => Reflect.apply(encode, undefined, [value])).toThrow(CodecError);
  expect(decode(encode("still well"))).toBe("still well");
});

test("nesting is bounded for the writer and the reader", () => {
  expect(decode(encode(nested(DEPTH_MAX)))).toStrictEqual(nested(DEPTH_MAX));
  expect(() => encode(nested(DEPTH_MAX + 1))).toThrow(`nested more than ${DEPTH_MAX} deep`);
  const deep = Buffer.concat([Buffer.alloc(2_000_000, Buffer.from([8, 1])), Buffer.from([0])]);
  expect(() => decode(deep)).toThrow(`nested more than ${DEPTH_MAX} deep`);
});

test("so is the number of values", () => {
  const many = Buffer.concat([Buffer.from([8, 0x80, 0x80, 0x80, 4]), Buffer.alloc(8 * 1024 * 1024)]);
  expect(() => decode(many)).toThrow(`more than ${VALUES_MAX} parts`);
});

test.each([
  ["nothing", []],
  ["an unknown tag", [0x0a]],
  ["an unknown high tag", [0xc0]],
  ["bytes after the value", [0, 0]],
  ["a string that is cut", [0x83, 0x61, 0x62]],
  ["a wide string that is cut", [6, 1, 0x61]],
  ["a byte string longer than all there is", [7, 0xff, 0xff, 0xff, 0xff, 0x0f]],
  ["an array longer than all there is", [8, 0xff, 0xff, 0xff, 0xff, 0x0f]],
  ["an integer beyond 2^53", [3, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]],
  ["an integer without end", [3, ...Array.from({ length: 400 }, () => 0x80), 0]],
  ["the negative of 2^53", [4, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f]],
  ["a field twice", [9, 2, 0, 0x81, 0x61, 0, 1, 0]],
  ["a field twice, named twice", [9, 2, 0, 0x81, 0x61, 0, 0, 0x81, 0x61, 0]],
  ["a field twice, around a record that has it too", [9, 2, 0, 0x81, 0x61, 9, 1, 1, 0, 1, 0]],
  ["a name that was not given", [9, 1, 1, 0]],
  ["a name that is not a string", [9, 1, 0, 0x40, 0]],
  ["a name that is a record, whose name is one, and so on", Array.from({ length: 50_000 }, () => [9, 1, 0]).flat()],
])("%s is not read", (_, bytes) => {
  expect(() => decode(Uint8Array.from(bytes))).toThrow(CodecError);
});

test("any bytes are decoded or rejected, and a decoded value can be encoded again", async () => {
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    // Bytes of a valid value with a few changes or a cut end get further than random ones.
    fc
      .tuple(plain, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 }), fc.nat(8))
      .map(([value, changes, cut]) => {
        const whole = encode(value);
        for (const [at, byte] of changes) whole[at % whole.length] = byte;
        return whole.subarray(0, Math.max(0, whole.length - (cut > 4 ? cut - 4 : 0)));
      }),
  );
  await fc.assert(
    fc.property(bytes, (some) => {
      let value: Plain;
      try {
        value = decode(some);
      } catch (error) {
        expect(error).toBeInstanceOf(CodecError);
        return;
      }
      expectSame(decode(encode(value)), value);
    }),
    { numRuns: 5_000 },
  );
});

test("a series is read as it was written, and ends with the value that makes it long enough", async () => {
  const property = fc.property(fc.array(plain, { minLength: 1 }), fc.integer({ min: 5, max: 500 }), (all, enough) => {
    const { bytes, count } = encodeSeries(all, enough, 4);
    expectSame(decodeSeries(bytes, 4, bytes.length, count), all.slice(0, count));
    expect(count === all.length || bytes.length >= enough).toBe(true);
    expect(encodeSeries(all.slice(0, count - 1), Infinity, 4).bytes.length).toBeLessThan(enough);
    for (const wrong of [count - 1, count + 1])
      expect(() => decodeSeries(bytes, 4, bytes.length, wrong)).toThrow(CodecError);
  });
  await fc.assert(property);
});

test("a series of one value has the bytes of that value", async () => {
  await fc.assert(fc.property(plain, (value) => encodeSeries([value], 1).bytes.equals(encode(value))));
});

test("each value of a series may have as many parts as one alone", () => {
  const full = Array.from({ length: VALUES_MAX - 1 }, () => null);
  const { bytes, count } = encodeSeries([[null], full], Infinity);
  expectSame(decodeSeries(bytes, 0, bytes.length, count), [[null], full]);
});
