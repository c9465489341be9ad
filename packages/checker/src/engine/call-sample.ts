/** Chooses the calls of a function that are checked. Each check costs another call, and a copy of all that it reads. */

/** The first so many calls of each path are made twice, and later one of so many. */
const TWICE_FIRST = 64;
const TWICE_EVERY = 256;
/** As many first calls of a function, and later one of so many, are made once more to see which fields they look for. That is slow. */
const WATCHED_EVERY = 16 * TWICE_EVERY;
/** Further paths count as one. */
const PATHS_MAX = 256;
const FURTHER = "";

/** The same for calls that probably ran the same lines. */
export type CallPath = string | number;

export class CallSample {
  #calls = 0;
  /** The number of calls by path. */
  readonly #paths = new Map<CallPath, number>();
  /** Whether the last call is made a second time, with copies. */
  isTwice = false;
  /** Whether it is made a third time, to notice missing fields. */
  isWatched = false;

  /** Counts a call by its path, since some lines first run deep in a search. */
  count(path: CallPath): void {
    const key = this.#paths.size < PATHS_MAX || this.#paths.has(path) ? path : FURTHER;
    const before = this.#paths.get(key) ?? 0;
    this.#paths.set(key, before + 1);
    this.isWatched = this.#calls < TWICE_FIRST || this.#calls % WATCHED_EVERY === 0;
    this.isTwice = this.isWatched || before < TWICE_FIRST || before % TWICE_EVERY === 0;
    this.#calls++;
  }
}
