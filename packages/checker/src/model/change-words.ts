/** The form of changes. This file imports nothing, so that esbuild puts the numbers in place of their names. */

/**
 * The updates of an action as ids, one after the other. A search reads thousands of them in turn, and would wait for memory at each
 * object of a nested form.
 */
export type Changes = readonly number[];

/** The words of a change. First the sum of the fingerprints of its new values. */
export const LO = 0;
export const HI = 1;
/** Where its added elements begin, where its removed ones do, and where it ends. Both kinds are in ascending order. */
export const ADDED_AT = 2;
export const REMOVED_AT = 3;
export const END = 4;
/** From here to the added elements: each changed slot, followed by its new id. */
export const SLOTS = 5;
