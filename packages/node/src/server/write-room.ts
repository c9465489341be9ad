/** The commands in progress, their long results and a log beyond its usual size share one limit. All three are large under the same load. */

import { leftOf, LONG_REQUEST_BYTES } from "../memory.ts";
import type { SpareMemory } from "../spare-memory.ts";

export type WriteRoomOptions = {
  readonly shareBytes: () => number;
  readonly spare: SpareMemory;
  /** The size of this member's commands in progress, and the expected size of their results. */
  readonly own: () => { readonly pendingBytes: number; readonly resultBytes: number };
  /** The size of the commands in the log, applied or not. */
  readonly logBytes: () => number;
  readonly usualLogBytes: () => number;
};

export class WriteRoom {
  readonly #options: WriteRoomOptions;

  constructor(options: WriteRoomOptions) {
    this.#options = options;
  }

  get takenBytes(): number {
    return this.#options.own().pendingBytes + this.#besidesCommands;
  }

  /** The size that all commands in progress may have together with a new one of `bytes`. */
  pendingBytesMax(bytes: number): number {
    const share = this.#options.shareBytes();
    // Short commands are not refused because long ones have left much in memory.
    return bytes < LONG_REQUEST_BYTES ? share : leftOf(this.#options.spare.of(share), this.#besidesCommands);
  }

  get #besidesCommands(): number {
    const { own, logBytes, usualLogBytes } = this.#options;
    return own().resultBytes + Math.max(0, logBytes() - usualLogBytes());
  }
}
