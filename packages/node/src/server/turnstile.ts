import { Queue } from "../queue.ts";

/** Lets a number of tasks run at the same time. The others wait, in the order in which they came. */
export class Turnstile {
  #free: number;
  readonly #waiting = new Queue<() => void>();

  constructor(runningMax: number) {
    this.#free = runningMax;
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (!this.tryEnter()) await this.enter();
    try {
      return await task();
    } finally {
      this.leave();
    }
  }

  /** Takes a place if one is free. Then `leave` must be called. */
  tryEnter(): boolean {
    if (this.#free === 0) return false;
    this.#free -= 1;
    return true;
  }

  /** Resolves when the caller has a place. Then `leave` must be called. */
  enter(): Promise<void> {
    return this.tryEnter() ? Promise.resolve() : new Promise((resolve) => this.#waiting.add(resolve));
  }

  leave(): void {
    const begin = this.#waiting.take();
    if (begin === undefined) this.#free += 1;
    else begin();
  }
}
