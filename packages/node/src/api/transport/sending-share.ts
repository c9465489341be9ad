/**
 * Limits the long data that all connections send in one turn of the event loop. A socket takes megabytes at once, so a thousand
 * clients that get one large value would otherwise keep heartbeats and votes waiting. Short messages don't wait for this.
 *
 * The first bytes of each call have a share of their own, so that an answer of medium size does not wait behind all long ones.
 */

/** The size of each share. Sending so much takes a few milliseconds. */
export const TURN_BYTES: number = 1024 * 1024;

/** Data count as long if more than this wait for one call's client. */
export const LONG_BYTES: number = 16 * 1024;

/** So many of a call's long data are its first bytes. */
export const FIRST_BYTES: number = 128 * 1024;

/** A call. Only `onLongSent` changes `longBytes`, which begins at 0. */
type Sender = { longBytes: number; pump(): void };

class Share {
  readonly #waiting = new Set<Sender>();
  #sentBytes = 0;

  onSent(bytes: number): void {
    if (this.#sentBytes === 0) setImmediate(() => this.#nextTurn());
    this.#sentBytes += bytes;
  }

  hasRoom(sender: Sender): boolean {
    if (this.#sentBytes < TURN_BYTES) return true;
    this.#waiting.add(sender);
    return false;
  }

  #nextTurn(): void {
    this.#sentBytes = 0;
    for (const sender of this.#waiting) {
      if (this.#sentBytes >= TURN_BYTES) return;
      this.#waiting.delete(sender);
      sender.pump();
    }
  }
}

// A process has one event loop, so all its members share these.
const [forFirst, forRest] = [new Share(), new Share()];

function shareOf({ longBytes }: Sender): Share {
  return longBytes < FIRST_BYTES ? forFirst : forRest;
}

export function onLongSent(sender: Sender, bytes: number): void {
  shareOf(sender).onSent(bytes);
  sender.longBytes += bytes;
}

/** Whether long data can be sent in this turn. If not, `pump` is called in a later one, after that of those that have waited longer. */
export function hasShare(sender: Sender): boolean {
  return shareOf(sender).hasRoom(sender);
}
