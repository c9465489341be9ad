import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BitMatrix } from "../engine/bit-matrix.ts";
import { duePlaces, PLACES_A_WORD } from "./bag.ts";

const BAG_AT = 2;

test("the due places have the messages that their receivers do not ignore, across any number of words", async () => {
  const envelope = fc.nat(80);
  await fc.assert(
    fc.property(
      fc.array(envelope, { maxLength: 90 }),
      fc.array(envelope),
      fc.boolean(),
      (messages, ignored, passes) => {
        const bag = messages.toSorted((a, b) => a - b);
        const words = Int32Array.from([99, 7, 8, ...bag]);
        const cursor = { words, at: 1, length: words.length - 1 };
        const outcomes = {
          // Messages with even numbers go to the node in local state 7, the others to the one in local state 8.
          receivers: Int32Array.from({ length: 81 }, (_, message) => message % 2),
          ignored: new BitMatrix(),
        };
        outcomes.ignored.cover(8, 80);
        for (const message of ignored) outcomes.ignored.add(7 + (message % 2), message);
        const due: number[] = [];
        for (let first = BAG_AT; first < cursor.length; first += PLACES_A_WORD) {
          const mask = duePlaces(cursor, first, outcomes, passes);
          for (let bit = 0; bit < PLACES_A_WORD; bit++) if ((mask & (1 << bit)) !== 0) due.push(first + bit);
        }
        const expected = bag.flatMap((message, index) => (passes && ignored.includes(message) ? [] : [BAG_AT + index]));
        expect(due).toEqual(expected);
      },
    ),
  );
});
