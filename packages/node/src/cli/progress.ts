/** Shows on a terminal how far long work is. Scripts and scheduled jobs get nothing, since they may take any output for an error. */

/** The time before the first line, and between two. */
const INTERVAL_MS = 500;

const CLEAR_LINE = "\r\u001b[K";

type Terminal = { readonly isTTY?: boolean; write(text: string): unknown };

/** One line that is written again and again. It needs no timer, so it also shows work that holds up the event loop. */
export class Progress {
  readonly #terminal: Terminal;
  #dueAt = performance.now() + INTERVAL_MS;
  #isShown = false;

  constructor(terminal: Terminal = process.stderr) {
    this.#terminal = terminal;
  }

  show(work: string, done: number, total: number): void {
    if (this.#terminal.isTTY !== true || performance.now() < this.#dueAt) return;
    this.#dueAt = performance.now() + INTERVAL_MS;
    this.#isShown = true;
    this.#terminal.write(`${CLEAR_LINE}${work}: ${done < total ? Math.floor((100 * done) / total) : 100}%`);
  }

  /** Call it before anything else is printed. */
  clear(): void {
    if (this.#isShown) this.#terminal.write(CLEAR_LINE);
    this.#isShown = false;
  }
}
