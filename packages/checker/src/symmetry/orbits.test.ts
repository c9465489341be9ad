import { expect, test } from "vitest";
import type { Images } from "./images.ts";
import { Orbits } from "./orbits.ts";

test("a state that is entered again has its own orbit's size, not that of its last successor", () => {
  // One slot and two permutations: the value 0 is its own twin, and the value 1 is not.
  const prints = Int32Array.of(5, 5, 6, 7);
  const images = {
    count: 2,
    places: { slots: 1 },
    at: () => ({ lo: prints, hi: prints }),
    form: (_: number, value: number) => value,
  };
  const orbits = new Orbits(images as unknown as Images);
  const sizeAfter = (call: "enter" | "look", value: number): number => {
    orbits[call]({ words: Int32Array.of(value), at: 0, length: 1 });
    return orbits.size;
  };
  expect([sizeAfter("enter", 1), sizeAfter("look", 0), sizeAfter("enter", 1)]).toEqual([2, 1, 2]);
});
