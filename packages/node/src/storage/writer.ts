/** Writes one state at a time. If several come during a write, only the latest is written next. */

import type { Held } from "./difference.ts";

type Waiting<D> = {
  state: D;
  readonly isRepeated: boolean;
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
};

/** Writes the changes since `held`, and returns the new content of the disk. `isRepeated` is true if `again` has caused it. */
type Commit<D> = (held: Held, state: D, isRepeated: boolean) => Promise<Held>;

export class Writer<D> {
  #written: D | null;
  #held: Held;
  readonly #commit: Commit<D>;
  #waiting: Waiting<D> | null = null;
  #running: Promise<void> | null = null;
  /** Why nothing is written any more. */
  #failure: { readonly error: unknown } | null = null;
  #isEnded = false;

  constructor(written: D | null, held: Held, commit: Commit<D>) {
    this.#written = written;
    this.#held = held;
    this.#commit = commit;
  }

  /** The last state written, or null if there is none. */
  get written(): D | null {
    return this.#written;
  }

  /** The content of the disk. Null after a failed write, which may have changed it. */
  get held(): Held | null {
    return this.#failure === null ? this.#held : null;
  }

  /** Whether a write is in progress. */
  get isBusy(): boolean {
    return this.#running !== null;
  }

  /** Writes the last state again, unless another write is in progress, because data that are written with it have changed. */
  async again(): Promise<void> {
    if (this.#written === null || this.#running !== null || this.#isEnded) return;
    const written = this.#written;
    this.#written = null;
    await this.write(written, true);
  }

  async write(state: D, isRepeated = false): Promise<void> {
    if (this.#failure !== null) throw this.#failure.error;
    if (this.#isEnded) throw new Error("The storage is closed and can't be written to.");
    if (this.#running === null && state === this.#written) return;
    if (this.#waiting === null) this.#waiting = newWaiting(state, isRepeated);
    else this.#waiting.state = state;
    const { promise } = this.#waiting;
    this.#running ??= this.#run();
    return promise;
  }

  /** Waits for the states that were passed to `write`. */
  async end(): Promise<void> {
    this.#isEnded = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    for (let next = this.#waiting; next !== null; next = this.#waiting) {
      this.#waiting = null;
      await this.#perform(next);
    }
    this.#running = null;
  }

  async #perform(next: Waiting<D>): Promise<void> {
    if (this.#failure !== null) {
      next.reject(this.#failure.error);
      return;
    }
    try {
      this.#held = await this.#commit(this.#held, next.state, next.isRepeated);
      this.#written = next.state;
      next.resolve();
    } catch (error) {
      this.#failure = { error };
      next.reject(error);
    }
  }
}

function newWaiting<D>(state: D, isRepeated: boolean): Waiting<D> {
  let settle: Pick<Waiting<D>, "resolve" | "reject"> = { resolve: () => undefined, reject: () => undefined };
  const promise = new Promise<void>((resolve, reject) => {
    settle = { resolve, reject };
  });
  return { state, isRepeated, promise, ...settle };
}
