/** The lines between members in memory. As with the transport, long messages and those in order share a connection, and others overtake them. */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { peerLimits } from "../../peers/index.ts";
import type { Clock } from "../../shell/clock.ts";
import type { Lines } from "../slow-ballots.ts";

const LONG_BYTES = 64 * 1024;
/** Shorter messages take no time, unless they are in order. */
const TINY_BYTES = 1024;

/** The transport drops messages once an earlier one has taken this long, and reports that a moment after the line is free. */
const BACKED_UP = { afterMs: 4_500, reportMs: 200 };

/** A message that was sent `at` some time, and that a line carries from `begin` to `end`. */
type Carried = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly isBulk: boolean;
  readonly at: number;
  readonly begin: number;
  readonly end: number;
};

export class FakeLines {
  /** What each line carries in one direction. */
  bytesPerSecond: number = Infinity;
  /** If not null, only the lines from this member have that limit. */
  slowSender: NodeId | null = null;
  /** Whether both connections share one deep queue, so that no message overtakes another. */
  hasOneQueue = false;
  /** The time that any message takes. */
  delayMs = 0;
  /** A member that is far from the others, and the time that its messages take in each direction. */
  far: { readonly member: NodeId; readonly delayMs: number } | null = null;
  /** The size of all long messages so far. */
  longBytes = 0;
  readonly #clock: Clock;
  /** The lines that drop messages, by their two ends, and when they will be free. */
  readonly #backedUp = new Map<string, number>();
  /** Also those that have just arrived. */
  readonly #underWay = new Set<Carried>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `onArrived` when the line has carried the message. */
  carry(from: NodeId, to: NodeId, message: Plain, isInOrder: boolean, onArrived: () => void): void {
    const delayMs = this.#delayMs(from, to);
    const arrive = delayMs === 0 ? onArrived : () => void this.#clock.alarm(this.#clock.now() + delayMs, onArrived);
    const bytes = sizeOf(message);
    const isLong = bytes >= LONG_BYTES;
    if (isLong) this.longBytes += bytes;
    const isLimited = this.bytesPerSecond !== Infinity && (this.slowSender ?? from) === from;
    const isBulk = isLong || isInOrder || this.hasOneQueue;
    if ((bytes < TINY_BYTES && !isBulk) || !isLimited) return arrive();
    const begin = this.#freeAt(from, to, isBulk);
    const end = begin + (1_000 * bytes) / this.bytesPerSecond;
    const carried = { from, to, isBulk, at: this.#clock.now(), begin, end };
    this.#underWay.add(carried);
    this.#clock.alarm(carried.end, arrive);
    this.#clock.alarm(carried.end + peerLimits.pingMs, () => this.#underWay.delete(carried));
  }

  /** Whether the transport would drop a message in order now. If so, it calls `onLoss` later. */
  drops(from: NodeId, to: NodeId, isBulk: boolean, onLoss: () => void): boolean {
    const [line, now] = [`${from} ${to}`, this.#clock.now()];
    const until = this.#backedUp.get(line);
    if (until !== undefined) return isBulk || now < until;
    if (!this.#on(from, to, true).some(({ at, end }) => end > now && now - at >= BACKED_UP.afterMs)) return false;
    const drainedAt = this.#freeAt(from, to, true) + 2 * this.#delayMs(from, to);
    this.#backedUp.set(line, drainedAt);
    this.#clock.alarm(drainedAt + BACKED_UP.reportMs, () => {
      this.#backedUp.delete(line);
      onLoss();
    });
    return true;
  }

  /** What one member's transport would tell. */
  of(self: NodeId): Lines {
    const timesSoFar = (): readonly number[] =>
      [...this.#underWay].flatMap(({ to, begin, end }) =>
        to === self ? [Math.min(this.#clock.now(), end) - begin] : [],
      );
    const pongAt = (to: NodeId): number =>
      Math.max(this.#freeAt(self, to, true), this.#freeAt(self, to, false)) + 2 * this.#delayMs(self, to);
    return {
      arrived: (to) => new Promise((resolve) => this.#clock.alarm(pongAt(to), resolve)),
      receivingMs: () => timesSoFar().reduce((most, ms) => Math.max(most, ms), 0),
    };
  }

  #freeAt(from: NodeId, to: NodeId, isBulk: boolean): number {
    return Math.max(this.#on(from, to, isBulk).at(-1)?.end ?? 0, this.#clock.now());
  }

  #on(from: NodeId, to: NodeId, isBulk: boolean): readonly Carried[] {
    return [...this.#underWay].filter((one) => one.from === from && one.to === to && one.isBulk === isBulk);
  }

  #delayMs(from: NodeId, to: NodeId): number {
    return this.far?.member === from || this.far?.member === to ? this.far.delayMs : this.delayMs;
  }
}
