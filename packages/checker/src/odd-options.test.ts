import { expect, test } from "vitest";
import { oddOptionsOf } from "./odd-options.ts";
import { countingCluster } from "./testing/counting.ts";

test("a property of steps with one argument is odd, and one with none or two is not", () => {
  const properties = { none: () => true, one: (a: unknown) => a !== null, two: (a: unknown, b: unknown) => a !== b };
  expect(oddOptionsOf(countingCluster({ step: properties, nodeSteps: properties }))).toEqual([
    expect.stringMatching(/^step\.one takes one argument/),
    expect.stringMatching(/^nodeSteps\.one takes one argument/),
  ]);
});

test("a rest parameter and one with a default count as a second one, and a method is a function like others", () => {
  const step = {
    rest: (before: unknown, ...rest: readonly unknown[]) => before !== rest[0],
    optional: (before: unknown, after: unknown = null) => before !== after,
    method(before: unknown) {
      return before !== null;
    },
  };
  expect(oddOptionsOf(countingCluster({ step }))).toEqual([expect.stringMatching(/^step\.method takes one/)]);
});

test.for([
  [{ mayCrash: [], crashStop: 1 }, 1],
  [{ mayCrash: [], crashRecovery: "unlimited" }, 1],
  [{ mayCrash: [], crashStop: 0 }, 0],
  [{ mayCrash: ["left"], crashStop: 1 }, 0],
  [{ crashStop: 1 }, 0],
] as const)("crashes are odd only if they have a budget and no node: %j", ([faults, sentences]) => {
  expect(oddOptionsOf(countingCluster({ faults }))).toHaveLength(sentences);
});
