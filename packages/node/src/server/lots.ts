/** Commands go to the leader, and from there to the protocol, in lots. */

/**
 * The number of commands that are handed over at once. A leader refuses all of a lot that it has no room for, so one with most of
 * what may be uncommitted would be refused again and again.
 */
const LOT_COMMANDS_MAX = 4_096;

export type Size = {
  readonly bytes: number;
  readonly count: number;
  /** The size that unapplied commands before these may have: see `bytesAheadMax`. */
  readonly aheadMax: number;
};

/** How many of the first items fit into a lot of `bytesMax` behind `ahead` unapplied bytes. The first one may have any size. */
export function fitting<T>(items: readonly T[], sizeOf: (item: T) => Size, bytesMax: number, ahead: number): number {
  let [bytes, count] = [0, 0];
  const end = items.findIndex((item, at) => {
    const size = sizeOf(item);
    if (ahead + bytes > size.aheadMax) return true;
    bytes += size.bytes;
    count += size.count;
    return at > 0 && (bytes > bytesMax || count > LOT_COMMANDS_MAX);
  });
  return end === -1 ? items.length : end;
}
