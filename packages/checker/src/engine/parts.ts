/** The parts of a state, for reports on how much each varies. */

import type { Cursor } from "./frontier.ts";

export interface Part {
  readonly name: string;
  /** All values that were computed for it so far, by number. */
  readonly values: { readonly size: number; value(index: number): unknown };
  /** Calls `onValue` with the number of each value that it has in the state at `cursor`. */
  readonly read: (cursor: Cursor, onValue: (index: number) => void) => void;
}

/** A part whose value has its number in a slot. */
export function slotPart(name: string, values: Part["values"], slot: number): Part {
  return { name, values, read: ({ words, at }, onValue) => onValue(words[at + slot] as number) };
}

/** A part whose values have their numbers in the bag, which comes after so many slots. */
export function bagPart(name: string, values: Part["values"], slots: number): Part {
  const read: Part["read"] = ({ words, at, length }, onValue) => {
    for (let word = slots; word < length; word++) onValue(words[at + word] as number);
  };
  return { name, values, read };
}
