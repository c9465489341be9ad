/** A watcher, and the index that finds the watchers of an event. */

import type { Bytes, KeyRange, StoreEvent } from "../../store/types.ts";
import { IntervalTree } from "./intervals.ts";
import type { Interval } from "./intervals.ts";
import type { WatchSession } from "./session.ts";
import type { WatchId } from "./watch-id.ts";

export type Watcher = {
  readonly id: WatchId;
  readonly session: WatchSession;
  readonly range: KeyRange;
  readonly interval: Interval;
  readonly ignorePuts: boolean;
  readonly ignoreDeletes: boolean;
  readonly prevKv: boolean;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
  /**
   * The next revision that may contain events for it. For up-to-date watchers it is not updated, and only matters if it is in
   * the future.
   */
  next: number;
  /** Whether it was sent anything since the last report of progress. */
  active: boolean;
};

export function accepts({ ignorePuts, ignoreDeletes }: Watcher, { type }: StoreEvent): boolean {
  return type === "put" ? !ignorePuts : !ignoreDeletes;
}

/** Watchers by the keys that they watch. The cost of an event depends only on the number of watchers for its key. */
export class WatcherIndex {
  readonly #keys = new Map<Bytes, Set<Watcher>>();
  readonly #ranges = new IntervalTree<Watcher>();
  readonly #all = new Set<Watcher>();
  readonly #withPrevKv = new Set<Watcher>();

  /** Whether any watcher has asked for previous values. */
  get wantsPrevKvs(): boolean {
    return this.#withPrevKv.size > 0;
  }

  get size(): number {
    return this.#all.size;
  }

  [Symbol.iterator](): IterableIterator<Watcher> {
    return this.#all.values();
  }

  has(watcher: Watcher): boolean {
    return this.#all.has(watcher);
  }

  add(watcher: Watcher): void {
    this.#all.add(watcher);
    if (watcher.prevKv) this.#withPrevKv.add(watcher);
    if (watcher.range.rangeEnd !== "") return this.#ranges.add(watcher.interval, watcher);
    const watchers = this.#keys.get(watcher.range.key);
    if (watchers === undefined) this.#keys.set(watcher.range.key, new Set([watcher]));
    else watchers.add(watcher);
  }

  delete(watcher: Watcher): void {
    if (!this.#all.delete(watcher)) return;
    this.#withPrevKv.delete(watcher);
    if (watcher.range.rangeEnd !== "") return this.#ranges.delete(watcher.interval, watcher);
    const watchers = this.#keys.get(watcher.range.key);
    watchers?.delete(watcher);
    if (watchers?.size === 0) this.#keys.delete(watcher.range.key);
  }

  /** Whether there is a watcher of `key`. */
  hasAt(key: Bytes): boolean {
    if (this.#keys.has(key)) return true;
    let isFound = false;
    this.#ranges.at(key, () => {
      isFound = true;
    });
    return isFound;
  }

  /** Calls `found` for each watcher of `key`. */
  at(key: Bytes, found: (watcher: Watcher) => void): void {
    this.#keys.get(key)?.forEach(found);
    this.#ranges.at(key, found);
  }
}
