/** The messages in flight if they have no order: the words after a state's slots, in ascending order. */

import type { Cursor } from "../engine/frontier.ts";
import type { Outcomes } from "./outcomes.ts";

/** The number of places that the bits of one word describe. */
export const PLACES_A_WORD = 32;

/** Greater than every message's id. */
export const NO_ENVELOPE = 0x7fff_ffff;

/**
 * The places of the bag, for one word of bits from `first` on, whose message may change something. Leaves out messages that the
 * receiver is known to ignore. Most messages are ignored and a processor can't predict which,
 * so the code has no branch for it. It runs for each message of each state, so it looks into the matrix itself.
 *
 * @param passesIgnored whether to skip ignored messages, which is right if they can't be lost either
 */
export function duePlaces(
  { words, at, length }: Cursor,
  first: number,
  outcomes: Pick<Outcomes, "receivers" | "ignored">,
  passesIgnored: boolean,
): number {
  const count = Math.min(length - first, PLACES_A_WORD);
  if (!passesIgnored) return (-1 >>> (PLACES_A_WORD - count)) | 0;
  const { receivers } = outcomes;
  const ignored = outcomes.ignored.words;
  // With `| 0`, V8 checks here that they are integers, and not in each round.
  const shift = outcomes.ignored.shift | 0;
  const state = at | 0;
  const begin = (state + first) | 0;
  let due = 0;
  for (let place = (begin + count - 1) | 0; place >= begin; place = (place - 1) | 0) {
    const envelope = words[place] as number;
    const local = words[(state + (receivers[envelope] as number)) | 0] as number;
    due = (due << 1) | ((~(ignored[((local << shift) + (envelope >> 5)) | 0] as number) >> envelope) & 1);
  }
  return due;
}
