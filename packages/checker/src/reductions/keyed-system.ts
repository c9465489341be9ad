/**
 * A system whose states are told apart by their keys. It stands between the search and a cluster or model: the search gets keys
 * in place of fingerprints.
 *
 * Sleep sets stay as they are. Two transitions that lead to the same state in either order lead to states with equal keys from all
 * states with the same key, and these are expanded in the order in which their keys were found.
 */

import type { Cursor } from "../engine/frontier.ts";
import type { Notes } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { emptyCursor } from "../engine/system.ts";
import type { FingerprintedCursor, Sink, System } from "../engine/system.ts";
import type { StateKeys } from "./keys.ts";
import { Layer } from "./layer.ts";

export class KeyedSystem extends Layer<System> {
  readonly #keys: StateKeys;
  readonly #isCounted: boolean;
  readonly #sink: KeyedSink;

  /**
   * @param isCounted whether the sizes of the states are of use
   * @throws Error if the system has properties of runs: they need each transition of the full space, see src/liveness
   */
  constructor(system: System, keys: StateKeys, isCounted = true) {
    const [run] = system.runs;
    if (run !== undefined) throw new Error(`${run.name} is about whole runs, and can't be judged in reduced states.`);
    // The state that is being expanded, with its key.
    const from = emptyCursor();
    super(system, { from });
    this.#keys = keys;
    this.#isCounted = isCounted;
    this.#sink = new KeyedSink(system, keys, from);
  }

  override get isMirrored(): boolean {
    return this.#sink.isMirrored || this.below.isMirrored;
  }

  override get size(): number {
    if (!this.#isCounted) return 1;
    if (this.#keys.enter === undefined) this.#keys.look(this.from);
    else this.#keys.enter(this.from);
    return this.#keys.size;
  }

  override initial(sink: Sink): void {
    this.below.initial(this.#sink.before(sink));
  }

  override successors(sink: Sink): void {
    this.#enter();
    this.below.successors(this.#sink.before(sink));
  }

  override timeouts(sink: Sink): void {
    this.#enter();
    this.below.timeouts(this.#sink.before(sink));
  }

  /**
   * Gives the system below the state that is being expanded. Its fingerprint is not known any more, and zero stands for it: only
   * the differences of successors from it matter.
   */
  #enter(): void {
    const { words, at, length, notes } = this.from;
    const { from } = this.below;
    from.words = words;
    from.at = at;
    from.length = length;
    from.lo = 0;
    from.hi = 0;
    from.notes.asleep = notes.asleep;
    from.notes.needsComparison = notes.needsComparison;
    from.notes.asleepOptions = notes.asleepOptions;
    from.notes.histories = notes.histories;
  }
}

/**
 * Stands before the search's sink and replaces fingerprints by keys. A key needs the whole successor, so none but the expanded state
 * itself can be recognized before it is written.
 */
class KeyedSink implements Sink {
  /** Whether the last successor has the key of the expanded state and is another state. */
  isMirrored = false;
  readonly keys: StateKeys;
  readonly #system: System;
  readonly #from: FingerprintedCursor;
  readonly #successor: { words: Int32Array; at: number; length: number } = emptyCursor();
  #sink: Sink | null = null;

  constructor(system: System, keys: StateKeys, from: FingerprintedCursor) {
    this.#system = system;
    this.keys = keys;
    this.#from = from;
  }

  /** This sink, before another one. */
  before(sink: Sink): this {
    this.#sink = sink;
    return this;
  }

  get words(): Int32Array {
    return this.#next.words;
  }

  get at(): number {
    return this.#next.at;
  }

  get #next(): Sink {
    if (this.#sink === null) throw new Error("There is no search to give successors to.");
    return this.#sink;
  }

  get passesOver(): boolean {
    return !this.keys.needsAll && this.#next.passesOver;
  }

  reserve(length: number): void {
    this.#next.reserve(length);
  }

  hasFound(state: Cursor): boolean {
    this.keys.look(state);
    return this.#next.hasFound?.(state, this.keys.lo, this.keys.hi) === true;
  }

  isKnown(lo: number, hi: number, action: number): boolean {
    const { from, isMirrored } = this.#system;
    if (lo !== from.lo || hi !== from.hi || isMirrored) return false;
    this.isMirrored = false;
    return this.#next.isKnown(this.#from.lo, this.#from.hi, action);
  }

  countSleeping(action: number): void {
    this.#next.countSleeping(action);
  }

  emit(length: number, lo: number, hi: number, notes: Notes, action: number, detail: number): boolean {
    const next = this.#next;
    const keys = this.keys;
    const successor = this.#successor;
    successor.words = next.words;
    successor.at = next.at;
    successor.length = length;
    keys.look(successor);
    const { lo: keyLo, hi: keyHi } = keys;
    const { from } = this.#system;
    const hasKeyOfFrom = keyLo === this.#from.lo && keyHi === this.#from.hi;
    this.isMirrored = this.#system.isMirrored || (hasKeyOfFrom && (lo !== from.lo || hi !== from.hi));
    // Initial states are emitted without being looked up, and so are those that may break a property of node steps.
    if (action !== ABSENT && !this.#system.isSuspect && next.isKnown(keyLo, keyHi, action)) return true;
    return next.emit(length, keyLo, keyHi, notes, action, detail);
  }
}
