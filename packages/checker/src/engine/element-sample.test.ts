import { expect, test } from "vitest";
import { ElementSample } from "./element-sample.ts";

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

test("an element is watched at its first call, and then ever more rarely", () => {
  const sample = new ElementSample();
  expect(upTo(40).filter(() => sample.isWatched(7))).toEqual([0, 1, 2, 4, 8, 16, 32]);
});

test("of very many elements, each first call is watched, and only some second ones", () => {
  const sample = new ElementSample();
  const elements = upTo(4096 + 10 * 64);
  const watched = (): number => elements.filter((element) => sample.isWatched(element)).length;
  expect([watched(), watched()]).toEqual([elements.length, 4096 + 10]);
});
