/**
 * Counts the pages that are in memory alone, and limits them. While one state is written, commands change pages for the next write. If
 * they did so faster than the disk takes pages, each write would be larger than the last, and in the end all data would be in memory.
 *
 * All sizes are the `diskBytes` of pages. With small entries, their `bytes` are three times as many.
 */

import type { WriteQueue } from "../pages/page.ts";

/** Above the limit, pages may change by this share of what the disk takes. With all of it, the backlog would never get smaller. */
const CHANGED_SHARE = 1 / 2;

export class Backlog implements WriteQueue {
  /** The size of all stored or queued pages that were ever replaced. */
  #replacedBytes = 0;
  /** The part of it whose changes are in a write already. */
  #coveredBytes = 0;
  /** The size of queued pages. */
  #leftBytes = 0;
  /** The number of writes that run or wait. */
  #writes = 0;
  /** The size up to which changes are allowed although the limit is exceeded. Null below the limit. */
  #allowedBytes: number | null = null;
  /** Callers that wait for the next portion. */
  #onPortion: (() => void)[] = [];

  /** The approximate size of the pages that the next write has to store again, without new data. */
  get changedBytes(): number {
    return this.#replacedBytes - this.#coveredBytes;
  }

  /** Stands for the present moment in `onBegun`. */
  get mark(): number {
    return this.#replacedBytes;
  }

  /**
   * Null if pages may change. Otherwise resolves once another portion is on the disk. `added` is the size of new data since the latest
   * write began.
   */
  room(bytesMax: number, added: number): Promise<void> | null {
    const changed = this.changedBytes + added;
    if (this.#writes === 0 || changed + this.#leftBytes < bytesMax) {
      this.#allowedBytes = null;
      return null;
    }
    // Earlier changes don't count against the share. Otherwise all commands would stop until the disk has made up for them.
    this.#allowedBytes ??= changed;
    if (changed < this.#allowedBytes) return null;
    return new Promise((resolve) => this.#onPortion.push(resolve));
  }

  onQueued(bytes: number): void {
    this.#leftBytes += bytes;
  }

  onReplaced(bytes: number): void {
    this.#replacedBytes += bytes;
  }

  /** Called when a write begins or waits for its turn. It has all changes up to `mark`. */
  onBegun(mark: number): void {
    this.#coveredBytes = Math.max(this.#coveredBytes, mark);
    this.#writes += 1;
    this.#allowedBytes = null;
  }

  /** Called when queued pages of this size are on the disk. */
  onPortion(bytes: number): void {
    this.#leftBytes -= bytes;
    if (this.#allowedBytes !== null) this.#allowedBytes += bytes * CHANGED_SHARE;
    this.#tell();
  }

  /** Called when a write has ended or failed. */
  onEnded(): void {
    this.#writes -= 1;
    this.#tell();
  }

  #tell(): void {
    for (const tell of this.#onPortion.splice(0)) tell();
  }
}
