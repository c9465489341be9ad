import type { KeyRange } from "../../store/types.ts";

/** About the memory of a watcher besides its keys, with its places in the indexes. */
const WATCHER_BYTES = 512;

/** The memory for the watchers of all streams. */
export class WatcherRoom {
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  /** Returns whether there was room for a watcher of this range. */
  take(range: KeyRange): boolean {
    if (bytesOf(range) > this.#left) return false;
    this.#left -= bytesOf(range);
    return true;
  }

  giveBack(range: KeyRange): void {
    this.#left += bytesOf(range);
  }
}

/** A watcher has its keys twice: as they were given, and as an interval. */
function bytesOf({ key, rangeEnd }: KeyRange): number {
  return WATCHER_BYTES + 2 * (key.length + rangeEnd.length);
}
