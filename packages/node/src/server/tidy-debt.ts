/**
 * The time that commands owe to the work that can wait. Until that work is done, the state is not saved and the log grows. With a fixed
 * share of the time it may never be done, since commands leave more of it. So its share rises for as long as they go on.
 */

/** Once commands have had this time, the work gets as much as they do. After twice this time it gets twice as much, and so on. */
const EVEN_AFTER_MS = 1_000;

/** Commands owe at most this for their time, so that a long one does not cause a long pause. */
const OWED_MS_MAX = 64;

/** Large values fill the log in nearly no time. Once they have, filling it again costs this time, and more each further time. */
const MS_PER_LOG = 20_000;

export class TidyDebt {
  readonly #logBytes: number;
  /** The time and size of the commands since no work was left. */
  #ms = 0;
  #bytes = 0;
  #owedMs = 0;

  /** @param logBytes the size at which the log is usually cut */
  constructor(logBytes: number) {
    this.#logBytes = logBytes;
  }

  /** The time that the work gets before the next command. */
  get owedMs(): number {
    return this.#owedMs;
  }

  get isLogFull(): boolean {
    return this.#bytes > this.#logBytes;
  }

  onCommand(bytes: number): void {
    this.#bytes += bytes;
    if (this.isLogFull) this.#owedMs += MS_PER_LOG * (bytes / this.#logBytes) * (this.#bytes / this.#logBytes);
  }

  /** Commands have had this time. */
  onSlice(ms: number): void {
    this.#ms += ms;
    const owedMs = this.#owedMs + ms * (this.#ms / EVEN_AFTER_MS);
    this.#owedMs = Math.max(this.#owedMs, Math.min(OWED_MS_MAX, owedMs));
  }

  /** The work has had this time. */
  pay(ms: number): void {
    this.#owedMs = Math.max(0, this.#owedMs - ms);
  }

  clear(): void {
    this.#ms = 0;
    this.#bytes = 0;
    this.#owedMs = 0;
  }
}
