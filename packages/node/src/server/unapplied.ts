/** The size of the commands that this member has given to the protocol, and has not applied yet. */

import type { Waiting } from "../protocols/index.ts";
import { Queue } from "../queue.ts";

export type Progress = Pick<Waiting, "done" | "last">;

export class Unapplied {
  readonly #unlogged = new Stage();
  readonly #logged = new Stage();
  #bytes = 0;
  /** The part that was added since the last `update`. */
  #newBytes = 0;
  /** The end of the log that the present leader has found. Null once that is applied, and Infinity until the next `update`. */
  #formerLast: number | null = null;

  get bytes(): number {
    return this.#bytes;
  }

  /** The most that the store may lack. The size of a former leader's commands is unknown here. */
  get bytesAtWorst(): number {
    return this.#formerLast === null ? this.#bytes : Number.MAX_VALUE;
  }

  onNewLeader(): void {
    this.#formerLast = Infinity;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
    this.#newBytes += bytes;
  }

  /**
   * Call it after each turn. Returns whether one of the sizes has fallen.
   *
   * @param unlogged for a protocol in which commands wait before they are in the log
   */
  update(logged: Progress, unlogged?: Progress): boolean {
    const loggedBytes = unlogged === undefined ? this.#newBytes : this.#unlogged.pass(this.#newBytes, unlogged);
    const appliedBytes = this.#logged.pass(loggedBytes, logged);
    this.#newBytes = 0;
    this.#bytes -= appliedBytes;
    if (this.#formerLast === null) return appliedBytes > 0;
    const last = Math.min(this.#formerLast, logged.last);
    this.#formerLast = logged.done >= last ? null : last;
    return appliedBytes > 0 || this.#formerLast === null;
  }
}

/** Follows lots by numbers, and not by their commands. So none stays for ever, whether it is applied, refused or lost. */
class Stage {
  readonly #lots = new Queue<{ readonly last: number; readonly bytes: number }>();

  /** Adds a lot that ends with the last value. Returns the size of the lots that no longer wait. */
  pass(bytes: number, { done, last }: Progress): number {
    if (bytes > 0) this.#lots.add({ last, bytes });
    let passed = 0;
    // Another leader may have removed the end of the log.
    for (let lot = this.#lots.first; lot !== undefined && done >= Math.min(lot.last, last); lot = this.#lots.first) {
      this.#lots.take();
      passed += lot.bytes;
    }
    return passed;
  }
}
