/** Calls that expire after a time, which is the same for all. */

import { InFlight } from "../in-flight.ts";
import type { Clock } from "../shell/clock.ts";

/** A queue by age. Calls are added by ascending number, so the lowest is the first to expire. */
export class Deadlines {
  readonly #clock: Clock;
  readonly #lengthMs: number;
  readonly #giveUp: (number: number) => void;
  /** When each call expires. */
  readonly #due = new InFlight<number>();
  /** No call has a lower number. */
  #first = 0;
  #cancel: (() => void) | null = null;

  constructor(clock: Clock, lengthMs: number, giveUp: (number: number) => void) {
    this.#clock = clock;
    this.#lengthMs = lengthMs;
    this.#giveUp = giveUp;
  }

  add(number: number): void {
    if (this.#due.size === 0) this.#first = number;
    this.#due.set(number, this.#clock.now() + this.#lengthMs);
    if (this.#cancel === null) this.#arm();
  }

  /** The time until a call expires. 0 if it has ended. */
  leftMs(number: number): number {
    return Math.max(0, (this.#due.get(number) ?? 0) - this.#clock.now());
  }

  delete(number: number): void {
    this.#due.take(number);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#due.clear();
  }

  #arm(): void {
    const next = this.#nextDue();
    this.#cancel = next === null ? null : this.#clock.alarm(next, () => this.#onAlarm());
  }

  #onAlarm(): void {
    const now = this.#clock.now();
    for (let next = this.#nextDue(); next !== null && next <= now; next = this.#nextDue()) {
      const number = this.#first;
      this.#due.take(number);
      this.#giveUp(number);
    }
    this.#arm();
  }

  /** When the oldest call expires, or null if there is none. */
  #nextDue(): number | null {
    if (this.#due.size === 0) return null;
    while (!this.#due.has(this.#first)) this.#first += 1;
    return this.#due.get(this.#first) ?? null;
  }
}
