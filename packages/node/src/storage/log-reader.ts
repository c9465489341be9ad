/** Puts the log together from its records, and checks that none is missing or extra. */

import { log } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { corrupt } from "./error.ts";
import type { HeldLog } from "./log-records.ts";
import { describe } from "./record.ts";
import type { Span } from "./record.ts";

/** What the head record says about the log. */
export type LogBounds = {
  /** The index before the log's first entry. The bounds are stored so that records lost at its end are noticed. */
  readonly before: number;
  readonly lastIndex: number;
  /** Entries from this index up to `before` no longer count, but records may still have them. Null if none has. */
  readonly oldest: number | null;
};

export class LogReader {
  readonly #directory: string;
  readonly #bounds: LogBounds;
  readonly #entries: Plain[] = [];
  readonly #records: Span[] = [];

  constructor(directory: string, bounds: LogBounds) {
    this.#directory = directory;
    this.#bounds = bounds;
  }

  /**
   * Takes the next record. `read` returns its entries, and is not called for an obsolete one.
   *
   * @throws StorageError `corrupt`
   */
  take(span: Span, read: () => readonly Plain[]): void {
    const { before, lastIndex, oldest } = this.#bounds;
    const { from, through } = span;
    if (from <= (this.#records.at(-1)?.through ?? -1)) throw this.#extra(span, `another one has entry ${from}`);
    if (from < Math.min(oldest ?? Infinity, before + 1) || through > lastIndex)
      throw this.#extra(span, `the log goes from ${before + 1} to ${lastIndex}`);
    this.#records.push(span);
    if (through <= before) return;
    const next = this.#next;
    if (from > next) throw this.#missing();
    const entries = read();
    for (let at = next - from; at < entries.length; at++) this.#entries.push(entries[at] ?? null);
  }

  /** Call it after the last record. @throws StorageError `corrupt` */
  end(): HeldLog {
    const { before, lastIndex } = this.#bounds;
    if (this.#next <= lastIndex) throw this.#missing();
    return {
      entries: log.append(log.emptyLog<Plain>(before), this.#entries),
      records: log.append(log.emptyLog<Span>(), this.#records),
    };
  }

  /** The index of the first entry that was not found yet. */
  get #next(): number {
    return this.#bounds.before + 1 + this.#entries.length;
  }

  #extra(span: Span, objection: string): Error {
    return corrupt(this.#directory, `there is ${describe({ type: "entries", span })}, but ${objection}`);
  }

  #missing(): Error {
    const span = { from: this.#next, through: this.#next };
    return corrupt(this.#directory, `${describe({ type: "entries", span })} is missing`);
  }
}
