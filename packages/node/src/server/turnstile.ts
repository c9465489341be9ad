import { Queue } from "../queue.ts";

/** `answer` is null once it has given up. */
type Waiter = { answer: ((hasPlace: boolean) => void) | null };

/** Lets a number of tasks run at the same time. The others wait, in the order in which they came. */
export class Turnstile {
  #free: number;
  readonly #waiting = new Queue<Waiter>();

  constructor(runningMax: number) {
    this.#free = runningMax;
  }

  /** Takes a place if one is free. Then `leave` must be called. */
  tryEnter(): boolean {
    if (this.#free === 0) return false;
    this.#free -= 1;
    return true;
  }

  /**
   * Resolves with true when the caller has a place. Then `leave` must be called. `onWait` receives a function that ends the wait with
   * false, unless it is over.
   */
  enter(onWait?: (giveUp: () => void) => void): Promise<boolean> {
    if (this.tryEnter()) return Promise.resolve(true);
    const waiter: Waiter = { answer: null };
    const answered = new Promise<boolean>((resolve) => (waiter.answer = resolve));
    this.#waiting.add(waiter);
    onWait?.(() => {
      waiter.answer?.(false);
      waiter.answer = null;
    });
    return answered;
  }

  leave(): void {
    for (let next = this.#waiting.take(); next !== undefined; next = this.#waiting.take()) {
      if (next.answer !== null) return next.answer(true);
    }
    this.#free += 1;
  }
}
