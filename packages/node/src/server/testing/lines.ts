/** The lines between members in memory. As with the transport, long messages and those in order share a connection, and others overtake them. */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import type { Clock } from "../../shell/clock.ts";

const LONG_BYTES = 64 * 1024;

export class Lines {
  /** What each line carries in one direction. */
  bytesPerSecond: number = Infinity;
  /** The size of all long messages so far. */
  longBytes = 0;
  readonly #clock: Clock;
  readonly #freeAt = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `arrive` when the line has carried the message. */
  carry(from: NodeId, to: NodeId, message: Plain, isInOrder: boolean, arrive: () => void): void {
    const [bytes, now, line] = [sizeOf(message), this.#clock.now(), `${from} ${to}`];
    const isLong = bytes >= LONG_BYTES;
    if (!isLong && !isInOrder) return arrive();
    if (isLong) this.longBytes += bytes;
    const at = Math.max(now, this.#freeAt.get(line) ?? 0) + (1_000 * bytes) / this.bytesPerSecond;
    this.#freeAt.set(line, at);
    if (at === now) arrive();
    else this.#clock.alarm(at, arrive);
  }
}
