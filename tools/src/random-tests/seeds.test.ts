import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seedsOf } from "./seeds.ts";

const three = (next: () => number) => [next(), next(), next()];

test("seeds are the same for the same run and test, and otherwise all differ", () => {
  expect(three(seedsOf("a", "7"))).toEqual(three(seedsOf("a", "7")));
  expect(new Set([seedsOf("a", "7"), seedsOf("b", "7"), seedsOf("a", "8")].flatMap(three)).size).toBe(9);
});

test("fast-check takes a test's seeds one after the other", async ({ task }) => {
  const next = seedsOf(task.fullName);
  const failing = fc.property(fc.nat(), () => false);
  await expect(async () => fc.assert(failing)).rejects.toThrow(`seed: ${next()},`);
  await expect(async () => fc.assert(failing)).rejects.toThrow(`seed: ${next()},`);
  expect(task.fullName).toBe("src/random-tests/seeds.test.ts > fast-check takes a test's seeds one after the other");
});

test("the run's seed reaches the processes of tests", () => {
  expect(seedsOf("a")()).toBe(seedsOf("a", process.env["QUORATE_TESTS_SEED"] ?? "unset")());
});
