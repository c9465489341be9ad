import * as fc from "fast-check";
import { expect, test } from "vitest";
import { count } from "./console.ts";

test("a count has separators as in English", async () => {
  const numbers = fc.oneof(fc.integer({ min: -2_000, max: 2_000 }), fc.maxSafeInteger(), fc.double({ min: 0.5 }));
  const property = fc.property(numbers, (value) => {
    expect(count(value)).toBe(value.toLocaleString("en-US"));
  });
  await fc.assert(property);
});
