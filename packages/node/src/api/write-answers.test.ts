import { expect, test } from "vitest";
import { Crowd } from "./crowd.ts";
import { WriteAnswers } from "./write-answers.ts";

test("long answers of writes have a limit together, until their clients have taken them", () => {
  const answers = new WriteAnswers(800, new Crowd(1_000));
  const closes: (() => void)[] = [];
  const take = (bytes: number) => answers.take(bytes, { onClosed: (close) => closes.push(close) });
  expect([800, 700, 101, 100].map(take)).toEqual([true, true, false, true]);
  closes[1]?.();
  expect([701, 700].map(take)).toEqual([false, true]);
});

test("a crowd leaves less room for each, and a few clients don't", () => {
  const crowd = new Crowd(1_000);
  const answers = new WriteAnswers(800, crowd);
  const take = (bytes: number) => answers.take(bytes, { onClosed: (close) => close() });
  crowd.add(250);
  expect(take(800)).toBe(true);
  crowd.add(300);
  expect([501, 500].map(take)).toEqual([false, true]);
});
