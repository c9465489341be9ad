/**
 * The pings of an open connection. They show whether the other side is alive, and how far behind it is: a ping waits behind all that
 * was sent before it. Intervals are counted instead of timed, since after a pause of this process all pings would seem late.
 */

import type { PeerLimits } from "./types.ts";

export type PingsOptions = {
  readonly limits: Pick<PeerLimits, "pingMs">;
  readonly missedPingsMax: () => number;
  readonly send: () => void;
  readonly onRoundTrip: (ms: number) => void;
  /** Called if there was no sign of life for so many intervals. */
  readonly onSilent: (intervals: number) => void;
  /** Called when `isClear` begins again. */
  readonly onCleared: () => void;
};

/** A line is backed up if a ping has waited for so many intervals. Protocols begin to send again a little later. */
const BACKED_UP_INTERVALS = 4;

/**
 * - backedUp: a ping has waited long
 * - draining: it was answered, and another one follows what was sent after it
 * - drained: that was answered too, and the other side has a moment to acknowledge the last message
 */
type Line = "clear" | "backedUp" | "draining" | "drained";

/** The length of that moment, in intervals. The line is idle so long. */
const DRAINED_INTERVALS = 0.2;

export class Pings {
  readonly #options: PingsOptions;
  readonly #timer: NodeJS.Timeout;
  /** The unanswered ping: when it was sent, for how many intervals it has waited, and whether the socket has yet to take it. */
  #open: { readonly at: number; waited: number; isQueued: boolean } | null = null;
  #isHeard = true;
  #missed = 0;
  #line: Line = "clear";
  #clearing: NodeJS.Timeout | undefined;

  constructor(options: PingsOptions) {
    this.#options = options;
    this.#timer = setInterval(() => this.#onInterval(), options.limits.pingMs);
  }

  /** Whether the other side is seconds behind. It stays so until that has received everything. */
  get isBackedUp(): boolean {
    return this.#line === "backedUp" || this.#line === "draining";
  }

  /** Whether it is not, and has had time to acknowledge what it received. */
  get isClear(): boolean {
    return this.#line === "clear";
  }

  /** Called for each sign of life. */
  onHeard(): void {
    this.#isHeard = true;
  }

  /**
   * Called when the socket accepts data again. That only counts while it brings the ping nearer to the socket: the system's buffer, or a
   * proxy, also takes data that never arrive. But versions that announce no `features` give no other sign of life until they get the ping.
   */
  onDrain(features: readonly string[]): void {
    if (this.#open?.isQueued === true || features.length === 0) this.onHeard();
  }

  /** Called when the socket gets the ping. */
  onWritten(): void {
    if (this.#open !== null) this.#open.isQueued = false;
  }

  onPong(): void {
    if (this.#open === null) return;
    this.#options.onRoundTrip(performance.now() - this.#open.at);
    this.#open = null;
    if (this.#line === "draining") this.#onDrained();
    if (this.#line !== "backedUp") return;
    this.#line = "draining";
    this.#ping();
  }

  /** Sends a ping before its time, unless one is unanswered. */
  pingNow(): void {
    if (this.#open === null) this.#ping();
  }

  stop(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#clearing);
  }

  #onDrained(): void {
    const { limits, onCleared } = this.#options;
    this.#line = "drained";
    this.#clearing = setTimeout(() => {
      this.#line = "clear";
      onCleared();
    }, DRAINED_INTERVALS * limits.pingMs);
  }

  #onInterval(): void {
    const { missedPingsMax, onSilent } = this.#options;
    this.#missed = this.#isHeard ? 0 : this.#missed + 1;
    this.#isHeard = false;
    if (this.#missed >= missedPingsMax()) return onSilent(this.#missed);
    if (this.#open === null) this.#ping();
    else if (++this.#open.waited >= BACKED_UP_INTERVALS && this.#line === "clear") this.#line = "backedUp";
  }

  #ping(): void {
    this.#open = { at: performance.now(), waited: 0, isQueued: true };
    this.#options.send();
  }
}
