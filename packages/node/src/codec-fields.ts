/**
 * Looks at single fields of an encoded record without creating any value, for a search among many records. It knows only the forms that
 * are frequent in stored pages. For all others the results are NaN, and the caller has to decode the record.
 */

import { SHORT_STRING, SMALL_INTEGER, TAG } from "./codec-format.ts";

/** Reads the fields in the order in which they were written. */
export class Fields {
  /** The bytes, one in each code unit. */
  #text = "";
  #names: readonly string[] = [];
  #at = 0;
  /** How many fields of the present record follow: none once a form was unknown. */
  #left = 0;

  /** Goes to the record at this position. `names` has the names of fields by their numbers. */
  begin(text: string, at: number, names: readonly string[]): this {
    this.#text = text;
    this.#names = names;
    this.#at = at;
    this.#enter();
    return this;
  }

  /** Goes into the record that is the value of this field. */
  into(name: string): this {
    if (this.#find(name)) this.#enter();
    return this;
  }

  /** Negative if the string in this field comes before `other`, positive if it comes after it, zero if they are equal. */
  compare(name: string, other: string): number {
    const length = this.#find(name) ? this.#stringLength(this.#byte()) : NaN;
    if (Number.isNaN(length)) return this.#giveUp();
    const [text, from] = [this.#text, this.#at];
    this.#at += length;
    const common = Math.min(length, other.length);
    for (let i = 0; i < common; i++) {
      const difference = text.charCodeAt(from + i) - other.charCodeAt(i);
      if (difference !== 0) return difference;
    }
    return length - other.length;
  }

  /** The value of a field, if it is a non-negative integer. */
  integer(name: string): number {
    if (!this.#find(name)) return NaN;
    const tag = this.#byte();
    if (tag >= SMALL_INTEGER && tag < SHORT_STRING) return tag - SMALL_INTEGER;
    return tag === TAG.integer ? this.#length() : this.#giveUp();
  }

  #enter(): void {
    this.#left = this.#byte() === TAG.record ? this.#length() : 0;
  }

  /** Goes to the value of a field, and returns whether it was found. */
  #find(name: string): boolean {
    while (this.#left > 0) {
      this.#left -= 1;
      const number = this.#length();
      // A name that comes for the first time is written out.
      if (number === 0) break;
      if (this.#names[number - 1] === name) return true;
      if (!this.#skip()) break;
    }
    this.#left = 0;
    return false;
  }

  /** Returns whether the value was a non-negative integer or a string. */
  #skip(): boolean {
    const tag = this.#byte();
    if (tag >= SMALL_INTEGER && tag < SHORT_STRING) return true;
    if (tag === TAG.integer) return this.#length() >= 0;
    const length = this.#stringLength(tag);
    if (Number.isNaN(length)) return false;
    this.#at += length;
    return true;
  }

  /** NaN unless the tag is that of a string with a byte for each code unit. */
  #stringLength(tag: number): number {
    if (tag >= SHORT_STRING) return tag - SHORT_STRING;
    return tag === TAG.narrow ? this.#length() : NaN;
  }

  #giveUp(): number {
    this.#left = 0;
    return NaN;
  }

  #byte(): number {
    return this.#text.charCodeAt(this.#at++);
  }

  #length(): number {
    let byte = this.#byte();
    let length = byte & 0x7f;
    for (let unit = 0x80; byte >= 0x80; unit *= 0x80) {
      byte = this.#byte();
      length += (byte & 0x7f) * unit;
    }
    return length;
  }
}
