/**
 * How many messages with entries, and with chunks of a snapshot, may be under way to one member. For a member that lags, the leader
 * puts them all together in one step, and its clients wait meanwhile. With too few, a line with a long delay would stay idle.
 */
export const UNDER_WAY: { readonly inflightMax: number; readonly chunksInflightMax: number } = {
  inflightMax: 32,
  chunksInflightMax: 16,
};

/**
 * For protocols that have many messages under way wherever they send entries. Short ones make the turns of both sides shorter, and
 * on a slow line the time in which a leader hears no answer.
 */
export const SHORT_MESSAGE_BYTES: number = 256 * 1024;
