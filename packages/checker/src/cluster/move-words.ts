/** The form of a move. This file imports nothing, so that esbuild puts the numbers in place of their names. */

/** The words of a move. First its key: the message, its receiver's local state, and the histories, whose id is never 0. */
export const ENVELOPE = 0;
export const LOCAL = 1;
export const BEFORE = 2;
export const OUTCOME = 3;
/** The local state and the histories after it. */
export const NEXT_LOCAL = 4;
export const AFTER = 5;
/** Its whole change of the fingerprint. */
export const CHANGE_LO = 6;
export const CHANGE_HI = 7;
/** Where its messages begin and end in `Outcomes.ascendingSends`. */
export const SENT_FROM = 8;
export const SENT_TO = 9;
export const WORDS = 10;

/** In place of a move: the message can't be delivered, or its receiver ignores it. */
export const NO_TRANSITION = -2;

/** Neighbours in the frontier have most moves in common, so a table that fits into a processor's cache is enough. */
export const CAPACITY_BITS = 13;
