/** Long work that calls the functions of a spec: it is done in turns, each of which is stopped if a function does not return. */

import { CALL_MILLISECONDS_MAX, latenessOf } from "./call-timeout.ts";
import { lastCall } from "./values/purity.ts";

/** Runs `work`, and stops it if a function of the spec does not return. Returns the message for that, otherwise null. */
export type Watchdog = (work: () => void) => string | null;

/** @param milliseconds the time that one call of a function may take */
export function watchdogFor(milliseconds: number = CALL_MILLISECONDS_MAX): Watchdog {
  const blame = (): string => `${lastCall.name} has not returned for ${milliseconds / 1000} s`;
  return (work) => latenessOf(milliseconds, work, blame);
}

/** Takes the steps of a generator, as many at a time as fit into a turn. */
export class Turns<T> {
  /** What the latest step has yielded. */
  last: T | null = null;
  isDone = false;
  readonly #steps: Iterator<T, void>;
  readonly #milliseconds: number;

  constructor(steps: Iterator<T, void>, milliseconds: number) {
    this.#steps = steps;
    this.#milliseconds = milliseconds;
  }

  /** Takes one step at least. */
  take(): void {
    const end = performance.now() + this.#milliseconds;
    do {
      const next = this.#steps.next();
      if (next.done === true) this.isDone = true;
      else this.last = next.value;
    } while (!this.isDone && performance.now() < end);
  }
}
