/** Random abstract models, of a number and a set. Each allows some kinds of steps, so that many refinements hold for a while. */

import * as fc from "fast-check";
import { functionOf, model, setOf, value } from "../model/model.ts";
import type { Refinement } from "../refinement/refinement.ts";

/** Numbers are taken modulo this. */
const NUMBERS = [0, 1, 2, 3];

export type AbstractTable = {
  /** The numbers that it may begin with. */
  readonly initial: readonly number[];
  /** How the number may change: by these amounts. */
  readonly by: readonly number[];
  readonly grows: boolean;
  readonly shrinks: boolean;
  readonly steps: number | "unlimited";
};

export const abstractTable: fc.Arbitrary<AbstractTable> = fc.record({
  initial: fc.oneof(
    { weight: 3, arbitrary: fc.constant(NUMBERS) },
    fc.array(fc.constantFrom(...NUMBERS), { minLength: 1 }),
  ),
  by: fc.oneof(fc.constant([1, 2, 3]), fc.uniqueArray(fc.constantFrom(1, 2, 3), { maxLength: 3 })),
  grows: fc.constantFrom(true, true, false),
  shrinks: fc.constantFrom(true, true, false),
  steps: fc.constantFrom<(number | "unlimited")[]>(1, 1, 2, "unlimited"),
});

/** @param read one or two numbers from a state; the second is an element of the set, which has it beside the first */
export function refinementOf<View>(table: AbstractTable, read: (state: View) => readonly number[]): Refinement<View> {
  const { initial, by, grows, shrinks, steps } = table;
  const abstract = model(
    { number: value(0), set: setOf<number>(), last: functionOf(["one"], 0) },
    {
      initial: () =>
        initial.flatMap((number) => NUMBERS.map((item) => ({ number, set: [item], last: { one: number } }))),
      actions: (action) => ({
        change: action({ by }, (s, { by: amount }) => {
          const number = (s.number + amount) % NUMBERS.length;
          return { number, last: { one: number } };
        }),
        grow: action({ item: NUMBERS }, (_, { item }) => (grows ? { set: { add: [item] } } : undefined)),
        shrink: action((s) => (shrinks ? [...s.set].map((item) => ({ set: { remove: [item] } })) : undefined)),
      }),
    },
  );
  return {
    model: abstract,
    steps,
    as: (state) => {
      const [first = 0, second = 0] = read(state).map((number) => number % NUMBERS.length);
      return { number: first, set: first === 3 ? [second, first] : [second], last: { one: first } };
    },
  };
}
