import { IdMap } from "./id-map.ts";

/** Apart from each element's first call, so many are watched, and later one of so many. That is slow. */
const WATCHED_FIRST = 4096;
const WATCHED_EVERY = 64;

/**
 * Chooses the calls of a predicate on elements that are made again, to notice missing fields. Each element gets its turn, since some
 * kinds of messages first occur deep in a search; and further ones ever more rarely, since the predicate's variables change.
 */
export class ElementSample {
  readonly #calls = new IdMap();
  #turns = 0;

  /** Counts a call, and tells whether it is watched. */
  isWatched(element: number): boolean {
    const before = Math.max(0, this.#calls.get(element));
    this.#calls.set(element, before + 1);
    if (before === 0) return true;
    const isPowerOfTwo = (before & (before - 1)) === 0;
    return isPowerOfTwo && (++this.#turns <= WATCHED_FIRST || this.#turns % WATCHED_EVERY === 0);
  }
}
