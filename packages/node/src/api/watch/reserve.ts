import type { WatchId } from "./watch-id.ts";

/** The size of the reserve, and the part that one watcher may take. */
export const RESERVE_BYTES: number = 128 * 1024;
const WATCHER_BYTES = 8 * 1024;

/** About the memory of a waiting response besides its events. */
const RESPONSE_BYTES = 256;

/**
 * Room for a few events while a stream is full. Without it, a quiet watcher would fall behind with a busy one of its stream, wait until
 * that has caught up, and be cancelled with it by a compaction.
 */
export class Reserve {
  readonly #taken = new Map<WatchId, number>();
  #left = RESERVE_BYTES;

  /** Returns whether there was room for a response with events of this size. */
  take(id: WatchId, eventBytes: number): boolean {
    const bytes = RESPONSE_BYTES + eventBytes;
    const taken = (this.#taken.get(id) ?? 0) + bytes;
    if (bytes > this.#left || taken > WATCHER_BYTES) return false;
    this.#taken.set(id, taken);
    this.#left -= bytes;
    return true;
  }
}
