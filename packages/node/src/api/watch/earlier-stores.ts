import { compactedOf, revisionOf } from "../../store/index.ts";
import type { StoreState } from "../../store/index.ts";
import { KEPT_MS } from "../held-revision.ts";

/** The most stores from before compactions that are kept here, and the most that wait for a delivery. Each keeps replaced data in memory. */
export const STORES_MAX = 8;

/**
 * Keeps the store from before a compaction for some seconds. A watcher whose client reads at once can be behind for a moment, as after
 * a burst of writes, and a compaction in that moment should not cancel it.
 */
export class EarlierStores {
  /** The oldest first. Each has the events up to the next one's compaction. */
  #stores: readonly StoreState[] = [];
  #timer: NodeJS.Timeout | null = null;

  /** Called when `after`, with a later compaction, takes the place of `before`. */
  onCompacted(before: StoreState, after: StoreState, isNeeded: boolean): void {
    // If the member has taken over another's state, the events in between are missing.
    const hasGap = compactedOf(after) > revisionOf(before) + 1;
    if (hasGap || !isNeeded) return this.clear();
    this.#stores = [...this.#stores, before].slice(-STORES_MAX);
    this.#timer = this.#timer?.refresh() ?? setTimeout(() => this.clear(), KEPT_MS).unref();
  }

  /** The first revision whose events can still be read. */
  firstRevision(latest: StoreState): number {
    return compactedOf(this.#stores[0] ?? latest);
  }

  /** The newest store that has the events from a revision on, if possible with their previous values. */
  storeFor(revision: number, latest: StoreState): StoreState {
    const stores = [...this.#stores, latest];
    // The events of the compacted revision itself have lost their previous values.
    const complete = stores.findLast((store) => compactedOf(store) < revision && revision <= revisionOf(store));
    return complete ?? stores.findLast((store) => compactedOf(store) <= revision) ?? latest;
  }

  clear(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#stores = [];
  }
}
