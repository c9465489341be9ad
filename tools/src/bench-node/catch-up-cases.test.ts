import { expect, test } from "vitest";
import { CATCH_UP_MS_MAX, catchUpRow } from "./catch-up-cases.ts";

test("a member that was given up has no time", () => {
  const cellsOf = (ms: number) =>
    catchUpRow("far, log", "zab", { ms, copies: 1.094, longestWaitMs: 33.4, isLeaderKept: false }).split(/ {2,}/);
  expect(cellsOf(2_040)).toEqual(["far, log", "zab", "2.0", "1.09", "33 ms", "changes"]);
  expect(cellsOf(CATCH_UP_MS_MAX + 70)[2]).toBe("over 90");
});
