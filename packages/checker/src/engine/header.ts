/** The words before each state in the frontier. This file imports nothing, so that esbuild puts the numbers in place of their names. */

/** First comes the number of its words, then its fingerprint and its notes. */
export const LO_WORD = 1;
export const HI_WORD = 2;
export const ASLEEP_WORD = 3;
export const COMPARISON_WORD = 4;
export const OPTIONS_WORD = 5;
export const HISTORIES_WORD = 6;
export const HEADER_WORDS = 7;
/** In place of a length: the rest of the chunk is unused. */
export const END_OF_CHUNK = -1;
/** In place of its length, a state that was taken out has this minus its length, so that the next one can be found. */
export const TAKEN_OUT = -2;

/** The length of a state by the first word of its header, also if it was taken out. */
export function lengthOf(word: number): number {
  return word < 0 ? TAKEN_OUT - word : word;
}
