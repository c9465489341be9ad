/** Checks that a state and its twins have the same successors, apart from the exchanged names. */

import { EverySuccessor } from "../engine/every-successor.ts";
import type { Cursor } from "../engine/frontier.ts";
import { Notes } from "../engine/notes.ts";
import { firstFalse } from "../engine/system.ts";
import type { System } from "../engine/system.ts";
import { enter } from "../trace/trace.ts";
import { scrambled } from "../values/hash.ts";
import { SpecError } from "../values/purity.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import { explainStep } from "./asymmetry.ts";
import type { Images } from "./images.ts";
import { Orbits } from "./orbits.ts";
import type { Twins } from "./twins.ts";

export type Steps = "successors" | "timeouts";

export class StepCheck {
  readonly #system: System;
  readonly #images: Images;
  readonly #twins: Twins;
  readonly #expected: SuccessorSums;
  readonly #found: SuccessorSums;

  constructor(system: System, images: Images, twins: Twins) {
    this.#system = system;
    this.#images = images;
    this.#twins = twins;
    this.#expected = new SuccessorSums(system, images, images.count);
    this.#found = new SuccessorSums(system, images, 1);
  }

  /**
   * Compares the state at `from` with all its twins.
   *
   * @param steps the successors, or the results of all running timers
   * @throws SpecError if a twin can do something else
   */
  check(steps: Steps): void {
    const { from } = this.#system;
    const { words, at, length, lo, hi } = from;
    const notes = Object.assign(new Notes(), from.notes);
    const twins = this.#twins.of(from);
    const expected = this.#sumsOf(this.#expected, steps, twins[0] as Cursor);
    const compared = [0];
    for (let permutation = 1; permutation < twins.length; permutation++) {
      if (expected.repeats(permutation, compared)) continue;
      compared.push(permutation);
      const found = this.#sumsInTwin(steps, twins[permutation] as Cursor);
      const isSame = found.lo[0] === expected.lo[permutation] && found.hi[0] === expected.hi[permutation];
      if (!isSame) throw this.#difference(twins, permutation);
    }
    Object.assign(from, { words, at, length, lo, hi });
    Object.assign(from.notes, notes);
  }

  #difference(twins: readonly Cursor[], permutation: number): AsymmetryError {
    this.#images.isOfImage = true;
    try {
      return explainStep(this.#system, this.#images, twins, permutation);
    } finally {
      // Another search may follow after an error.
      this.#images.isOfImage = false;
    }
  }

  #sumsOf(sums: SuccessorSums, steps: Steps, state: Cursor): SuccessorSums {
    this.#images.isOfImage = !this.#images.areFound(state);
    try {
      return sums.of(steps, state);
    } finally {
      this.#images.isOfImage = false;
    }
  }

  #sumsInTwin(steps: Steps, twin: Cursor): SuccessorSums {
    try {
      return this.#sumsOf(this.#found, steps, twin);
    } catch (error) {
      // A search without the reduction would find that state too. But it may never be found if the names are not interchangeable.
      if (!(error instanceof SpecError)) throw error;
      const hint = "This happens in a state with names exchanged that symmetry declares as interchangeable.";
      throw new AsymmetryError(`${error.message}\n  ${hint}`, { cause: error.cause });
    }
  }
}

/** Adds up the fingerprints of a state and of all its successors, by permutation, so that their order does not matter. */
class SuccessorSums extends EverySuccessor {
  readonly lo: Int32Array;
  readonly hi: Int32Array;
  readonly #system: System;
  readonly #images: Images;
  readonly #orbits: Orbits;
  /** False for the results of timers. They may be beyond their budgets, where no property applies. */
  #areTransitions = true;

  /** @param count the number of permutations */
  constructor(system: System, images: Images, count: number) {
    super();
    this.#system = system;
    this.#images = images;
    this.#orbits = new Orbits(images, count);
    this.lo = new Int32Array(count);
    this.hi = new Int32Array(count);
  }

  of(steps: Steps, state: Cursor): this {
    const { words, at, length } = state;
    this.#orbits.begin(state);
    this.lo.set(this.#orbits.sumsLo);
    this.hi.set(this.#orbits.sumsHi);
    enter(this.#system, { words, at, length, lo: 0, hi: 0 });
    this.#areTransitions = steps === "successors";
    this.#system[steps](this);
    return this;
  }

  /** Whether one of the `others` gives the same twin as `permutation`, with the same successors. */
  repeats(permutation: number, others: readonly number[]): boolean {
    const { lo, hi } = this;
    return others.some((other) => lo[other] === lo[permutation] && hi[other] === hi[permutation]);
  }

  /** Whether the last successor breaks a property of node steps. */
  #breaksNodeStep(length: number): boolean {
    const { to, nodeStep } = this.#system;
    const { words, at, length: before } = to;
    Object.assign(to, { words: this.words, at: 0, length });
    const isBroken = firstFalse(nodeStep) !== null;
    Object.assign(to, { words, at, length: before });
    return isBroken;
  }

  emit(length: number, _lo: number, _hi: number, _notes: Notes, action: number, detail: number): boolean {
    this.#orbits.look({ words: this.words, at: 0, length });
    const { sumsLo, sumsHi } = this.#orbits;
    const step = 2 * action + (this.#areTransitions && this.#system.isSuspect && this.#breaksNodeStep(length) ? 1 : 0);
    // Two transitions may have each other's successors in the twin. A later state may have only one of them, and is not compared.
    const subject = this.#images.places.subjectOf(this.#system.from, action, detail);
    for (let index = 0; index < this.lo.length; index++) {
      const mark = step ^ this.#images.markOf(subject, index);
      const first = scrambled((sumsLo[index] as number) ^ scrambled((sumsHi[index] as number) + mark));
      this.lo[index] = (this.lo[index] as number) + first;
      this.hi[index] = (this.hi[index] as number) + scrambled((sumsHi[index] as number) ^ first);
    }
    return false;
  }
}
