/** How long the frames of a connection take to arrive. */
export class FrameTimes {
  readonly #recentMs: number;
  /** When the first piece of the incomplete frame came. */
  #begunAt: number | null = null;
  /** The longest time that a recent frame has taken, and when it last got a piece. */
  #longest = { ms: 0, at: -Infinity };

  constructor(recentMs: number) {
    this.#recentMs = recentMs;
  }

  /** The longest time that a frame has taken so far, of those that have got a piece in the last `recentMs`. */
  longestMs(now: number): number {
    return now - this.#longest.at < this.#recentMs ? this.#longest.ms : 0;
  }

  /** Called after each piece: whether it has completed a frame, and whether one is incomplete now. */
  onPiece(now: number, hasCompleted: boolean, isInFrame: boolean): void {
    const ms = now - (this.#begunAt ?? now);
    if (ms > 0 && ms >= this.longestMs(now)) this.#longest = { ms, at: now };
    if (hasCompleted) this.#begunAt = null;
    if (isInFrame) this.#begunAt ??= now;
  }
}
