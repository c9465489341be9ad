import { expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { partVerdictOf } from "./verdict.ts";

const result = {
  runs: 5,
  steps: 50,
  distinct: 9,
  seconds: 2,
  properties: [],
  failure: null,
  found: null,
  coverage: [],
};

test.each([
  ["after its last run", { runsMax: 5, millisecondsMax: 3000 }, EXIT.ok],
  ["at its time limit", { runsMax: 6, millisecondsMax: 2000 }, EXIT.ok],
  ["before both", { runsMax: 6, millisecondsMax: 3000 }, EXIT.incomplete],
])("the exit code of a part that ends %s", (_, limits, exitCode) => {
  expect(partVerdictOf(result, limits, undefined)).toMatchObject({ exitCode, runs: 5 });
});
