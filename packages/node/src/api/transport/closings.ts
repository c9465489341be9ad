import { setImmediate as turn } from "node:timers/promises";
import { Queue } from "../../queue.ts";

/** To close a socket and end its calls takes about a twentieth of a millisecond. */
const CLOSINGS_A_TURN = 100;

/** Closes a few connections in each turn of the event loop. When a proxy fails, thousands of clients leave at the same moment. */
export class Closings {
  readonly #waiting = new Queue<() => void>();
  #isServing = false;

  add(close: () => void): void {
    this.#waiting.add(close);
    if (!this.#isServing) void this.#serve();
  }

  async #serve(): Promise<void> {
    this.#isServing = true;
    while (!this.#waiting.isEmpty) {
      await turn();
      for (let left = CLOSINGS_A_TURN; left > 0; left--) this.#waiting.take()?.();
    }
    this.#isServing = false;
  }
}
