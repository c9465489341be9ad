/** The protocol's timers: their lengths, and which are due. */

/**
 * How long a timer runs, in milliseconds: any time from `minMs` to `maxMs`, chosen each time it is set. The shell's `stretch` can
 * make it longer. The first wait for a leader after a start may be shorter: see `endWaiting` and `shorten`.
 *
 * A timer that `counts` measures time for the protocol by how often it fires. After a pause it fires as often as it would have,
 * but at most `missedMax` times, and before the protocol receives anything else.
 *
 * A timer that `waits` ends early if a message arrives. After a pause the message may be in the socket, so the timer runs once
 * more.
 */
type TimerLength = {
  readonly minMs: number;
  readonly maxMs: number;
  readonly counts: { readonly missedMax: number } | null;
  readonly waits: boolean;
};

export type TimerLengths<T extends string> = { readonly [timer in T]: TimerLength };

/** The running timers, with their due times. */
export class Timers<T extends string> {
  readonly #lengths: TimerLengths<T>;
  readonly #random: () => number;
  readonly #stretch: () => number;
  readonly #due = new Map<T, number>();
  /** When a counting timer that has just fired was due: its next time is computed from that. */
  readonly #fired = new Map<T, number>();
  /** The timers that were restarted after a pause, until the protocol sets them again. */
  readonly #restarted = new Set<T>();

  constructor(lengths: TimerLengths<T>, random: () => number, stretch: () => number = () => 1) {
    this.#lengths = lengths;
    this.#random = random;
    this.#stretch = stretch;
  }

  set(timer: T, now: number): void {
    this.#restarted.delete(timer);
    this.#start(timer, now);
  }

  #start(timer: T, now: number): void {
    const { minMs, maxMs, counts } = this.#lengths[timer];
    const length = (minMs + this.#random() * (maxMs - minMs)) * this.#stretch();
    const from = counts === null ? now : Math.max(this.#fired.get(timer) ?? now, now - counts.missedMax * length);
    this.#fired.delete(timer);
    this.#due.set(timer, from + length);
  }

  clear(timer: T): void {
    this.#due.delete(timer);
  }

  /** Removes and returns a due counting timer, or null. */
  takeCounting(now: number): T | null {
    return this.#take(now, true);
  }

  /** Removes and returns the other timer that has been due for longest, or null. */
  take(now: number): T | null {
    return this.#take(now, false);
  }

  /**
   * After a pause, restarts the timers that wait for messages. Each is restarted only once: if every turn came late, a member
   * would otherwise never start an election.
   */
  restartWaiting(now: number): void {
    for (const [timer, due] of this.#due) {
      if (!this.#lengths[timer].waits || due > now || this.#restarted.has(timer)) continue;
      this.#restarted.add(timer);
      this.#start(timer, now);
    }
  }

  /** Lets the timers that wait for messages end now. */
  endWaiting(now: number): void {
    for (const timer of this.#due.keys()) if (this.#lengths[timer].waits) this.#due.set(timer, now);
  }

  /** Lets a running timer end at `at`, unless it ends before. */
  shorten(timer: T, at: number): void {
    const due = this.#due.get(timer);
    if (due !== undefined && at < due) this.#due.set(timer, at);
  }

  /** When the next timer is due, or null if none runs. */
  next(): number | null {
    let first: number | null = null;
    for (const due of this.#due.values()) first = first === null ? due : Math.min(first, due);
    return first;
  }

  #take(now: number, isCounting: boolean): T | null {
    let found: { readonly timer: T; readonly due: number } | null = null;
    for (const [timer, due] of this.#due) {
      if (due > now || (this.#lengths[timer].counts !== null) !== isCounting) continue;
      if (found === null || due < found.due) found = { timer, due };
    }
    if (found === null) return null;
    this.#due.delete(found.timer);
    if (isCounting) this.#fired.set(found.timer, found.due);
    return found.timer;
  }
}
