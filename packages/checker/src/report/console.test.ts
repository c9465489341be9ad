import * as fc from "fast-check";
import { expect, test } from "vitest";
import { count, fitted } from "./console.ts";

test("a count has separators as in English", async () => {
  const numbers = fc.oneof(fc.integer({ min: -2_000, max: 2_000 }), fc.maxSafeInteger(), fc.double({ min: 0.5 }));
  const property = fc.property(numbers, (value) => {
    expect(count(value)).toBe(value.toLocaleString("en-US"));
  });
  await fc.assert(property);
});

test("a line of progress is cut to the terminal's width, if that is known", () => {
  expect([4, 80, 0].map((columns) => fitted("12 s", columns))).toEqual(["12 ", "12 s", "12 s"]);
});
