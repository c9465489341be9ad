import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { SortedFile } from "./sorted-file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-sorted-"));
afterAll(() => rmSync(folder, { recursive: true }));

const word = fc.oneof(fc.nat(3), fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }));
const batch = fc.uniqueArray(fc.tuple(word, word), { selector: String, maxLength: 40 });
const bigintOf = ([lo, hi]: readonly [number, number]): bigint => (BigInt(hi >>> 0) << 32n) + BigInt(lo >>> 0);

test("finds what was there, like a set of bigints, and the smallest gap", async () => {
  await fc.assert(
    fc.property(fc.array(batch, { maxLength: 6 }), (batches) => {
      const file = new SortedFile(join(folder, "known"));
      const model = new Set<bigint>();
      for (const list of batches) {
        const known: bigint[] = [];
        file.merge(Uint32Array.from(list.flat()), (lo, hi) => known.push(bigintOf([lo, hi])));
        const expected = list.map(bigintOf).filter((value) => model.has(value));
        expect(new Set(known)).toEqual(new Set(expected));
        for (const value of list.map(bigintOf)) model.add(value);
        const sorted = [...model].sort((a, b) => (a < b ? -1 : 1));
        const gaps = sorted.slice(1).map((value, index) => Number(value - (sorted[index] ?? 0n)));
        expect([file.size, file.smallestGap]).toEqual([model.size, Math.min(2 ** 64, ...gaps)]);
      }
    }),
    { numRuns: 60 },
  );
});

test("files longer than one portion", () => {
  const file = new SortedFile(join(folder, "long"));
  const words = (from: number): Uint32Array<ArrayBuffer> =>
    Uint32Array.from({ length: 600_000 }, (_, index) => (index % 2 === 0 ? 7 : from + (index >> 1)));
  file.merge(words(0), () => expect.unreachable());
  let known = 0;
  file.merge(words(150_000), () => known++);
  expect([file.size, known]).toEqual([450_000, 150_000]);
});
