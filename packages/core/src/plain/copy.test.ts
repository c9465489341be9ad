import * as fc from "fast-check";
import { expect, test } from "vitest";
import { copy } from "./copy.ts";

test("a copy has the same fields in the same order, and shares no part", async () => {
  const field = fc.oneof(fc.constantFrom("__proto__", "constructor", "toString", "0"), fc.string());
  await fc.assert(
    fc.property(fc.array(fc.tuple(field, fc.array(fc.nat()))), (entries) => {
      const record = Object.fromEntries(entries);
      const copied = copy(record);
      expect(Object.entries(copied)).toEqual(Object.entries(record));
      expect(Object.getPrototypeOf(copied)).toBe(Object.prototype);
      for (const [name, part] of Object.entries(copied)) expect(part).not.toBe(record[name]);
    }),
  );
});
