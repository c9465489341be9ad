import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BitMatrix } from "./bit-matrix.ts";

const pairs = fc.array(fc.tuple(fc.nat(600), fc.nat(900)), { maxLength: 60 });

test("a pair is in the matrix if and only if it was added, also after the matrix has grown", async () => {
  await fc.assert(
    fc.property(pairs, pairs, (added, asked) => {
      const matrix = new BitMatrix();
      for (const [row, column] of added) matrix.add(row, column);
      for (const [row, column] of asked) matrix.cover(row, column);
      const known = new Set(added.map(([row, column]) => `${row} ${column}`));
      for (const [row, column] of [...added, ...asked]) {
        const word = matrix.words[(row << matrix.shift) + (column >>> 5)] as number;
        expect((word >>> column) & 1).toBe(known.has(`${row} ${column}`) ? 1 : 0);
      }
    }),
  );
});
