/** The results of a model's actions: checked, and then as ids. */

import type { Plain } from "@quorate/core";
import type { Cursor } from "../engine/frontier.ts";
import { withoutViews } from "../engine/named.ts";
import type { Recorder } from "../engine/recorder.ts";
import { ADDED_AT, END, HI, LO, REMOVED_AT } from "./change-words.ts";
import type { Changes } from "./change-words.ts";
import { checkedRecord, checkedSetChange } from "./changes.ts";
import type { Layout } from "./layout.ts";
import type { Next, SetChange, Update, Variables } from "./model.ts";
import { asYielded } from "./yielded.ts";

/** An action's update after the checks: a set's items are lists, and no part reads the state any more. */
export type PlainUpdate = { readonly [variable: string]: unknown };

const NO_CHANGES: Changes = [];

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

  /** Checked updates, with their values as ids. */
  interned(updates: readonly PlainUpdate[]): Changes {
    if (updates.length === 0) return NO_CHANGES;
    const words: number[] = [];
    for (const update of updates) this.#addTo(words, update);
    // Without the room to grow, since most are kept.
    return words.slice();
  }

  #addTo(words: number[], update: PlainUpdate): void {
    const change = words.length;
    words.push(0, 0, 0, 0, 0);
    const added: number[] = [];
    const removed: number[] = [];
    const set = (slot: number, value: unknown): void => {
      const table = this.#layout.table(slot);
      const before = this.#from.words[this.#from.at + slot] as number;
      // Many actions return parts of the state as they are.
      const id = this.#recorder.isGivenFor(table.value(before), value)
        ? before
        : table.intern(value, table.value(before));
      words.push(slot, id);
      words[change + LO] = ((words[change + LO] as number) + (table.lo[id] as number)) | 0;
      words[change + HI] = ((words[change + HI] as number) + (table.hi[id] as number)) | 0;
    };
    for (const [name, content] of Object.entries(update)) {
      const place = this.#layout.place(name);
      switch (place.kind) {
        case "value":
          set(place.slot, content);
          break;
        case "function":
          for (const [key, value] of Object.entries(content as object)) set(this.#layout.slotOf(place, key), value);
          break;
        case "set": {
          const { add = [], remove = [] } = content as SetChange<Plain>;
          for (const item of add) added.push(this.#element(name, item));
          for (const item of remove) removed.push(this.#element(name, item));
        }
      }
    }
    words[change + ADDED_AT] = words.length;
    for (const element of asSet(added)) words.push(element);
    words[change + REMOVED_AT] = words.length;
    // An element that is both added and removed is in the set afterwards.
    const kept = removed.length === 0 ? null : new Set(added);
    for (const element of asSet(removed)) if (kept?.has(element) !== true) words.push(element);
    words[change + END] = words.length;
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

/** Not by `isEqual`: V8 would give them the form of its other lists, and then compile their readers again and again. */
export function areSameChanges(one: Changes, other: Changes): boolean {
  return one.length === other.length && one.every((word, at) => word === other[at]);
}

/** Each of the ids once, in ascending order. */
export function asSet(ids: readonly number[]): readonly number[] {
  return ids.length < 2 ? ids : [...new Set(ids)].sort((a, b) => a - b);
}
