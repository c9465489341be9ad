import { expect, onTestFinished, test } from "vitest";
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

test("a function may keep Math.random, and put it back later", () => {
  const { random } = Math;
  onTestFinished(() => void (Math.random = random));
  const own = (Math.random = () => 0.5);
  let kept: () => number = own;
  callTwice("keeps", [], () => void (kept = Math.random));
  expect([kept === own, kept()]).toEqual([false, 0.5]);

  Math.random = kept;
  expect(callTwice("draws", [], () => Math.random() + Math.random() < 2)).toBe(true);
});

test("a number that is drawn stays within its range", () => {
  const isWithin = (least: number): boolean => Math.floor(least + Math.random()) === least;
  expect(callTwice("isWithin", [1_000], isWithin)).toBe(true);
});
