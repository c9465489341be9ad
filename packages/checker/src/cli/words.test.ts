import { expect, test } from "vitest";
import { separateWords } from "./words.ts";

test.each([
  ["a.ts --set kind=x max=2 --set max=4", ["max=2"], ["kind=x", "max=4"], "max=4"],
  ["a.ts --set kind=x max=2 --set=max=4", ["max=2"], ["kind=x", "max=4"], "max=4"],
  ["a.ts --set max=4 max=2", ["max=2"], ["max=4"], "max=2"],
  ["a.ts --set max=4 max=2 --set max=4", ["max=2"], ["max=4", "max=4"], "max=4"],
])("the last assignment of `%s` comes last", (line, more, set, last) => {
  const { specs, assignments } = separateWords(["a.ts", ...more], set, undefined, line.split(" "));
  expect([specs, assignments.at(-1)]).toEqual([["a.ts"], last]);
});
