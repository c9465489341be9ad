import type { Backend } from "../server/backend.ts";
import { compactedOf } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";

/** How long in milliseconds an answer may keep replaced data in memory. */
export const KEPT_MS = 5_000;

/**
 * A revision that stays readable for a client until its long answer is sent, whatever is compacted. At first, it is read from the
 * store as it was. That keeps replaced data in memory, so after some time it is read from the newest store, where older revisions
 * take longer to read.
 */
export class HeldRevision {
  readonly #backend: Backend;
  readonly #revision: number;
  readonly #keptUntil = performance.now() + KEPT_MS;
  #store: StoreState;
  #stop: (() => void) | null = null;

  constructor(backend: Backend, store: StoreState, revision: number) {
    this.#backend = backend;
    this.#store = store;
    this.#revision = revision;
  }

  /** A store that has the revision. After this, `close` must be called. */
  readonly storeNow = (): StoreState => {
    if (performance.now() >= this.#keptUntil) this.follow();
    return this.#store;
  };

  /** Keeps the newest store that has the revision: the one before the compaction that hides it, or the present one. */
  follow(): void {
    if (this.#stop !== null) return;
    const follow = (store: StoreState): void => {
      if (compactedOf(store) <= this.#revision) this.#store = store;
    };
    follow(this.#backend.store());
    this.#stop = this.#backend.onApplied(follow);
  }

  /** Ends `follow`. The last store still has the revision, so it can be read again. */
  close(): void {
    this.#stop?.();
    this.#stop = null;
  }
}
