import { StorageError } from "../../storage/error.ts";
import type { Slices } from "../../store/index.ts";
import { TURN_MS } from "../time-slices.ts";

/** Runs one task after the other, for `TURN_MS` of each turn of the event loop. */
export class SlicedWork {
  /** Whether a task has met a damaged page. Storage reports that to the node, which then stops. */
  #isHalted = false;
  readonly #nextTask: () => Slices<void> | null;
  #task: Slices<void> | null = null;
  #turn: NodeJS.Immediate | null = null;

  /** @param nextTask returns null if there is none at the moment */
  constructor(nextTask: () => Slices<void> | null) {
    this.#nextTask = nextTask;
  }

  /** Whether a task has begun and not ended. */
  get isBusy(): boolean {
    return this.#task !== null;
  }

  /** Looks for tasks at once, unless this turn's time is used up. */
  runNow(): void {
    if (this.#turn === null && !this.isBusy) this.#runFor(TURN_MS);
  }

  /** Looks for tasks in the next turn. */
  runSoon(): void {
    this.#turn ??= setImmediate(() => {
      this.#turn = null;
      this.#runFor(TURN_MS);
    });
  }

  /** Runs all tasks to their end, however long that takes. */
  finish(): void {
    this.#runFor(Infinity);
  }

  stop(): void {
    if (this.#turn !== null) clearImmediate(this.#turn);
    this.#turn = null;
  }

  #runFor(ms: number): void {
    const end = performance.now() + ms;
    try {
      while (!this.#isHalted) {
        this.#task ??= this.#nextTask();
        if (this.#task === null) return;
        if (this.#task.next().done === true) this.#task = null;
        if (performance.now() >= end) return this.runSoon();
      }
    } catch (error) {
      if (!(error instanceof StorageError) || error.fault !== "corrupt") throw error;
      this.#isHalted = true;
    }
  }
}
