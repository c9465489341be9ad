/**
 * The time that commands owe to the work that can wait. Until it is done, a compaction frees too little space, and a deletion keeps the log
 * from being cut. With a small share of the time it may never be done, since commands leave more of it. So once it is late, its share rises
 * while commands go on.
 */

/** Once commands have had this time, the work gets as much as they do. After twice this time it gets twice as much, up to `TIMES_MAX`. */
const EVEN_AFTER_MS = 1_000;
const TIMES_MAX = 4;

/** Even after a long command, the next ones wait at most this time: reads and renewals of leases wait behind them. */
const OWED_MS_MAX = 32;

export class TidyDebt {
  readonly #logBytes: () => number;
  /** The size of the commands since no work was left. */
  #bytes = 0;
  /** Their time since the work is late; null if it is not. */
  #lateMs: number | null = null;
  #owedMs = 0;

  /** @param logBytes the size at which the log is usually cut */
  constructor(logBytes: () => number) {
    this.#logBytes = logBytes;
  }

  /** The time that the work gets before the next command. */
  get owedMs(): number {
    return this.#owedMs;
  }

  /** The work is late once a command piles more of it up, or the commands would fill the log. */
  onCommand(bytes: number, pilesUp: boolean): void {
    this.#bytes += bytes;
    if (pilesUp || this.#bytes > this.#logBytes()) this.#lateMs ??= 0;
  }

  /** Commands have had this time. */
  onSlice(ms: number): void {
    if (this.#lateMs === null) return;
    this.#lateMs += ms;
    this.#owedMs = Math.min(OWED_MS_MAX, this.#owedMs + ms * Math.min(TIMES_MAX, this.#lateMs / EVEN_AFTER_MS));
  }

  /** The work has had this time. */
  pay(ms: number): void {
    this.#owedMs = Math.max(0, this.#owedMs - ms);
  }

  clear(): void {
    this.#bytes = 0;
    this.#lateMs = null;
    this.#owedMs = 0;
  }
}
