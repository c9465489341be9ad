import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ABSENT } from "./pair-map.ts";
import { Selection } from "./selection.ts";
import { Tuples } from "./tuples.ts";

/** A state with two slots, after another state's word. */
const stateWith = (bag: readonly number[]) => ({
  words: Int32Array.of(7, 1, 2, ...bag),
  at: 1,
  length: 2 + bag.length,
});

test("a selection has the elements that satisfy the predicate, also repeated ones and more than there are bits for", async () => {
  const bag = fc.array(fc.nat(69), { maxLength: 6 }).map((elements) => elements.sort((a, b) => a - b));
  await fc.assert(
    fc.property(fc.array(bag, { maxLength: 200, size: "max" }), fc.integer({ min: 2, max: 9 }), (bags, every) => {
      const tuples = new Tuples();
      const selection = new Selection(tuples);
      const asked: number[] = [];
      const satisfies = (element: number) => element % every !== 0;
      for (const elements of [...bags, ...bags]) {
        const isKnown = elements.every((element) => asked.includes(element));
        expect(selection.sequenceIn(stateWith(elements), 2) !== ABSENT).toBe(isKnown);
        selection.learn(stateWith(elements), 2, (element) => asked.push(element) > 0 && satisfies(element));
        expect(tuples.items(selection.sequenceIn(stateWith(elements), 2))).toEqual(elements.filter(satisfies));
      }
      expect(new Set(asked).size).toBe(asked.length);
    }),
  );
});
