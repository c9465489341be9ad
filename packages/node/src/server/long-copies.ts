/**
 * Finds copies of a long message that is probably still on its way. Timers of Paxos repeat messages with whole values, and on a slow
 * line the copies would hold up everything after them. To the protocol they are lost messages.
 */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { isSame } from "@quorate/core/plain";
import type { Clock } from "../shell/clock.ts";

/** Shorter messages take no time worth saving. */
const LONG_BYTES = 64 * 1024;

export class LongCopies {
  readonly #forMs: number;
  readonly #clock: Pick<Clock, "now">;
  /** The last long message to each member, when it was last sent, and how long after that it is sent again. */
  readonly #sent = new Map<NodeId, { readonly message: Plain; readonly at: number; readonly forMs: number }>();

  /**
   * The transport reports losses, but a receiver may drop a message that it can't use yet. So a copy is sent after `forMs`, and each
   * further one after twice the time of the last.
   */
  constructor(forMs: number, clock: Pick<Clock, "now">) {
    this.#forMs = forMs;
    this.#clock = clock;
  }

  /** Whether `message` is such a copy. If not, it counts as sent. */
  includes(to: NodeId, message: Plain): boolean {
    if (sizeOf(message) < LONG_BYTES) return false;
    const [last, at] = [this.#sent.get(to), this.#clock.now()];
    const isCopy = last !== undefined && isSame(last.message, message);
    if (isCopy && at - last.at < last.forMs) return true;
    this.#sent.set(to, { message, at, forMs: isCopy ? 2 * last.forMs : this.#forMs });
    return false;
  }

  /** Call this when messages to a member may have been lost. */
  forget(to: NodeId): void {
    this.#sent.delete(to);
  }
}
