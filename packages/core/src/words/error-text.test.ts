import { expect, test } from "vitest";
import { errorText } from "./error-text.ts";

test("an error's text is its message, without its name", () => {
  expect(errorText(new RangeError("too far"))).toBe("too far");
});

test("anything else that is thrown has a text too", () => {
  expect(["plain", 7, null, Symbol("odd")].map(errorText)).toEqual(["plain", "7", "null", "Symbol(odd)"]);
});
