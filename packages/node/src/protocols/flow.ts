import type { UnderWay } from "@quorate/core/equivalence";

/**
 * How many messages with entries, and with chunks of a snapshot, may be under way to one member. For a member that lags, the leader
 * puts them all together in one step, and its clients wait meanwhile. With too few, a line with a long delay would stay idle.
 */
export const UNDER_WAY: Required<UnderWay> = {
  inflightMax: 32,
  // Most chunks have some KiB, but one may be as large as a value.
  chunksInflightMax: 256,
  chunkBytesInflightMax: 4 * 1024 * 1024,
};

/** The same for the parts of the log that a member has asked for, which are as long as a message may be. */
export const PARTS_UNDER_WAY = 16;

/**
 * For protocols that have many messages under way wherever they send entries. Short ones make the turns of both sides shorter, and
 * on a slow line the time in which a leader hears no answer.
 */
export const SHORT_MESSAGE_BYTES: number = 256 * 1024;
