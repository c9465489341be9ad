/** A watcher, and the index that finds the watchers of an event. */

import type { Bytes, KeyRange, StoreEvent } from "../../store/types.ts";
import { IntervalTree } from "./intervals.ts";
import type { Interval } from "./intervals.ts";
import type { WatchSession } from "./session.ts";
import type { WatchId } from "./watch-id.ts";

/** The events that a watcher wants. */
export type Interest = {
  readonly range: KeyRange;
  readonly interval: Interval;
  readonly ignorePuts: boolean;
  readonly ignoreDeletes: boolean;
  readonly prevKv: boolean;
};

export type Watcher = {
  readonly id: WatchId;
  readonly session: WatchSession;
  readonly interest: Interest;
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

/** Watchers with the same interest. Their events are collected once. */
export type Group = { readonly interest: Interest; readonly watchers: Set<Watcher> };

export function accepts({ ignorePuts, ignoreDeletes }: Interest, { type }: StoreEvent): boolean {
  return type === "put" ? !ignorePuts : !ignoreDeletes;
}

function haveSameOptions(a: Interest, b: Interest): boolean {
  return a.ignorePuts === b.ignorePuts && a.ignoreDeletes === b.ignoreDeletes && a.prevKv === b.prevKv;
}

/** Watchers by the keys that they watch. The cost of an event depends only on the number of groups for its key. */
export class WatcherIndex {
  readonly #keys = new Map<Bytes, readonly Group[]>();
  readonly #ranges = new IntervalTree<Group>();
  readonly #groups = new Map<Watcher, Group>();
  #withPrevKv = 0;

  /** Whether any watcher has asked for previous values. */
  get wantsPrevKvs(): boolean {
    return this.#withPrevKv > 0;
  }

  get size(): number {
    return this.#groups.size;
  }

  /** Each watcher with its group. */
  [Symbol.iterator](): IterableIterator<readonly [Watcher, Group]> {
    return this.#groups.entries();
  }

  has(watcher: Watcher): boolean {
    return this.#groups.has(watcher);
  }

  /** Adds a watcher that it does not have. */
  add(watcher: Watcher): void {
    const { interest } = watcher;
    const group = this.#groupOf(interest) ?? this.#newGroup(interest);
    group.watchers.add(watcher);
    this.#groups.set(watcher, group);
    if (interest.prevKv) this.#withPrevKv += 1;
  }

  delete(watcher: Watcher): void {
    const group = this.#groups.get(watcher);
    if (group === undefined) return;
    this.#groups.delete(watcher);
    if (watcher.interest.prevKv) this.#withPrevKv -= 1;
    group.watchers.delete(watcher);
    if (group.watchers.size === 0) this.#deleteGroup(group);
  }

  /** Whether there is a watcher of `key`. */
  hasAt(key: Bytes): boolean {
    return this.#keys.has(key) || this.#ranges.hasAt(key);
  }

  /** The groups that watch `key`. Later changes of the index don't change the list. */
  at(key: Bytes): readonly Group[] {
    const groups = this.#keys.get(key)?.slice() ?? [];
    this.#ranges.at(key, (group) => void groups.push(group));
    return groups;
  }

  #groupOf(interest: Interest): Group | null {
    const { range, interval } = interest;
    const groups = range.rangeEnd === "" ? this.#keys.get(range.key) : this.#ranges.get(interval);
    for (const group of groups ?? []) if (haveSameOptions(group.interest, interest)) return group;
    return null;
  }

  #newGroup(interest: Interest): Group {
    const { range, interval } = interest;
    const group = { interest, watchers: new Set<Watcher>() };
    if (range.rangeEnd === "") this.#keys.set(range.key, this.#keys.get(range.key)?.concat(group) ?? [group]);
    else this.#ranges.add(interval, group);
    return group;
  }

  #deleteGroup(group: Group): void {
    const { range, interval } = group.interest;
    if (range.rangeEnd !== "") return this.#ranges.delete(interval, group);
    const others = this.#keys.get(range.key)?.filter((other) => other !== group) ?? [];
    if (others.length === 0) this.#keys.delete(range.key);
    else this.#keys.set(range.key, others);
  }
}
