/** Automatic compaction: removes history older than a time, or beyond a number of revisions. etcd has both modes. */

import type { AutoCompaction } from "../config/options.ts";
import type { Clock } from "../shell/clock.ts";

export type AutoCompactorOptions = {
  readonly mode: AutoCompaction;
  readonly clock: Clock;
  readonly revision: () => number;
  readonly compacted: () => number;
  readonly compact: (revision: number) => void;
};

/** How often to check if a number of revisions is kept. */
const REVISION_LOOK_MS = 5 * 60_000;
/** A time is divided into so many parts; history may stay for up to one part longer. */
const PARTS = 10;

export class AutoCompactor {
  readonly #options: AutoCompactorOptions;
  readonly #everyMs: number;
  /** The store's revisions at the last checks, the oldest first. */
  #past: number[] = [];
  #cancel: () => void;

  constructor(options: AutoCompactorOptions) {
    this.#options = options;
    const { mode } = options;
    this.#everyMs = mode.mode === "periodic" ? mode.everyMs / PARTS : REVISION_LOOK_MS;
    // The time counts from the start, as with etcd.
    this.#cancel = this.#lookAfter(mode.mode === "periodic" ? 0 : this.#everyMs);
  }

  stop(): void {
    this.#cancel();
  }

  #lookAfter(ms: number): () => void {
    const { clock } = this.#options;
    return clock.alarm(clock.now() + ms, () => {
      this.#look();
      this.#cancel = this.#lookAfter(this.#everyMs);
    });
  }

  #look(): void {
    const revision = this.#due();
    if (revision !== null && revision > this.#options.compacted()) this.#options.compact(revision);
  }

  /** The revision up to which history can be removed, or null. */
  #due(): number | null {
    const { mode, revision } = this.#options;
    if (mode.mode === "revision") return revision() - mode.kept;
    this.#past = [...this.#past, revision()].slice(-PARTS - 1);
    return this.#past.length > PARTS ? (this.#past[0] ?? null) : null;
  }
}
