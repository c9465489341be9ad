/**
 * The contenders for one lock or election, the oldest first. The store has their keys in another order, so a search for the oldest
 * reads all of them. All calls of a member for one name share that search, and one watcher of the oldest key.
 *
 * A search keeps some hundred of the oldest keys. New keys are younger than all of those, so the first of them that is still there is
 * the oldest.
 */

import { setImmediate as turn } from "node:timers/promises";
import { Queue } from "../../queue.ts";
import { countNow, keyOf, keysInParts, lengthOfRead, revisionOf, whole } from "../../store/index.ts";
import type { Slices, StoreState } from "../../store/index.ts";
import type { Bytes, KeyRange, KeyValue, RangeOp } from "../../store/types.ts";
import { carryOutRead } from "../long-reads.ts";
import type { ApiMember } from "../member.ts";
import { onChangeOf } from "../watch/changes.ts";
import type { WatchHub } from "../watch/hub.ts";

/** A contender's key, which identifies it together with the revision of its creation. */
export type Place = { readonly key: Bytes; readonly createRevision: number };

/** A call that waits until no key is older than its own. */
export type Waiter = {
  readonly createRevision: number;
  readonly onFirst: () => void;
  readonly onFailure: (error: unknown) => void;
};

/** The size of the keys that a search keeps. */
const KEPT_BYTES = 32 * 1024;

/** If all keys are deleted, so many waiters are told in one turn. */
const TOLD_MAX = 250;

/** A read of all keys of a range, the oldest first. */
export const BY_AGE: Omit<RangeOp, keyof KeyRange> = {
  type: "range",
  limit: 0,
  revision: 0,
  sortOrder: "ascend",
  sortTarget: "create",
  keysOnly: false,
  countOnly: false,
  minModRevision: 0,
  maxModRevision: 0,
  minCreateRevision: 0,
  maxCreateRevision: 0,
};

export class Line {
  readonly keys: KeyRange;
  /** The number of open calls that use it. A search ends when none is left. */
  calls = 0;
  readonly #member: ApiMember;
  readonly #hub: WatchHub;
  readonly #oldest = new Queue<Place>();
  readonly #waiters = new Set<Waiter>();
  #search: Promise<void> | null = null;
  /** Null unless `#follow` runs. Ends its wait for a change. */
  #wake: (() => void) | null = null;

  constructor(member: ApiMember, hub: WatchHub, name: Bytes) {
    this.#member = member;
    this.#hub = hub;
    // "0" follows "/".
    this.keys = { key: `${name}/`, rangeEnd: `${name}0` };
  }

  /** The oldest contender in the newest store, or null if the line is empty. If it is unknown, call `search` and ask again. */
  first(): KeyValue | null | "unknown" {
    const store = this.#member.backend.store();
    const known = this.#firstKept(store);
    if (known !== null) return known;
    const count = countNow(store, this.keys);
    if (count === 0) return null;
    // A free lock never waits behind reads, whatever values are beside its key.
    if (count > 1 && lengthOfRead(store, { ...BY_AGE, ...this.keys }) !== "short") return "unknown";
    this.#keep(whole(oldestIn(store, this.keys)));
    return this.#firstKept(store);
  }

  /** Reads all keys. Those that it finds may be gone by the time it ends. */
  search(): Promise<void> {
    return (this.#search ??= this.#read().finally(() => (this.#search = null)));
  }

  /** Whether it is known now that no key is older than this revision. */
  isFirst(createRevision: number): boolean {
    const first = this.first();
    return first !== "unknown" && isNotAfter(createRevision, first);
  }

  /** Adds a call for which `isFirst` has just been false. Returns a function that removes it. */
  wait(waiter: Waiter): () => void {
    this.#waiters.add(waiter);
    if (this.#wake === null) void this.#follow();
    return () => {
      this.#waiters.delete(waiter);
      if (this.#waiters.size === 0) this.#wake?.();
    };
  }

  /** Calls `onChange` once when this contender, or without one any, has changed after `revision`. Returns a function that stops this. */
  onChange(contender: KeyValue | null, revision: number, onChange: () => void): () => void {
    const keys = contender === null ? this.keys : { key: contender.key, rangeEnd: "" };
    return onChangeOf(this.#member, this.#hub, keys, revision, onChange);
  }

  #firstKept(store: StoreState): KeyValue | null {
    for (let place = this.#oldest.first; place !== undefined; place = this.#oldest.first) {
      const kv = keyOf(store, place.key);
      if (kv?.createRevision === place.createRevision) return kv;
      this.#oldest.take();
    }
    return null;
  }

  #keep(places: readonly Place[]): void {
    this.#oldest.clear();
    for (const place of places) this.#oldest.add(place);
  }

  async #read(): Promise<void> {
    const isUnused = (): boolean => this.calls === 0;
    const client = {
      get isOver() {
        return isUnused();
      },
      // While it waits, a search takes nearly no memory.
      onClosed: () => undefined,
    };
    this.#keep(await carryOutRead({ client }, ({ run }) => run(oldestIn(this.#member.backend.store(), this.keys))));
  }

  /** Tells each waiter when its turn has come, as long as there are any. */
  async #follow(): Promise<void> {
    this.#wake = () => undefined;
    try {
      while (this.#waiters.size > 0) {
        const first = this.first();
        if (first === "unknown") await this.search();
        else await this.#untilChanged(first);
      }
    } catch (error) {
      for (const { onFailure } of this.#waiters) onFailure(error);
      this.#waiters.clear();
    }
    this.#wake = null;
  }

  /** Tells the waiters that need not wait for `first`. Resolves when it is time to look again. */
  async #untilChanged(first: KeyValue | null): Promise<void> {
    let told = 0;
    for (const waiter of this.#waiters) {
      if (!isNotAfter(waiter.createRevision, first)) continue;
      if (told++ === TOLD_MAX) return await turn();
      this.#waiters.delete(waiter);
      waiter.onFirst();
    }
    if (this.#waiters.size === 0) return;
    let stop = (): void => undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      stop = this.onChange(first, revisionOf(this.#member.backend.store()), resolve);
    });
    stop();
  }
}

function isNotAfter(createRevision: number, first: KeyValue | null): boolean {
  return first === null || createRevision <= first.createRevision;
}

/** The oldest keys of a range, in that order: at least one, unless it is empty. */
function* oldestIn(store: StoreState, keys: KeyRange): Slices<readonly Place[]> {
  const op = { ...BY_AGE, ...keys, keysOnly: true, revision: revisionOf(store) };
  for (const places of keysInParts(() => store, op, KEPT_BYTES)) {
    if (places.length > 0) return places;
    yield;
  }
  return [];
}
