import { expect, test } from "vitest";
import { callTwice } from "./purity.ts";

test("a function may draw numbers that don't change its result, also until it gets a certain one", () => {
  const { random } = Math;
  const patient = (n: number): number => {
    while (Math.floor(Math.random() * 3) !== 1);
    return n + 1;
  };
  expect(callTwice("patient", [1], patient)).toBe(2);
  expect(Math.random).toBe(random);
});

test("a number that is drawn stays within its range", () => {
  const isWithin = (least: number): boolean => Math.floor(least + Math.random()) === least;
  expect(callTwice("isWithin", [1_000], isWithin)).toBe(true);
});
