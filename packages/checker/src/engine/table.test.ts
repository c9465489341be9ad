import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { randomPlain, reversedCopy } from "../testing/random-plain.ts";
import { encode } from "../values/encode.ts";
import { Hasher } from "../values/hash.ts";
import { EMPTY_TUPLE, Tuples } from "./tuples.ts";
import { Table } from "./table.ts";

/** Gives every value one of two hashes. */
class ForgetfulHasher extends Hasher {
  override hash(value: unknown): boolean {
    const isPlain = super.hash(value);
    this.lo &= 1;
    this.hi = 0;
    return isPlain;
  }

  override join(): void {}
}

test.each([
  ["", new Hasher()],
  [", even where hashes collide", new ForgetfulHasher()],
])("equal values have one id, counted from 0, and different ones have different ids%s", async (_, hasher) => {
  await fc.assert(
    fc.property(fc.array(randomPlain, { maxLength: 150 }), (values) => {
      const table = new Table<Plain>("place", hasher);
      const ids = new Map<string, number>();
      for (const value of values) {
        const encoding = encode(value);
        const id = table.intern(value);
        if (id !== (ids.get(encoding) ?? ids.size)) return false;
        ids.set(encoding, id);
        if (table.intern(reversedCopy(value)) !== id || table.size !== ids.size) return false;
      }
      return [...ids].every(([encoding, id]) => {
        return encode(table.value(id)) === encoding && table.encoding(id) === encoding;
      });
    }),
  );
});

test("fingerprints depend on the place, the content and the seed, in both halves", () => {
  const all = ["node a", "node b", "node"].flatMap((place) =>
    [0, 1, 10].flatMap((seed) => {
      const table = new Table<Plain>(place, new Hasher(seed));
      const ids = [1, "1", [1], ["node b", 1]].map((value) => table.intern(value));
      return ids.map((id) => ({ lo: table.lo[id], hi: table.hi[id] }));
    }),
  );
  expect(new Set(all.map(({ lo }) => lo)).size).toBe(36);
  expect(new Set(all.map(({ hi }) => hi)).size).toBe(36);
  const again = new Table<Plain>("node a", new Hasher());
  again.intern("something else");
  expect(again.lo[again.intern(1)]).toBe(all[0]?.lo);
});

test("an unknown id is rejected", () => {
  expect(() => new Table("place", new Hasher()).value(0)).toThrow("place has no value 0.");
  expect(() => new Table("place", new Hasher()).encoding(0)).toThrow("place has no value 0.");
});

test("tuples are equal if and only if their items are", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(fc.nat(3), { maxLength: 5 }), { maxLength: 30 }), (lists) => {
      const tuples = new Tuples();
      const ids = new Map<string, number>([["", EMPTY_TUPLE]]);
      return lists.every((list) => {
        const id = list.reduce((tuple, item) => tuples.extend(tuple, item), EMPTY_TUPLE);
        const known = ids.get(String(list));
        ids.set(String(list), id);
        const isFresh = known === undefined && [...ids.values()].filter((other) => other === id).length === 1;
        return (known === id || isFresh) && String(tuples.items(id)) === String(list);
      });
    }),
  );
});

test("the items of a tuple are sorted for each tuple by itself, also after many others", () => {
  const tuples = new Tuples();
  const tupleOf = (list: readonly number[]): number => list.reduce((tuple, item) => tuples.extend(tuple, item), 0);
  const lists = Array.from({ length: 12_000 }, (_, at) => [at % 7, at, 5]);
  const sorted = (list: readonly number[]): readonly number[] => tuples.sorted(tupleOf(list), (a, b) => b - a);
  for (const list of [...lists, ...lists.slice(0, 9), []]) {
    expect(sorted(list)).toEqual([...list].sort((a, b) => b - a));
  }
  expect(tuples.items(tupleOf([1, 3, 2]))).toEqual([1, 3, 2]);
});
