/**
 * Limits the memory for answers. Most answers are in memory as a whole before they are sent. One that has no room there is sent
 * while it is read, which takes longer.
 */

import { leftOf } from "../memory.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** Memory has no room for this answer as a whole. */
export class NoRoomError extends Error {}

type Room = {
  readonly take: (bytes: number) => void;
  readonly release: () => void;
  /** Releases the room once the client has taken the answer, which may wait long for a slow one. */
  readonly releaseAfter: (client: Pick<UnaryContext, "onClosed">) => void;
};

/** An answer that is sorted while it is sent needs some memory in any case. */
const SHARE_BYTES_MIN = 256 * 1024;

export class AnswerRoom {
  readonly #shareBytes: number;
  readonly #othersBytes: () => number;
  #taken = 0;

  /** @param othersBytes the memory of this share that other work takes now. Reads give way, since they can do with less. */
  constructor(shareBytes: number, othersBytes: () => number = () => 0) {
    this.#shareBytes = shareBytes;
    this.#othersBytes = othersBytes;
  }

  get #bytesMax(): number {
    return leftOf(this.#shareBytes, this.#othersBytes());
  }

  /** The size of all answers that count here. */
  get takenBytes(): number {
    return this.#taken;
  }

  /**
   * The room for one answer. Begins in any case if no size is known: most of these answers are small, and the request is checked
   * only then.
   *
   * @throws NoRoomError if there is none for `bytesMin`, as `take` does
   */
  begin(bytesMin = 0): Room {
    if (bytesMin > 0 && this.#taken + bytesMin > this.#bytesMax) throw new NoRoomError();
    let own = 0;
    const release = (): void => {
      this.#taken -= own;
      own = 0;
    };
    return {
      take: (bytes) => {
        own += bytes;
        this.#taken += bytes;
        if (this.#taken > this.#bytesMax) throw new NoRoomError();
      },
      release,
      releaseAfter: (client) => {
        // Nothing was counted for small answers.
        if (own > 0) client.onClosed(release);
      },
    };
  }

  /** Half of the room that is left, for an answer that needs less time with more of it. */
  share(): { readonly bytes: number; readonly release: () => void } {
    const bytes = Math.max(SHARE_BYTES_MIN, (this.#bytesMax - this.#taken) / 2);
    this.#taken += bytes;
    return { bytes, release: () => void (this.#taken -= bytes) };
  }
}
