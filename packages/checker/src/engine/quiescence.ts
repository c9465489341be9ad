import type { Notes } from "./notes.ts";
import { firstFalse } from "./system.ts";
import type { Predicate, Sink, System } from "./system.ts";

/**
 * Finds quiescent states, in which nothing more happens by itself: no possible action changes the state. Faults don't count,
 * since they need not happen. A running timer does count even if its budget is used up: only the model's bound keeps it from
 * firing, not the system. That time passes is not a change.
 */
export class Quiescence implements Sink {
  words: Int32Array = new Int32Array(256);
  readonly at = 0;
  readonly passesOver = false;
  readonly #system: System;
  #goesOn = false;
  /** Whether the successors come from `timeouts`, which ignores budgets. */
  #isOfTimers = false;
  /** The actions that budgets allow in the state. All nodes share the budget of a timer. */
  readonly #allowed: number[] = [];
  /** Whether one of them is a timeout that changes the state. */
  #mayTimeOut = false;

  constructor(system: System) {
    this.#system = system;
  }

  /** Whether the system's current state is quiescent. */
  isHere(): boolean {
    return this.endHere() === "quiescent";
  }

  /** How runs end in the system's current state, or null. At `"budget"` they would go on, if timers had not used up their budgets. */
  endHere(): "quiescent" | "budget" | null {
    this.#goesOn = false;
    this.#mayTimeOut = false;
    this.#allowed.length = 0;
    this.#system.successors(this);
    if (this.#goesOn) return null;
    this.#isOfTimers = true;
    this.#system.timeouts(this);
    this.#isOfTimers = false;
    if (!this.#goesOn) return "quiescent";
    return this.#mayTimeOut ? null : "budget";
  }

  /** The first `quiescent` property that the current state breaks, or null. */
  firstBroken(): Predicate | null {
    const { from, to, quiescent } = this.#system;
    to.words = from.words;
    to.at = from.at;
    to.length = from.length;
    return firstFalse(quiescent);
  }

  /** Whether a successor shows that the current state is not quiescent. Usually one of the first does. */
  isLeftBy(lo: number, hi: number, action: number): boolean {
    const { from, isMirrored } = this.#system;
    return (lo !== from.lo || hi !== from.hi || isMirrored) && (this.#isOfTimers || !this.#system.isBudgeted(action));
  }

  reserve(length: number): void {
    if (length > this.words.length) this.words = new Int32Array(length * 2);
  }

  isKnown(lo: number, hi: number, action: number): boolean {
    this.#note(lo, hi, action);
    return true;
  }

  countSleeping(): void {}

  emit(_length: number, lo: number, hi: number, _notes: Notes, action: number): boolean {
    this.#note(lo, hi, action);
    return false;
  }

  #note(lo: number, hi: number, action: number): void {
    if (!this.#isOfTimers) this.#allowed.push(action);
    if (!this.isLeftBy(lo, hi, action)) return;
    this.#goesOn = true;
    this.#mayTimeOut ||= this.#isOfTimers && this.#allowed.includes(action);
  }
}
