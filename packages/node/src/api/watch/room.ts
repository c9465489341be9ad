import type { KeyRange } from "../../store/types.ts";
import { Crowd } from "../crowd.ts";

/** About the memory of a watcher besides its keys, with its places in the indexes. */
const WATCHER_BYTES = 512;

/** The memory for the watchers of all streams. */
export class WatcherRoom {
  readonly #bytesMax: number;
  readonly #crowd: Crowd;
  #bytes = 0;

  constructor(bytesMax: number, crowd: Crowd = new Crowd(Infinity)) {
    this.#bytesMax = bytesMax;
    this.#crowd = crowd;
  }

  /** Returns whether there was room for a watcher of this range. */
  take(range: KeyRange): boolean {
    const after = this.#bytes + bytesOf(range);
    if (after > this.#bytesMax || !this.#crowd.hasRoomFor(after)) return false;
    this.#add(bytesOf(range));
    return true;
  }

  giveBack(range: KeyRange): void {
    this.#add(-bytesOf(range));
  }

  #add(bytes: number): void {
    this.#bytes += bytes;
    this.#crowd.add(bytes);
  }
}

/** A watcher has its keys twice: as they were given, and as an interval. */
function bytesOf({ key, rangeEnd }: KeyRange): number {
  return WATCHER_BYTES + 2 * (key.length + rangeEnd.length);
}
