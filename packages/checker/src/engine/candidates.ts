import type { KnownStates } from "../disk/known-states.ts";
import type { DividedSet } from "./divided-set.ts";
import type { Frontier } from "./frontier.ts";
import type { FingerprintTables, VisitedSet } from "./visited-set.ts";

const COUNT = 64;
/** A flat loop adds all successors of a state, at most 32, before it looks whether there are enough. */
export const CANDIDATES_MAX: number = COUNT + 32;
/** Of each: the halves of its fingerprint, its place in the frontier, its parent, its number among the parent's successors, its action. */
const WORDS = 6;

/** With more states, the visited set is larger than a processor's own cache, so a single look-up waits long. */
const MANY_STATES = 500_000;
/** The least share of looked-up successors that have to be new. */
const NEW_MIN = { few: 0.75, many: 0.4 };

/** Whether it pays to look successors up together, after so many were looked up. Known ones are then written and judged too. */
export function isWorthCollecting(distinct: number, lookedUp: number): boolean {
  return distinct > lookedUp * (distinct > MANY_STATES ? NEW_MIN.many : NEW_MIN.few);
}

/** Records how a new state was found, see `TraceLog`. */
type Keep = (parent: number, ordinal: number, action: number) => void;

/**
 * Successors that are probably new. They are in the frontier already, and are looked up together: a look-up waits for memory, and
 * many wait hardly longer than one.
 */
export class Candidates {
  readonly #words = new Int32Array(CANDIDATES_MAX * WORDS);
  size = 0;
  /** Means nothing, but is there: otherwise V8 would leave out the reads that lead to it. */
  read = 0;

  get isFull(): boolean {
    return this.size >= COUNT;
  }

  add(lo: number, hi: number, at: number, parent: number, ordinal: number, action: number): void {
    const words = this.#words;
    const from = this.size++ * WORDS;
    words[from] = lo;
    words[from + 1] = hi;
    words[from + 2] = at;
    words[from + 3] = parent;
    words[from + 4] = ordinal;
    words[from + 5] = action;
  }

  /** Whether a state is among them. When they are looked up depends on the time, and the answer must not. */
  has(lo: number, hi: number): boolean {
    const words = this.#words;
    for (let from = 0; from < this.size * WORDS; from += WORDS) {
      if (words[from] === lo && words[from + 1] === hi) return true;
    }
    return false;
  }

  /** Adds all to the visited set, and takes the known ones out of the frontier. Calls `keep` for the others, in their order. */
  settle(visited: VisitedSet | DividedSet | KnownStates, frontier: Frontier, keep: Keep): void {
    const { size } = this;
    if (size === 0) return;
    this.size = 0;
    const words = this.#words;
    this.#readSlots(visited.tables, size);
    for (let from = 0; from < size * WORDS; from += WORDS) {
      const isNew = visited.add(words[from] as number, words[from + 1] as number);
      if (isNew) keep(words[from + 3] as number, words[from + 4] as number, words[from + 5] as number);
      else frontier.drop(words[from + 2] as number);
    }
  }

  /** Reads the slots of the fingerprints, so that they are in the processor's cache when these are added. */
  #readSlots({ tags, lanes, capacity }: FingerprintTables, count: number): void {
    const words = this.#words;
    const scale = capacity / 2 ** 32;
    let read = 0;
    for (let from = 0; from < count * WORDS; from += WORDS) {
      const slot = (((words[from + 1] as number) >>> 0) * scale) >>> 0;
      read ^= (tags[slot] as number) ^ (lanes[slot * 2] as number);
    }
    this.read = read;
  }
}
