/** Decides which stored pages are also in memory: those that are used again and again, up to a limit. */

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

/**
 * Once the cache is full, it takes only one in so many pages that are read from the disk. A page that is used often soon gets in. If
 * reads are spread over more pages than fit, most would leave before their next use, and only make work for the garbage collector.
 */
const TAKEN_ONE_IN = 8;

/** The others are passing: they stay for a moment, since a command looks at its keys several times. They add this share of memory. */
const PASSING_SHARE = 1 / 32;

/** Corbató's clock (1968): a hand goes around, and removes the entries that were not used since it last passed. */
export class PageCache {
  readonly #bytesMax: () => number;
  /** The pages with their entries in memory, and some without. */
  #held: CachedRuns[] = [];
  #hand = 0;
  #live = 0;
  #bytes = 0;
  /** The pages that the cache has not taken, and that are still in memory: the oldest first, and their size. */
  readonly #passing = new Set<CachedRuns>();
  #passingBytes = 0;
  #random = 1;

  /** If the limit falls, pages leave when the next one is read or written. */
  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Called when the entries of `page` were read. They may be removed at once if there is no space. */
  add(page: CachedRuns, runs: Parts<unknown>): void {
    this.#trim();
    page.runs = runs;
    if (this.#bytes + page.memory > this.#bytesMax() && !this.#isChosen()) {
      this.#addPassing(page);
      return;
    }
    page.isRecent = true;
    this.#held.push(page);
    this.#live += 1;
    this.#bytes += page.memory;
    this.#trim();
  }

  /** Called when the entries of `page` were written. They only stay while little is in memory, see `WRITTEN_SHARE`. */
  addWritten(page: CachedRuns, runs: Parts<unknown>): void {
    this.#trim();
    if (this.#bytes + page.memory <= this.#bytesMax() * WRITTEN_SHARE) this.add(page, runs);
  }

  /** Called when the page is replaced, or nothing refers to it any more. */
  forget(page: CachedRuns): void {
    if (page.runs === null || this.#forgetPassing(page)) return;
    this.#letGo(page);
    if (this.#held.length <= 2 * this.#live + FEW) return;
    this.#held = this.#held.filter((one) => this.#isHeld(one));
    this.#hand = 0;
  }

  #trim(): void {
    while (this.#bytes > this.#bytesMax()) this.#pass();
  }

  /** At random: with a simple count, a page that is read at regular intervals could always lose. */
  #isChosen(): boolean {
    this.#random = (this.#random * 48_271) % 2_147_483_647;
    return this.#random % TAKEN_ONE_IN === 0;
  }

  #addPassing(page: CachedRuns): void {
    this.#passing.add(page);
    this.#passingBytes += page.memory;
    for (const oldest of this.#passing) {
      if (oldest === page || this.#passingBytes <= this.#bytesMax() * PASSING_SHARE) return;
      this.#forgetPassing(oldest);
    }
  }

  /** Returns whether the page was one of them. */
  #forgetPassing(page: CachedRuns): boolean {
    if (!this.#passing.delete(page)) return false;
    page.runs = null;
    this.#passingBytes -= page.memory;
    return true;
  }

  /** A forgotten page may still be in the list, and be read again. */
  #isHeld(page: CachedRuns): boolean {
    return page.runs !== null && !this.#passing.has(page);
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
    if (this.#isHeld(page) && page.isRecent) {
      page.isRecent = false;
      this.#hand += 1;
      return;
    }
    if (this.#isHeld(page)) this.#letGo(page);
    // The order of pages does not matter.
    const last = this.#held.pop();
    if (last !== undefined && last !== page) this.#held[this.#hand] = last;
  }
}

/** A small number of pages without entries is kept in the list. */
const FEW = 64;
