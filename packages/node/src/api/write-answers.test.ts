import { expect, test } from "vitest";
import { SpareMemory } from "../spare-memory.ts";
import { WriteAnswers } from "./write-answers.ts";

test("long answers of writes have a limit together, until their clients have taken them", () => {
  const answers = new WriteAnswers(800, new SpareMemory(1_000));
  const closes: (() => void)[] = [];
  const take = (bytes: number) => answers.take(bytes, { onClosed: (close) => closes.push(close) });
  expect([800, 700, 101, 100].map(take)).toEqual([true, true, false, true]);
  closes[1]?.();
  expect([701, 700].map(take)).toEqual([false, true]);
});

test("a crowd leaves less room for each, and a few clients don't", () => {
  const spare = new SpareMemory(1_000);
  const answers = new WriteAnswers(800, spare);
  const take = (bytes: number) => answers.take(bytes, { onClosed: (close) => close() });
  spare.note("crowd", 250);
  expect(take(800)).toBe(true);
  spare.note("crowd", 750);
  expect([401, 400].map(take)).toEqual([false, true]);
});

test("one answer may exceed a lowered limit if the heap has room for it", () => {
  const spare = new SpareMemory(
    1_000,
    () => false,
    () => 700,
  );
  const answers = new WriteAnswers(800, spare);
  const take = (bytes: number) => answers.take(bytes, { onClosed: () => undefined });
  spare.note("state", 750);
  expect([701, 700, 401, 400].map(take)).toEqual([false, true, false, true]);
});
