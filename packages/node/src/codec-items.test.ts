/** Lists whose items are decoded one by one, or copied as they are. */

import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { TAG } from "./codec-format.ts";
import * as reader from "./codec-reader.ts";
import { CodecError, decode, encode, EncodedItem, encodeItems, formOf, isDecoded, itemsOf } from "./codec.ts";

const name = fc.constantFrom("key", "value", "lease", "\u0100", "__proto__");
const { plain } = fc.letrec<{ plain: Plain }>((tie) => ({
  plain: fc.oneof(
    fc.constantFrom<Plain[]>(null, true, false, "", "a".repeat(70), "b".repeat(300), "\ud800".repeat(40)),
    fc.maxSafeInteger().map((value) => (value === 0 ? 0 : value)),
    fc.integer({ min: -130, max: 130 }).map((value) => (value === 0 ? 0 : value)),
    fc.uint8Array({ maxLength: 200 }),
    fc.array(tie("plain"), { maxLength: 3 }),
    fc.array(fc.tuple(name, tie("plain")), { maxLength: 4 }).map((fields) => Object.fromEntries(fields)),
  ),
}));
const lists = fc.array(fc.array(plain, { maxLength: 4 }), { maxLength: 6 });

/** The items after three bytes of something else. */
function itemsIn(value: Plain): ReturnType<typeof itemsOf> {
  return itemsOf(Buffer.concat([Buffer.from([7, 8, 9]), encode(value)]), 3);
}

function decoded(item: ReturnType<typeof itemsOf>[number]): readonly Plain[] {
  return isDecoded(item) ? item : item.decoded();
}

test("each item of a list can be decoded by itself, in any order", async () => {
  await fc.assert(
    fc.property(lists, (value) => {
      const items = itemsIn(value);
      expect(items.toReversed().map(decoded).toReversed()).toStrictEqual(value);
      expect(items.some(isDecoded)).toBe(value.length === 1);
    }),
    { numRuns: 1_000 },
  );
});

test("a list of items has the same bytes, whichever of them were decoded", async () => {
  await fc.assert(
    fc.property(lists, fc.array(fc.boolean(), { minLength: 6, maxLength: 6 }), (value, areDecoded) => {
      const items = itemsIn(value).map((item, at) => (areDecoded[at] === true ? decoded(item) : item));
      expect(encodeItems(items).equals(encode(value))).toBe(true);
    }),
    { numRuns: 1_000 },
  );
});

test("items of several lists can be put together, although their fields have other numbers there", async () => {
  await fc.assert(
    fc.property(lists, lists, (one, other) => {
      const both = itemsIn(one).flatMap((item, at) => [item, ...itemsIn(other).slice(at, at + 1)]);
      const expected = one.flatMap((item, at) => [item, ...other.slice(at, at + 1)]);
      expect(decode(encodeItems(both))).toStrictEqual(expected);
    }),
    { numRuns: 1_000 },
  );
});

const edits = fc.array(
  fc.record({
    type: fc.constantFrom("with", "insert", "remove", "head", "tail"),
    item: fc.nat(),
    position: fc.nat(),
    value: plain,
  }),
  { maxLength: 12 },
);
type Item = ReturnType<typeof itemsOf>[number];

function edited(item: Item, type: string, place: number, value: Plain): Item {
  const position = place % (item.length + 1);
  if (type === "insert") return item.toSpliced(position, 0, value);
  if (position === item.length) return item;
  if (type === "with") return item.with(position, value);
  if (type === "remove") return item.toSpliced(position, 1);
  return type === "head" ? item.slice(0, position) : item.slice(position);
}

/** It has only some of the names, and takes no value that is true. */
const form = formOf<Plain>(["value", "key"], (value) => value !== true);

