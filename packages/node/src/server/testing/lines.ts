/** The lines between members in memory. As with the transport, long messages and those in order share a connection, and others overtake them. */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { peerLimits } from "../../peers/index.ts";
import type { Clock } from "../../shell/clock.ts";
import type { Lines } from "../slow-ballots.ts";

const LONG_BYTES = 64 * 1024;

/** A message that a line carries from `begin` to `end`. */
type Carried = { readonly from: NodeId; readonly to: NodeId; readonly begin: number; readonly end: number };

export class FakeLines {
  /** What each line carries in one direction. */
  bytesPerSecond: number = Infinity;
  /** If not null, only the lines from this member have that limit. */
  slowSender: NodeId | null = null;
  /** The size of all long messages so far. */
  longBytes = 0;
  readonly #clock: Clock;
  /** Also those that have just arrived. */
  readonly #underWay = new Set<Carried>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `arrive` when the line has carried the message. */
  carry(from: NodeId, to: NodeId, message: Plain, isInOrder: boolean, arrive: () => void): void {
    const bytes = sizeOf(message);
    const isLong = bytes >= LONG_BYTES;
    if (isLong) this.longBytes += bytes;
    const isLimited = this.bytesPerSecond !== Infinity && (this.slowSender ?? from) === from;
    if ((!isLong && !isInOrder) || !isLimited) return arrive();
    const begin = this.#freeAt(from, to);
    const carried = { from, to, begin, end: begin + (1_000 * bytes) / this.bytesPerSecond };
    this.#underWay.add(carried);
    this.#clock.alarm(carried.end, arrive);
    this.#clock.alarm(carried.end + peerLimits.pingMs, () => this.#underWay.delete(carried));
  }

  /** What one member's transport would tell. */
  of(self: NodeId): Lines {
    const timesSoFar = (): readonly number[] =>
      [...this.#underWay].flatMap(({ to, begin, end }) =>
        to === self ? [Math.min(this.#clock.now(), end) - begin] : [],
      );
    return {
      arrived: (to) => new Promise((resolve) => this.#clock.alarm(this.#freeAt(self, to), resolve)),
      receivingMs: () => timesSoFar().reduce((most, ms) => Math.max(most, ms), 0),
    };
  }

  #freeAt(from: NodeId, to: NodeId): number {
    const own = [...this.#underWay].filter((carried) => carried.from === from && carried.to === to);
    return Math.max(own.at(-1)?.end ?? 0, this.#clock.now());
  }
}
