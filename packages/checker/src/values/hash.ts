import { DEPTH_MAX } from "./encode.ts";
import { FieldOrders } from "./field-orders.ts";
import { MissingFields } from "./missing-fields.ts";
import type { TextsMet } from "./missing-fields.ts";

/**
 * Each kind of value starts with its own constant, so that similar values of different kinds have different hashes. These are
 * digits of pi.
 */
const NUMBER = 0x243f6a88;
const TEXT = 0x85a308d3;
const BYTES = 0x13198a2e;
const LIST = 0x03707344;
const RECORD = 0xa4093822;
const NULL = 0x299f31d0;
const TRUE = 0x082efa98;
const FALSE = 0xec4e6c89;
const LARGE_NUMBER = 0x452821e6;

/** An odd number without a pattern, from the golden ratio. */
const SPREAD = 0x9e3779b1;

/** The hashes of short strings such as field names are cached: there are few, and they are used all the time. */
const REMEMBERED_LENGTH_MAX = 32;
const REMEMBERED_SIZE_MAX = 10_000;

/** A hash, in two halves of 32 bits. */
interface Hash {
  readonly lo: number;
  readonly hi: number;
}

let bytesMet = false;

/** Whether any hashed value contained a byte string. */
export function hasMetBytes(): boolean {
  return bytesMet;
}

/**
 * Computes 64-bit hashes of plain values without encoding them. A hash depends on content only: structurally equal values have
 * the same one, others almost certainly do not.
 *
 * Each step puts both halves through the finaliser of MurmurHash3, the second one combined with the result of the first. So two
 * values have the same hash only if both halves collide by chance.
 */
export class Hasher {
  /** The halves of the last hash. */
  lo = 0;
  hi = 0;
  readonly #seed: number;
  readonly #texts = new Map<string, Hash>();
  /** For the values that are interned by these hashes. */
  readonly fieldOrders: FieldOrders = new FieldOrders();
  /** Null if the report does not need them. */
  readonly missingFields: MissingFields | null;

  /** @param seed hashes with another seed are unrelated: values that collide with one do not with the next */
  constructor(seed = 0, noticesMissingFields = true) {
    this.#seed = scrambled(seed + SPREAD);
    this.missingFields = noticesMissingFields ? new MissingFields(() => this.#textsMet()) : null;
  }

  #textsMet(): TextsMet {
    const lengthMax = this.#texts.size < REMEMBERED_SIZE_MAX ? REMEMBERED_LENGTH_MAX : -1;
    return { texts: new Set(this.#texts.keys()), lengthMax };
  }

  /** Computes the hash of `value`; returns false if the value is not plain and so has none. */
  hash(value: unknown): boolean {
    return this.#hash(value, 0);
  }

  /** Combines the last hash with another value's hash. */
  join(lo: number, hi: number): void {
    this.lo = scrambled(this.lo ^ lo);
    this.hi = scrambled((this.hi + this.lo) ^ hi);
  }

  #hash(value: unknown, depth: number): boolean {
    // For a `switch`, V8 would make the name of the type and compare texts.
    if (typeof value === "object" && value !== null) {
      if (depth > DEPTH_MAX) return false;
      if (Array.isArray(value)) return this.#hashList(value, depth + 1);
      return value instanceof Uint8Array ? this.#hashBytes(value) : this.#hashRecord(value, depth + 1);
    }
    if (typeof value === "number") {
      if (!Number.isSafeInteger(value)) return false;
      if ((value | 0) === value) this.#set(NUMBER, value, 0);
      else this.#hashLarge(value);
    } else if (typeof value === "string") {
      const { lo, hi } = this.#texts.get(value) ?? this.#textHash(value);
      this.lo = lo;
      this.hi = hi;
    } else if (typeof value === "boolean") this.#set(value ? TRUE : FALSE, 0, 0);
    else if (value === null) this.#set(NULL, 0, 0);
    else return false;
    return true;
  }

  /**
   * Hashes an integer of more than one word. Each half is scrambled before the other is mixed in. The halves are often small or
   * close to 2^32, and some pairs would otherwise cancel each other out with every seed.
   */
  #hashLarge(value: number): void {
    const high = Math.floor(value / 2 ** 32);
    this.#set(LARGE_NUMBER, scrambled(scrambled(this.#seed ^ value) ^ high), high);
  }

  #hashList(list: readonly unknown[], depth: number): boolean {
    let lo = this.#seed + list.length;
    let hi = 0;
    for (let index = 0; index < list.length; index++) {
      if (!this.#hash(list[index], depth)) return false;
      lo = scrambled(lo ^ this.lo);
      hi = scrambled((hi + lo) ^ this.hi);
    }
    this.#set(LIST, lo, hi);
    return true;
  }

  /** The fields' hashes are added, so that their order does not matter. */
  #hashRecord(record: object, depth: number): boolean {
    const prototype: unknown = Object.getPrototypeOf(record);
    if (prototype !== Object.prototype && prototype !== null) return false;
    let lo = 0;
    let hi = 0;
    // Faster than `Object.keys`. A plain record has no inherited fields.
    for (const field in record) {
      const name = this.#texts.get(field) ?? this.#textHash(field);
      if (!this.#hash((record as { readonly [field: string]: unknown })[field], depth)) return false;
      const first = scrambled(name.hi ^ this.lo);
      lo = (lo + first) | 0;
      hi = (hi + scrambled((name.lo + first) ^ this.hi)) | 0;
    }
    this.#set(RECORD, lo, hi);
    return true;
  }

  #hashBytes(bytes: Uint8Array): boolean {
    bytesMet = true;
    let lo = this.#seed + bytes.length;
    let hi = 0;
    for (let index = 0; index < bytes.length; index++) {
      lo = scrambled(lo ^ (bytes[index] as number));
      hi = scrambled(hi + lo);
    }
    this.#set(BYTES, lo, hi);
    return true;
  }

  #textHash(text: string): Hash {
    let lo = this.#seed + text.length;
    let hi = 0;
    for (let index = 0; index < text.length; index++) {
      lo = scrambled(lo ^ text.charCodeAt(index));
      hi = scrambled(hi + lo);
    }
    this.#set(TEXT, lo, hi);
    const hash = { lo: this.lo, hi: this.hi };
    if (text.length <= REMEMBERED_LENGTH_MAX && this.#texts.size < REMEMBERED_SIZE_MAX) this.#texts.set(text, hash);
    return hash;
  }

  /** Sets the hash to that of two words of one kind. */
  #set(kind: number, lo: number, hi: number): void {
    const beginning = this.#seed ^ kind;
    this.lo = scrambled(beginning + lo);
    this.hi = scrambled((beginning + this.lo) ^ hi);
  }
}

/** The finaliser of MurmurHash3 (Appleby, public domain): each bit of the result depends on each bit of `word`. */
export function scrambled(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
