/** The results of a model's actions: checked, and then as ids. */

import type { Plain } from "@quorate/core";
import type { Cursor } from "../engine/frontier.ts";
import { withoutViews } from "../engine/named.ts";
import type { Recorder } from "../engine/recorder.ts";
import { checkedRecord, checkedSetChange } from "./changes.ts";
import type { Layout } from "./layout.ts";
import type { Next, SetChange, Update, Variables } from "./model.ts";
import { asYielded } from "./yielded.ts";

/** An update as ids: the changed slots with their new ids, and the added and removed elements in ascending order. */
export interface Change {
  readonly slots: readonly number[];
  readonly ids: readonly number[];
  /** The sum of these ids' fingerprints. */
  readonly lo: number;
  readonly hi: number;
  readonly added: readonly number[];
  readonly removed: readonly number[];
}

/** An action's update after the checks: a set's items are lists, and no part reads the state any more. */
export type PlainUpdate = { readonly [variable: string]: unknown };

export class Updates {
  readonly #layout: Layout;
  readonly #recorder: Recorder;
  readonly #from: Cursor;

  /** @param from points at the state in which the actions happen */
  constructor(layout: Layout, recorder: Recorder, from: Cursor) {
    this.#layout = layout;
    this.#recorder = recorder;
    this.#from = from;
  }

  /** An action's result, after the checks. */
  checked(next: Next<Variables>): readonly PlainUpdate[] {
    if (next === undefined) return [];
    const updates = Array.isArray(next)
      ? (next as readonly Update<Variables>[]).map(checkedItem)
      : [checkedRecord(next as Update<Variables>, "", "undefined, an update or a list of updates")];
    return updates.map((update) =>
      Object.fromEntries(
        Object.entries(update).map(([name, change]): [string, unknown] => [
          name,
          this.#plainChange(name, withoutViews(change, this.#recorder)),
        ]),
      ),
    );
  }

  #plainChange(name: string, change: unknown): unknown {
    const place = this.#layout.place(name);
    switch (place.kind) {
      case "value":
        return change;
      case "function": {
        const values = checkedRecord(change as object, ` for ${name}`, "a value by key");
        for (const key of Object.keys(values)) this.#layout.slotOf(place, key);
        return values;
      }
      case "set": {
        const { add = [], remove = [] } = checkedSetChange(change, name);
        return { add: listOf(add), remove: listOf(remove) };
      }
    }
  }

  /** A checked update, with its values as ids. */
  interned(update: PlainUpdate): Change {
    const slots: number[] = [];
    const ids: number[] = [];
    const added = new Set<number>();
    const removed = new Set<number>();
    let lo = 0;
    let hi = 0;
    const set = (slot: number, value: unknown): void => {
      const table = this.#layout.table(slot);
      const before = this.#from.words[this.#from.at + slot] as number;
      // Many actions return parts of the state as they are.
      const id = this.#recorder.isGivenFor(table.value(before), value)
        ? before
        : table.intern(value, table.value(before));
      slots.push(slot);
      ids.push(id);
      lo = (lo + (table.lo[id] as number)) | 0;
      hi = (hi + (table.hi[id] as number)) | 0;
    };
    for (const [name, change] of Object.entries(update)) {
      const place = this.#layout.place(name);
      switch (place.kind) {
        case "value":
          set(place.slot, change);
          break;
        case "function":
          for (const [key, value] of Object.entries(change as object)) set(this.#layout.slotOf(place, key), value);
          break;
        case "set": {
          const { add = [], remove = [] } = change as SetChange<Plain>;
          for (const item of add) added.add(this.#element(name, item));
          for (const item of remove) removed.add(this.#element(name, item));
        }
      }
    }
    // An element that is both added and removed is in the set afterwards.
    const gone = [...removed].filter((element) => !added.has(element));
    return {
      slots: compact(slots),
      ids: compact(ids),
      lo,
      hi,
      added: compact(ascending([...added])),
      removed: compact(ascending(gone)),
    };
  }

  #element(variable: string, item: Plain): number {
    return this.#layout.elements.intern({ variable, item });
  }
}

/** `withoutViews` has not looked into a generator or a `Set` yet. */
function listOf(items: Iterable<Plain>): unknown {
  return Array.isArray(items) ? asYielded(items) : withoutViews(asYielded(items));
}

/** One of an action's several updates. Unlike the whole result, it may not be undefined. */
function checkedItem(update: Update<Variables> | undefined, index: number): Update<Variables> {
  if (update !== undefined) return checkedRecord(update, ` at index ${index} of a list`, "an update");
  throw new TypeError(`it returned a list with undefined at index ${index}. Leave out the items that are not updates`);
}

const NO_IDS: readonly number[] = [];

/** A list without room to grow. A search reads thousands of changes in turn, and waits less for memory if they are small. */
function compact(ids: readonly number[]): readonly number[] {
  return ids.length === 0 ? NO_IDS : ids.slice();
}

export function ascending(ids: readonly number[]): readonly number[] {
  return [...ids].sort((a, b) => a - b);
}
