/** Values that stay encoded, and are decoded together or one by one. */

import type { Plain } from "@quorate/core";
import { Fields } from "./codec-fields.ts";
import { endOf } from "./codec-lists.ts";
import { decodeAll } from "./codec-reader.ts";

/** The bytes of values that follow one another. */
export type Stretch = {
  /** The bytes, one in each code unit: the garbage collector has less work with one string than with many objects. */
  readonly text: string;
  /** The names of fields up to the end of these bytes, in order, perhaps with later ones. */
  readonly names: readonly string[];
  /** The number of names before these bytes, and up to their end. */
  readonly namesBefore: number;
  readonly namesAfter: number;
};

/** Encodes single values of a list whose names of fields are known beforehand. The text of a value then fits anywhere after the first. */
export type Form<T> = {
  readonly names: readonly string[];
  /**
   * The value's bytes, one in each code unit. Null if it has to stay as it is.
   *
   * @throws CodecError like `encode`
   */
  textOf(this: void, value: T): string | null;
};

/** The texts of values in a form, joined. */
export function stretchIn({ names }: Pick<Form<never>, "names">, text: string): Stretch {
  return { text, names, namesBefore: names.length, namesAfter: names.length };
}

/** @throws CodecError if `encode` did not write these bytes */
export function valuesOf({ text, names, namesBefore }: Stretch): readonly Plain[] {
  return decodeAll(bytesOf(text), text.length, names.slice(0, namesBefore));
}

/** The last source of which single values were read, with these values: a change searches for what was just found. */
let recent: { readonly source: Source; readonly values: (Plain | undefined)[] } | null = null;

const fields = new Fields();

/** The fields of the record at a position of the text, until the next call. */
export function fieldsIn(text: string, at: number, names: readonly string[]): Fields {
  return fields.begin(text, at, names);
}

/** A stretch of `count` values, which can be decoded one by one. */
export class Source {
  readonly stretch: Stretch;
  readonly count: number;
  #reads = 0;
  #looks = 0;
  /** Two numbers for each value, and for the end: the position in the text, and the number of names before it. */
  #bounds: readonly number[] | null = null;

  constructor(stretch: Stretch, count: number) {
    this.stretch = stretch;
    this.count = count;
  }

  /** How often `valueAt` had to decode a value. */
  get reads(): number {
    return this.#reads;
  }

  /** How often `fieldsAt` was called. */
  get looks(): number {
    return this.#looks;
  }

  valueAt(position: number): Plain | undefined {
    if (recent?.source !== this) recent = { source: this, values: [] };
    const { values } = recent;
    if (values[position] === undefined) {
      this.#reads += 1;
      values[position] = valuesOf(this.stretchOf(position, position + 1))[0];
    }
    return values[position];
  }

  /** The fields of the record at a position, until the next call. */
  fieldsAt(position: number): Fields {
    this.#looks += 1;
    const bounds = (this.#bounds ??= boundsOf(this.stretch));
    const { text, names } = this.stretch;
    return fieldsIn(text, bounds[2 * position] ?? text.length, names);
  }

  /** The values from the position `from` up to, but not including, `before`. */
  stretchOf(from: number, before: number): Stretch {
    const bounds = (this.#bounds ??= boundsOf(this.stretch));
    const { text, names } = this.stretch;
    return {
      text: text.slice(bounds[2 * from], bounds[2 * before]),
      names,
      namesBefore: bounds[2 * from + 1] ?? 0,
      namesAfter: bounds[2 * before + 1] ?? 0,
    };
  }
}

function boundsOf({ text, namesBefore }: Stretch): readonly number[] {
  const bytes = bytesOf(text);
  const found: string[] = [];
  const bounds = [0, namesBefore];
  for (let at = 0; at < text.length;) {
    at = endOf(bytes, at, found);
    bounds.push(at, namesBefore + found.length);
  }
  return bounds;
}

const room: Buffer = Buffer.allocUnsafeSlow(64 * 1024);

/** A buffer that begins with the text's bytes, until the next call. */
function bytesOf(text: string): Buffer {
  if (text.length > room.length) return Buffer.from(text, "latin1");
  room.write(text, 0, "latin1");
  return room;
}
