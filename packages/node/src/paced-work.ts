import { setImmediate as turn } from "node:timers/promises";
import { Queue } from "./queue.ts";

type Job = { work: (() => void) | null };

/** Does a few jobs in each turn of the event loop, in order, so that thousands of them don't hold up heartbeats. */
export class PacedWork {
  readonly #jobsATurn: number;
  readonly #waiting = new Queue<Job>();
  #isServing = false;
  #doneInTurn = 0;

  constructor(jobsATurn: number) {
    this.#jobsATurn = jobsATurn;
  }

  /** Does `work` in a later turn. Returns a function that cancels it; the job then delays no other. */
  add(work: () => void): () => void {
    const job: Job = { work };
    this.#waiting.add(job);
    if (!this.#isServing) void this.#serve();
    return () => void (job.work = null);
  }

  /** Does `work` at once, unless this turn has had its jobs. */
  doSoon(work: () => void): void {
    if (this.#doneInTurn >= this.#jobsATurn || !this.#waiting.isEmpty) return void this.add(work);
    this.#doneInTurn += 1;
    if (!this.#isServing) void this.#serve();
    work();
  }

  async #serve(): Promise<void> {
    this.#isServing = true;
    while (!this.#waiting.isEmpty || this.#doneInTurn > 0) {
      await turn();
      for (this.#doneInTurn = 0; this.#doneInTurn < this.#jobsATurn && !this.#waiting.isEmpty;) {
        const work = this.#waiting.take()?.work ?? null;
        if (work === null) continue;
        this.#doneInTurn += 1;
        work();
      }
    }
    this.#isServing = false;
  }
}
