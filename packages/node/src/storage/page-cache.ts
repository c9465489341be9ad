/** Decides which stored pages are also in memory: the recently used ones, up to a limit. */

import type { Parts } from "../pages/page.ts";

/** The part of a page that can be in memory. */
export type CachedRuns = {
  runs: Parts<unknown> | null;
  /** Whether it was used since the hand last passed. */
  isRecent: boolean;
  /** The approximate memory in bytes. */
  readonly memory: number;
};

/**
 * Written pages are only added while the cache is less full than this. In a large store most of them are not read soon, and
 * each of their entries is an object that every full garbage collection has to mark. A page that comes from the disk is only
 * decoded where it is read.
 */
const WRITTEN_SHARE = 1 / 8;

/** Corbató's clock (1968): a hand goes around, and removes the entries that were not used since it last passed. */
export class PageCache {
  readonly #bytesMax: number;
  /** The pages with their entries in memory, and some without. */
  #held: CachedRuns[] = [];
  #hand = 0;
  #live = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Called when the entries of `page` were read. They may be removed at once if there is no space. */
  add(page: CachedRuns, runs: Parts<unknown>): void {
    page.runs = runs;
    page.isRecent = true;
    this.#held.push(page);
    this.#live += 1;
    this.#bytes += page.memory;
    while (this.#bytes > this.#bytesMax) this.#pass();
  }

  /** Called when the entries of `page` were written. They only stay while little is in memory, see `WRITTEN_SHARE`. */
  addWritten(page: CachedRuns, runs: Parts<unknown>): void {
    if (this.#bytes + page.memory <= this.#bytesMax * WRITTEN_SHARE) this.add(page, runs);
  }

  /** Called when the page is replaced, or nothing refers to it any more. */
  forget(page: CachedRuns): void {
    if (page.runs === null) return;
    this.#letGo(page);
    if (this.#held.length <= 2 * this.#live + FEW) return;
    this.#held = this.#held.filter(({ runs }) => runs !== null);
    this.#hand = 0;
  }

  #letGo(page: CachedRuns): void {
    page.runs = null;
    this.#live -= 1;
    this.#bytes -= page.memory;
  }

  #pass(): void {
    if (this.#hand >= this.#held.length) this.#hand = 0;
    const page = this.#held[this.#hand];
    if (page === undefined) return;
    if (page.runs !== null && page.isRecent) {
      page.isRecent = false;
      this.#hand += 1;
      return;
    }
    if (page.runs !== null) this.#letGo(page);
    // The order of pages does not matter.
    const last = this.#held.pop();
    if (last !== undefined && last !== page) this.#held[this.#hand] = last;
  }
}

/** A small number of pages without entries is kept in the list. */
const FEW = 64;
