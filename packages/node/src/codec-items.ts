/**
 * The items of an encoded list of lists, each of which is only decoded as far as it is needed. `encodeItems` copies the rest.
 *
 * Each part keeps the names of fields, since a name is a number if an earlier part has the same field.
 */

import type { Plain } from "@quorate/core";
import type { Fields } from "./codec-fields.ts";
import { CodecError } from "./codec-format.ts";
import { endOf, listAt } from "./codec-lists.ts";
import { decode } from "./codec-reader.ts";
import { fieldsIn, Source, stretchIn, valuesOf } from "./codec-stretches.ts";
import type { Form, Stretch } from "./codec-stretches.ts";
import { isList } from "@quorate/core/plain";

/** A value of a changed item: its position among those of the source, or a value that was added, as its text or as it is. */
type Slot<T> = number | string | { readonly value: T };

/** Once so many times the values of an item were decoded one by one, it is cheaper to keep all of them decoded. */
const BUSY_TIMES = 2;
/** The same for looks at their encoded fields. These create nothing, but long keys compare ten times as fast once they are decoded. */
const LOOKED_TIMES = 32;

/** Leaves each value as it is. */
const NO_FORM: Form<unknown> = { names: [], textOf: () => null };
const NO_SOURCE = new Source(stretchIn(NO_FORM, ""), 0);

/**
 * A list of values that stay encoded. Its methods are those of an array, with positions from 0 on. A changed item shares the bytes,
 * so it has only its new values as objects, and not even those if it has a form for them.
 */
export class EncodedItem<T> {
  readonly #source: Source;
  /** Null for all values of the source. */
  readonly #slots: readonly Slot<T>[] | null;
  readonly #form: Form<T>;
  /** How often `at` had to decode a text. */
  #textReads = 0;

  constructor(source: Source, slots: readonly Slot<T>[] | null = null, form: Form<T> = NO_FORM) {
    this.#source = source;
    this.#slots = slots;
    this.#form = form;
  }

  /** The same values in an item that encodes those that are added. Those of an array are encoded now. An item keeps its first form. */
  static inForm<T>(values: readonly T[] | EncodedItem<T>, form: Form<T>): EncodedItem<T> {
    if (values instanceof EncodedItem)
      return values.#form === NO_FORM ? new EncodedItem(values.#source, values.#slots, form) : values;
    const slots = values.map((value) => slotOf(value, form));
    return new EncodedItem(NO_SOURCE, slots, form);
  }

  get length(): number {
    return this.#slots?.length ?? this.#source.count;
  }

  /** Whether so many values were read that `decoded` should take the place of this item. */
  get isBusy(): boolean {
    const { reads, looks, count } = this.#source;
    if (this.#textReads >= BUSY_TIMES * this.length) return true;
    return count > 0 && (reads >= BUSY_TIMES * count || looks >= LOOKED_TIMES * count);
  }

  at(position: number): T | undefined {
    if (position >= this.length) return undefined;
    const slot = this.#slots?.[position] ?? position;
    if (typeof slot === "number") return this.#source.valueAt(slot) as T;
    if (typeof slot === "object") return slot.value;
    this.#textReads += 1;
    return valuesOf(stretchIn(this.#form, slot))[0] as T;
  }

  /** The fields of the record at a position, until the next call. Null if it is not encoded. */
  fieldsAt(position: number): Fields | null {
    const slot = this.#slots?.[position] ?? position;
    if (typeof slot === "number") return this.#source.fieldsAt(slot);
    return typeof slot === "string" ? fieldsIn(slot, 0, this.#form.names) : null;
  }

  with(position: number, value: T): EncodedItem<T> {
    return this.toSpliced(position, 1, value);
  }

  toSpliced(position: number, removed: number, added?: T): EncodedItem<T> {
    const slots = this.#allSlots();
    const changed =
      added === undefined
        ? slots.toSpliced(position, removed)
        : slots.toSpliced(position, removed, slotOf(added, this.#form));
    return new EncodedItem(this.#source, changed, this.#form);
  }

  slice(from: number, before?: number): EncodedItem<T> {
    return new EncodedItem(this.#source, this.#allSlots().slice(from, before), this.#form);
  }

  /** @throws CodecError if `encode` did not write these bytes */
  decoded(): readonly T[] {
    if (this.#slots === null) return valuesOf(this.#source.stretch) as readonly T[];
    const values: T[] = [];
    for (const piece of this.pieces()) {
      if ("value" in piece) values.push(piece.value);
      else for (const value of valuesOf(piece)) values.push(value as T);
    }
    return values;
  }

  /**
   * All values in order: those that are not encoded, and the others in stretches that are as long as possible. A text at the first
   * position stays by itself: the first value of a list brings the names of its fields, so it can't be copied.
   */
  pieces(): readonly (Stretch | { readonly value: T })[] {
    const slots = this.#slots;
    if (slots === null) return [this.#source.stretch];
    const pieces: (Stretch | { readonly value: T })[] = [];
    let first: number | null = null;
    let texts = "";
    for (const [position, slot] of slots.entries()) {
      const next = slots[position + 1];
      if (typeof slot === "object") pieces.push(slot);
      else if (typeof slot === "string") {
        texts += slot;
        if (typeof next === "string" && position > 0) continue;
        pieces.push(stretchIn(this.#form, texts));
        texts = "";
      } else {
        first ??= slot;
        if (next === slot + 1) continue;
        pieces.push(this.#source.stretchOf(first, slot + 1));
        first = null;
      }
    }
    return pieces;
  }

  #allSlots(): readonly Slot<T>[] {
    if (this.#slots !== null) return this.#slots;
    const slots: number[] = [];
    for (let position = 0; position < this.#source.count; position++) slots.push(position);
    return slots;
  }
}

function slotOf<T>(value: T, { textOf }: Form<T>): Slot<T> {
  return textOf(value) ?? { value };
}

/**
 * The items of the list that begins at `from` and ends with the bytes. What is in the items is not checked. A single item is decoded at
 * once, since whoever reads such a list needs it.
 *
 * @throws CodecError if there is another value than a list of lists, or if it ends elsewhere
 */
export function itemsOf(bytes: Buffer, from: number): readonly (readonly Plain[] | EncodedItem<Plain>)[] {
  const list = listAt(bytes, from);
  if (list === null) throw new CodecError("The value is not a list.");
  if (list.count === 1) return [asList(decode(bytes, list.start))];
  const names: string[] = [];
  const items: EncodedItem<Plain>[] = [];
  let at = list.start;
  for (let left = list.count; left > 0; left--) {
    const item = listAt(bytes, at);
    if (item === null) throw notAList();
    const namesBefore = names.length;
    at = endOf(bytes, at, names);
    const text = bytes.toString("latin1", item.start, at);
    items.push(new EncodedItem(new Source({ text, names, namesBefore, namesAfter: names.length }, item.count)));
  }
  if (at !== bytes.length) throw new CodecError("The list does not end with the bytes.");
  return items;
}

function asList(value: Plain): readonly Plain[] {
  if (!isList(value)) throw notAList();
  return value;
}

function notAList(): CodecError {
  return new CodecError("An item is not a list.");
}
