/** The messages in flight if they have no order: the words after a state's slots, in ascending order. */

import type { Cursor } from "../engine/frontier.ts";
import type { Outcomes } from "./outcomes.ts";

/** The number of places that the bits of one word describe. */
export const PLACES_A_WORD = 32;

/** Greater than every message's id. */
export const NO_ENVELOPE = 0x7fff_ffff;

/** The first of these places. */
export function lowestPlace(places: number): number {
  return 31 - Math.clz32(places & -places);
}

/** These places after a message has left the bag: those behind it move up by one. */
export function withoutPlace(places: number, place: number): number {
  const before = ~(-1 << place);
  return place >= PLACES_A_WORD ? places : (places & before) | ((places >>> 1) & ~before);
}

/** These places after a message has entered the bag: those from there on move back by one. */
export function withPlace(places: number, place: number): number {
  const before = ~(-1 << place);
  return place >= PLACES_A_WORD ? places : (places & before) | ((places & ~before) << 1);
}

/**
 * The places of the bag, for one word of bits from `first` on, whose message may change something.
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
  return passesIgnored ? dueAmong(words, at, at + first, count, outcomes) : (-1 >>> (PLACES_A_WORD - count)) | 0;
}

/**
 * So many places from `begin` on in the state at `at`, without messages that the receiver is known to ignore. Most messages are ignored
 * and a processor can't predict which, so the code has no branch for it. It runs for each message of each state, so it looks into the
 * matrix itself.
 */
export function dueAmong(
  words: Int32Array,
  at: number,
  begin: number,
  count: number,
  outcomes: Pick<Outcomes, "receivers" | "ignored">,
): number {
  const { receivers } = outcomes;
  const ignored = outcomes.ignored.words;
  // With `| 0`, V8 checks here that they are integers, and not in each round.
  const shift = outcomes.ignored.shift | 0;
  const state = at | 0;
  const first = begin | 0;
  let due = 0;
  for (let place = (first + count - 1) | 0; place >= first; place = (place - 1) | 0) {
    const envelope = words[place] as number;
    const local = words[(state + (receivers[envelope] as number)) | 0] as number;
    due = (due << 1) | ((~(ignored[((local << shift) + (envelope >> 5)) | 0] as number) >> envelope) & 1);
  }
  return due;
}

/** Adds a message to the bag from `begin` to before `end`, and returns its place there. */
export function putInOrder(words: Int32Array, begin: number, end: number, envelope: number): number {
  let free = end;
  // Later messages mostly have greater ids, so few have to move.
  for (; free > begin && (words[free - 1] as number) > envelope; free--) words[free] = words[free - 1] as number;
  words[free] = envelope;
  return free - begin;
}