test.each<[string, (item: Item) => Item]>([
  ["as it was read", (item) => item],
  ["with a form", (item) => EncodedItem.inForm(item, form)],
  ["made of an array", (item) => EncodedItem.inForm(decoded(item), form)],
])("an item has the values and the bytes of an array with the same changes: %s", async (_, itemOf) => {
  const longer = fc.array(fc.array(plain, { maxLength: 8 }), { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(longer, edits, (value, changes) => {
      const first = itemsIn(value).map(itemOf);
      const [items, arrays] = [[...first], [...value] as Item[]];
      for (const { type, item, position, value: added } of changes) {
        const at = item % value.length;
        for (const lists of [items, arrays]) lists[at] = edited(lists[at] ?? [], type, position, added);
      }
      expect(items.some(isDecoded)).toBe(false);
      const oneByOne = items.map((item) => Array.from({ length: item.length + 1 }, (_, at) => item.at(at)));
      expect(oneByOne).toStrictEqual(arrays.map((array) => [...decoded(array), undefined]));
      expect(items.map(decoded)).toStrictEqual(arrays);
      expect(encodeItems(items).equals(encode(arrays.map(decoded)))).toBe(true);
      expect(first.map(decoded)).toStrictEqual(value);
    }),
    { numRuns: 1_000 },
  );
});

test("a form encodes added values, unless it refuses them or they have other names", () => {
  const values: Plain[] = [{ key: "a" }, true, { lease: "a" }, { value: { key: 1 } }];
  const item = EncodedItem.inForm(values.slice(0, 2), form).toSpliced(2, 0, values[2]).toSpliced(3, 0, values[3]);
  expect(values.map((_, at) => item.fieldsAt(at) !== null)).toEqual([true, false, false, true]);
  expect(item.decoded()).toStrictEqual(values);
});

test("an item keeps its first form, which its texts need", () => {
  const other = formOf<Plain>(["key", "value"], () => true);
  const item = EncodedItem.inForm(EncodedItem.inForm([{ key: 1 }], form), other).toSpliced(1, 0, { value: 2 });
  expect(item.decoded()).toStrictEqual([{ key: 1 }, { value: 2 }]);
});

test("the texts of a form are copied into a list, except for its first value", () => {
  const item = EncodedItem.inForm(
    [1, 2, 3, 4].map((key) => ({ value: "v", key })),
    form,
  );
  const decodeAll = vi.spyOn(reader, "decodeAll");
  const bytes = encodeItems([item, item]);
  const values = decodeAll.mock.results.flatMap(({ value }) => value);
  decodeAll.mockRestore();
  expect(values).toEqual([{ value: "v", key: 1 }]);
  expect(decode(bytes)).toStrictEqual([item.decoded(), item.decoded()]);
});

test("values that were not changed are copied as they are, without being decoded", () => {
  // Another writer's way to write 5, which this one would write in a single byte.
  const five = [TAG.integer, 5];
  const bytes = Buffer.from([TAG.array, 2, TAG.array, 1, ...five, TAG.array, 3, ...five, TAG.true, ...five]);
  const [first = [], second = []] = itemsOf(bytes, 0);
  const changed = [...encodeItems([first, second.with(1, false)])];
  expect(changed).toEqual([TAG.array, 2, TAG.array, 1, ...five, TAG.array, 3, ...five, TAG.false, ...five]);
});

test("a value that is larger than the room for decoding is read whole", () => {
  const large = "x".repeat(100_000);
  const [, item = []] = itemsIn([[], ["a", large, "b"]]);
  expect([item.at(1), item.at(2), decoded(item)]).toStrictEqual([large, "b", ["a", large, "b"]]);
});

test.each<[string, Buffer]>([
  ["another value", encode({ a: [] })],
  ["an item that is not a list", encode([[], 1])],
  ["a missing end", encode([["abc"]]).subarray(0, -1)],
  ["a missing item", encode([[], []]).subarray(0, -1)],
  [
    "a list that is nested without end",
    Buffer.concat([Buffer.of(TAG.array, 2), Buffer.alloc(100_000, Buffer.of(TAG.array, 1))]),
  ],
  [
    "a name that is nested without end",
    Buffer.concat([Buffer.of(TAG.array, 2, TAG.array, 1), Buffer.alloc(150_000, Buffer.of(TAG.record, 1, 0))]),
  ],
  ["more bytes", Buffer.concat([encode([[]]), Buffer.alloc(1)])],
])("%s is an error", (_, bytes) => {
  expect(() => itemsOf(bytes, 0)).toThrow(CodecError);
});
