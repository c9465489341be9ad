/** Limits the long answers of writes. They can't be sent while they are read, so each is in memory until its client has taken it. */

import type { SpareMemory } from "../spare-memory.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** Only one is in the heap at a time, and the others are encoded outside of it. So together they may have so many shares. */
const SHARES = 2;

export class WriteAnswers {
  readonly #shareBytes: number;
  readonly #spare: SpareMemory;
  #taken = 0;

  constructor(shareBytes: number, spare: SpareMemory) {
    this.#shareBytes = shareBytes;
    this.#spare = spare;
  }

  /** Returns whether there was room for an answer of the expected size. It counts until the call has ended. */
  take(bytes: number, client: Pick<UnaryContext, "onClosed">): boolean {
    const left = this.#spare.of(this.#shareBytes);
    if (left < this.#shareBytes && bytes > left && !this.#fitsAlone(bytes)) return false;
    if (this.#taken > 0 && this.#taken + bytes > SHARES * this.#shareBytes) return false;
    this.#taken += bytes;
    client.onClosed(() => void (this.#taken -= bytes));
    return true;
  }

  /** The index and sessions can lower the limit for good, and an idle member should still give what it has room for. */
  #fitsAlone(bytes: number): boolean {
    return this.#taken === 0 && bytes <= this.#spare.leftBytes();
  }
}
