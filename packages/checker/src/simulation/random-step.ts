/** Chooses a random successor of a state. */

import { EverySuccessor } from "../engine/every-successor.ts";
import { tooMany } from "../engine/fault.ts";
import type { FingerprintedCursor, System } from "../engine/system.ts";
import { emptyCursor, firstFalse } from "../engine/system.ts";
import { NO_NOTES } from "../engine/notes.ts";
import type { Notes } from "../engine/notes.ts";
import { Quiescence } from "../engine/quiescence.ts";
import { SUCCESSORS_MAX } from "../engine/trace-log.ts";
import type { Successor } from "../trace/trace.ts";
import { scrambled } from "../values/hash.ts";

/** Actions are up to 2^6 times as likely as others. */
const WEIGHT_BITS = 6;

/** A chosen successor, with the action that leads to it. Its words are replaced by the next choice. */
export interface Chosen extends FingerprintedCursor {
  action: number;
  detail: number;
}

/**
 * Draws successors at random, and the same ones for the same seed, whatever was explored before: a successor's luck depends on
 * its fingerprint, not on its place among the others.
 *
 * In each run some actions are much more likely than others, by chance. Otherwise deliveries, which are nearly always possible,
 * would leave faults and timeouts no room, or the reverse. Groce and others, "Swarm Testing" (2012).
 */
export class RandomStep extends EverySuccessor {
  /** The number of successors of the last state. */
  count = 0;
  /** The name of a property of node steps that a successor breaks, which is then the chosen one. */
  broken: string | null = null;
  /** Whether no successor shows that the last state is not quiescent. */
  mayBeQuiescent = false;
  readonly chosen: Chosen = { ...emptyCursor(), action: -1, detail: 0 };
  readonly #system: System;
  readonly #quiescence: Quiescence;
  #seed = 0;
  /** By action. */
  #weights: number[] = [];
  /** By action: the code points of its name. */
  readonly #names = new Map<number, readonly number[]>();
  /** The initial state, if there is only one. Runs are short, and it takes as long as several steps to compute it. */
  #beginning: Successor | null = null;
  /** A number for each step of a run. */
  #draw = 0;
  #least = Number.POSITIVE_INFINITY;
  /** What the choice in progress is among. */
  #among: "initial states" | "successors" | null = null;

  constructor(system: System) {
    super();
    this.#system = system;
    this.#quiescence = new Quiescence(system);
  }

  /** Begins a run. Runs with the same seed choose the same. */
  begin(seed: number): void {
    this.#seed = scrambled(seed ^ 0x5eed);
    this.#weights = [];
    this.#draw = this.#seed;
  }

  /** Chooses an initial state, or a successor of the state at `from`. @returns whether there is one */
  choose(isInitial: boolean): boolean {
    this.count = 0;
    this.broken = null;
    this.mayBeQuiescent = !isInitial;
    this.#least = Number.POSITIVE_INFINITY;
    this.#draw = scrambled(this.#draw + 1);
    this.#among = isInitial ? "initial states" : "successors";
    if (isInitial) this.#chooseInitial();
    else this.#system.successors(this);
    this.#among = null;
    return this.count > 0;
  }

  #chooseInitial(): void {
    if (this.#beginning === null) {
      this.#system.initial(this);
      const { chosen } = this;
      if (this.count === 1) this.#beginning = { ...chosen, words: chosen.words.slice(0, chosen.length) };
      return;
    }
    const { words, length, lo, hi, action, detail } = this.#beginning;
    this.reserve(length);
    this.words.set(words);
    this.emit(length, lo, hi, NO_NOTES, action, detail);
  }

  /** The error for a choice that was stopped when it had seen more states than a search allows, or null. */
  get excess(): Error | null {
    return this.#among !== null && this.count > SUCCESSORS_MAX ? tooMany(this.#among) : null;
  }

  emit(length: number, lo: number, hi: number, notes: Notes, action: number, detail: number): boolean {
    this.count++;
    if (this.mayBeQuiescent) this.mayBeQuiescent = !this.#quiescence.isLeftBy(lo, hi, action);
    if (this.broken !== null) return true;
    // At the beginning of a run, the system still tells of the last step of the run before.
    if (action >= 0 && this.#system.isNodeStepBroken) this.broken = this.#brokenBy(length);
    // The smallest of exponentially distributed numbers: the chance of each is in proportion to its weight.
    const luck = ((scrambled(scrambled(this.#draw ^ lo) ^ hi) >>> 0) + 0.5) / 2 ** 32;
    const time = this.broken === null ? -Math.log(luck) / this.#weightOf(action, detail) : -1;
    if (time >= this.#least) return true;
    this.#least = time;
    const { chosen } = this;
    const spare = chosen.words;
    chosen.words = this.words;
    chosen.length = length;
    chosen.lo = lo;
    chosen.hi = hi;
    chosen.action = action;
    chosen.detail = detail;
    chosen.notes.histories = notes.histories;
    this.words = spare;
    return true;
  }

  #weightOf(action: number, detail: number): number {
    const known = this.#weights[action];
    if (known !== undefined) return known;
    let hash = this.#seed;
    // By name, since an action's number depends on what was met before.
    for (const letter of this.#nameOf(action, detail)) hash = scrambled(hash ^ letter);
    const weight = 1 / (1 << ((hash >>> 0) % (WEIGHT_BITS + 1)));
    if (action >= 0) this.#weights[action] = weight;
    return weight;
  }

  #nameOf(action: number, detail: number): readonly number[] {
    const known = this.#names.get(action);
    if (known !== undefined) return known;
    const name = Array.from(this.#system.describeAction(action, detail).name, (letter) => letter.codePointAt(0) ?? 0);
    this.#names.set(action, name);
    return name;
  }

  /** The property of node steps that the successor in `words` breaks, if any. */
  #brokenBy(length: number): string | null {
    const { to, nodeStep } = this.#system;
    Object.assign(to, { words: this.words, at: 0, length });
    return firstFalse(nodeStep)?.name ?? null;
  }
}
