/** Keys are compared in their encoded form, with the result that the decoded entry gives. */

import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { encode, EncodedItem, isDecoded, itemsOf } from "../codec.ts";
import { partAt } from "../pages/page.ts";
import type { Part } from "../pages/page.ts";
import { byKey, byVersion } from "./orders.ts";
import type { Order } from "./tree/node.ts";
import { compareAt, positionOf } from "./tree/read.ts";
import type { KeyValue } from "./types.ts";

const text = fc.oneof(
  fc.string({ unit: fc.constantFrom("\0", "a", "b", "\x7f", "\x80", "\xff"), maxLength: 3 }),
  fc.constantFrom(31, 32, 63, 64, 127, 128, 129, 20_000).map((length) => "a".repeat(length)),
  fc.constantFrom("a\u0100", "\ud800"),
);
const revision = fc.oneof(
  fc.constantFrom(-1, 0, 1, 31, 32, 63, 64, 127, 128, 16_383, 16_384, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER),
  fc.nat(300),
);

/** Records with their fields in the given order, or in another one. */
function shuffled<T extends Record<string, Plain>>(fields: {
  [Name in keyof T]: fc.Arbitrary<T[Name]>;
}): fc.Arbitrary<T> {
  const names = Object.keys(fields);
  const orders = fc.oneof(fc.constant(names), fc.shuffledSubarray(names, { minLength: names.length }));
  const records = fc.record(fields) as fc.Arbitrary<T>;
  return fc
    .tuple(records, orders)
    .map(([record, order]) => Object.fromEntries(order.map((name) => [name, record[name]])) as T);
}

const kv = shuffled({
  key: text,
  value: text,
  createRevision: revision,
  modRevision: revision,
  version: revision,
  lease: text,
});
const past = shuffled({ kv, until: revision });

/** The runs of a leaf that was read from the disk. */
function encoded<T extends Plain>(runs: readonly (readonly T[])[]): readonly Part<T>[] {
  const items = itemsOf(encode(runs), 0);
  expect(items.some(isDecoded)).toBe(false);
  return items as readonly Part<T>[];
}

async function expectSameOrder<T extends Plain, K>(order: Order<T, K>, entry: fc.Arbitrary<T>): Promise<void> {
  const leaf = fc.array(fc.array(entry, { minLength: 1, maxLength: 4 }), { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(leaf, entry, fc.nat(), (runs, added, place) => {
      const keys = [...runs.flatMap((run) => run.map(order.keyOf)), order.keyOf(added)];
      const signs = (run: Part<T>) =>
        keys.flatMap((key) => Array.from({ length: run.length }, (_, at) => Math.sign(compareAt(order, run, at, key))));
      const changed = (run: Part<T>) => run.toSpliced(place % run.length, 0, added);
      expect(encoded(runs).map(signs)).toEqual(runs.map(signs));
      expect(encoded(runs).map(changed).map(signs)).toEqual(runs.map(changed).map(signs));
      const inForm = (run: Part<T>) => (order.form === undefined ? run : EncodedItem.inForm(run, order.form));
      for (const some of [runs, encoded(runs)])
        expect(some.map(inForm).map(changed).map(signs)).toEqual(runs.map(changed).map(signs));
    }),
    { numRuns: 500 },
  );
}

test("encoded versions compare as decoded ones do, also after a change of their run", async () => {
  await expectSameOrder(byKey, kv);
  await expectSameOrder(byVersion, past);
});

test("an encoded version with the same key compares by its revision, whatever comes between these fields", async () => {
  await fc.assert(
    fc.property(past, past, revision, (first, entry, modRevision) => {
      const [, run = []] = encoded([[first], [entry]]);
      const difference = compareAt(byVersion, run, 0, { key: entry.kv.key, modRevision });
      expect(Math.sign(difference)).toBe(Math.sign(entry.kv.modRevision - modRevision));
    }),
    { numRuns: 1_000 },
  );
});

function expectNothingDecoded<T extends Plain, K>(order: Order<T, K>, entryOf: (kv: KeyValue) => T): void {
  const entries = Array.from({ length: 33 }, (_, at) =>
    entryOf({
      key: "k".repeat(5 * at),
      value: "v".repeat(9 * at),
      createRevision: 7 * at,
      modRevision: 7 * at,
      version: 1,
      lease: "0",
    }),
  );
  const [, run = []] = encoded([entries.slice(0, 1), entries.slice(1)]);
  const decoded = vi.spyOn(run, "at");
  expect(entries.slice(1).map((entry) => positionOf(order, run, order.keyOf(entry)))).toEqual([...Array(32).keys()]);
  expect(decoded).not.toHaveBeenCalled();
}

test("a search among encoded versions does not decode them", () => {
  expectNothingDecoded(byKey, (kv) => kv);
  expectNothingDecoded(byVersion, (kv) => ({ kv, until: 9_000 }));
});

test("a run that is searched very often is decoded, since decoded keys compare several times as fast", () => {
  const entries = Array.from({ length: 33 }, (_, at) => {
    return { key: `k${100 + at}`, value: "v", createRevision: 2, modRevision: 2, version: 1, lease: "0" };
  });
  const parts = encoded([entries.slice(0, 1), entries.slice(1)]);
  const isDecodedAfter = (searches: number): boolean => {
    for (let left = searches; left > 0; left--) positionOf(byKey, partAt(parts, 1) ?? [], "k120");
    return isDecoded(parts[1] ?? []);
  };
  expect([isDecodedAfter(100), isDecodedAfter(200)]).toEqual([false, true]);
});
