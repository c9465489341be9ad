import type { Notes } from "../engine/notes.ts";
import type { Sink, System } from "../engine/system.ts";

/** A running timer in the expanded state. */
interface Timer {
  readonly action: number;
  readonly detail: number;
  /** Whether the state changes when it fires, apart from the budget. */
  readonly changes: boolean;
  /** Whether the budget allows it to fire. */
  isAllowed: boolean;
}

/**
 * Finds the running timers of the expanded state, whatever their budgets. A timer that would change nothing owes nothing. One
 * that would, and is kept from firing by its budget alone, does so in the system, if not in the model.
 */
export class TimerSink implements Sink {
  words: Int32Array = new Int32Array(256);
  readonly at = 0;
  readonly passesOver = false;
  readonly #system: System;
  #timers: Timer[] = [];

  constructor(system: System) {
    this.#system = system;
  }

  /** Looks at the state at `from`. In a synchronous one, no budget holds a timer back. */
  look(): void {
    if (this.#timers.length > 0) this.#timers = [];
    if (this.#system.isSynchronous !== true) this.#system.timeouts(this);
  }

  /** Notes that a transition is possible. Returns false if it is the timeout of a timer that would change nothing. */
  allow(action: number, detail: number): boolean {
    for (let index = 0; index < this.#timers.length; index++) {
      const timer = this.#timers[index] as Timer;
      if (timer.action !== action || timer.detail !== detail) continue;
      timer.isAllowed = true;
      return timer.changes;
    }
    return true;
  }

  /** The timers that only their budgets keep from changing the state. */
  heldBack(): readonly Timer[] {
    return this.#timers.length === 0 ? this.#timers : this.#timers.filter((timer) => timer.changes && !timer.isAllowed);
  }

  reserve(length: number): void {
    if (length > this.words.length) this.words = new Int32Array(length * 2);
  }

  isKnown(): boolean {
    return false;
  }

  countSleeping(): void {}

  emit(_length: number, lo: number, hi: number, _notes: Notes, action: number, detail: number): boolean {
    const { from } = this.#system;
    this.#timers.push({ action, detail, changes: lo !== from.lo || hi !== from.hi, isAllowed: false });
    return false;
  }
}
