/** Records what an evaluation reads from a state, and returns the values. */

import { copyOf, holdsBytes } from "../values/copy.ts";
import { isEqual } from "../values/equal.ts";
import { hasMetBytes } from "../values/hash.ts";
import type { Hasher } from "../values/hash.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { ImpureError, Restart } from "../values/purity.ts";
import { Canon } from "./canon.ts";
import { ElementSample } from "./element-sample.ts";
import { EqualPlaces } from "./equal-places.ts";
import type { Read } from "./reads.ts";

/** A read with its key. */
interface Taken {
  readonly read: Read;
  readonly key: number;
}

/** The reads of one evaluation, in their order. */
export type Log = readonly Taken[];

/** Follows an evaluation from read to read, and gives the reads of earlier evaluations at the same point. */
export interface Guide {
  /** The next read of earlier evaluations with the same answers so far, or null if there were none. */
  expected(): Read | null;
  /** Moves on after this answer. */
  follow(key: number): void;
}

/** The values that an evaluation receives: the kept ones, or copies that it may change, see `copyOf`; or copies that note missing fields. */
export type Given = "kept" | "reverse" | "same" | "watched";

/** There is one for each system. */
export class Recorder {
  /** Counts evaluations. A list is valid only in the evaluation for which it was created. */
  evaluation = 0;
  /** The parts of a state that the last evaluation has read, also if it has failed. See `partOf`. */
  parts = 0;
  /** Whether a function has contradicted its remembered result. The path to that is then run with the remembered ones. */
  isContradicted = false;
  readonly places: EqualPlaces = new EqualPlaces();
  /** Null if nothing is to be warned of. */
  readonly missingFields: MissingFields | null;
  readonly #canon: Canon;
  /** The function that is evaluated. */
  #reader = "";
  #log: Taken[] | null = null;
  #guide: Guide | null = null;
  #given: Given = "kept";
  /** The values given out that the evaluation may have changed, by the kept object; for comparison with the original. */
  readonly #lent = new Map<object, object>();
  /** Copies of values with byte strings, made when they were first given out. */
  readonly #unchanged = new WeakMap<object, object>();
  /** By function, list and the text of a predicate. */
  readonly #samples = new Map<string, ElementSample>();
  /** What ends the evaluation, even if its function catches it. */
  #refusal: unknown = null;

  /** @param hasher computes the hashes of the values in states */
  constructor(hasher: Hasher) {
    this.#canon = new Canon(hasher);
    this.missingFields = hasher.missingFields;
  }

  /** Records `read` and returns its key. Shares the cache of earlier reads at the same point. */
  take(read: Read): number {
    if (this.#log === null) throw new Restart("the state was read outside its evaluation");
    if (read.slot !== null) {
      // A slot has the same value throughout an evaluation.
      if (read.slot.readIn === this.evaluation) return read.key();
      read.slot.readIn = this.evaluation;
    }
    const expected = this.#guide?.expected() ?? null;
    if (expected?.asksAs(read) === true) read.share(expected);
    this.parts |= read.part;
    const key = read.ask();
    this.#guide?.follow(key);
    this.#log.push({ read, key });
    return key;
  }

  /** Whether the evaluation has received a record or a list that it may change. */
  get hasLent(): boolean {
    return this.#lent.size > 0;
  }

  /** Whether the last evaluation may have read missing fields, and the report needs them. */
  get isWorthWatching(): boolean {
    return this.missingFields !== null && this.hasLent;
  }

  /** Whether `give` returns the same object in every evaluation. */
  get givesKept(): boolean {
    return this.#given === "kept" && !hasMetBytes();
  }

  /** Whether evaluations receive this very object as a part of states. It is then plain. */
  isGiven(object: object): boolean {
    return this.#canon.has(object);
  }

  /** Whether it is the one that they receive for `value`. */
  isGivenFor(value: unknown, object: unknown): boolean {
    return typeof object === "object" && object !== null && this.isGiven(object) && this.#canon.of(value) === object;
  }

  /** A value of the state for the running function. Each request in an evaluation returns the same object. */
  give<T>(value: T): T {
    if (typeof value !== "object" || value === null) return value;
    const kept: T & object = this.#canon.of(value);
    if (this.#given === "kept") {
      if (hasMetBytes() && holdsBytes(kept)) this.#lend(kept);
      return kept;
    }
    const lent = this.#lent.get(kept);
    if (lent !== undefined) return lent as T;
    // A new copy for each call: a function that caches its results by object would answer the same for a kept one.
    const copy =
      this.#given === "watched"
        ? (this.missingFields?.watched(copyOf(kept, "same"), this.#reader) ?? kept)
        : copyOf(kept, this.#given);
    this.#lent.set(kept, copy);
    return copy;
  }

  /** Byte strings can't be frozen. */
  #lend(kept: object): void {
    if (!this.#unchanged.has(kept)) this.#unchanged.set(kept, copyOf(kept));
    this.#lent.set(this.#unchanged.get(kept) as object, kept);
  }

  /**
   * Runs `call` with `guide`, and returns its result and its reads.
   *
   * @throws Restart if a predicate has side effects
   * @throws ImpureError if the call changed a given value
   */
  record<T>(
    name: string,
    call: () => T,
    guide: Guide | null,
    given: Given,
    places: EqualPlaces["mode"] = "ignored",
  ): { readonly result: T; readonly log: Log } {
    const log: Taken[] = [];
    this.evaluation++;
    this.parts = 0;
    this.#log = log;
    this.#guide = guide;
    this.#given = given;
    this.#reader = name;
    this.#refusal = null;
    this.places.begin(places);
    // Clearing allocates memory even if it is empty, as it nearly always is.
    if (this.#lent.size > 0) this.#lent.clear();
    const changed = given === "kept" ? "it changes a byte string of its input" : "it changes its input in place";
    try {
      const result = call();
      for (const [before, after] of this.#lent) {
        if (!isEqual(before, after)) throw new ImpureError(name, changed, "");
      }
      this.#rejectRefused();
      return { result, log };
    } catch (error) {
      this.#rejectRefused();
      throw error;
    } finally {
      this.end();
    }
  }

  /** Ends an evaluation. Call it if a time limit has stopped one, which skips `finally`. */
  end(): void {
    this.#log = null;
  }

  #rejectRefused(): void {
    if (this.#refusal !== null) throw this.#refusal;
  }

  /**
   * Ends the evaluation since a read has failed. Its function may catch the error, but then its result would depend on a read that is
   * not recorded.
   */
  refuse(error: unknown): never {
    this.#refusal ??= error;
    throw error;
  }

  /** The result of a call that must not read the state. */
  apart<T>(call: () => T): T {
    const log = this.#log;
    this.#log = null;
    try {
      return call();
    } finally {
      this.#log = log;
    }
  }

  /** Which calls of a predicate on the elements of a list are for `watch`; null if none are. */
  sampleOf(list: string, predicate: object): ElementSample | null {
    if (this.missingFields === null || this.#given !== "kept") return null;
    const key = `${this.#reader} ${list} ${Function.prototype.toString.call(predicate)}`;
    const sample = this.#samples.get(key) ?? new ElementSample();
    this.#samples.set(key, sample);
    return sample;
  }

  /** The running function has compared a set variable with a list of its items in another order. */
  onSetOrder(variable: string): void {
    this.missingFields?.onSetOrder(this.#reader, variable);
  }

  /** Notes the missing fields that a predicate reads. Its answers are cached, so a call of the whole function would not show them. */
  watch<T>(predicate: (item: T) => unknown, item: T): void {
    this.apart(() => this.missingFields?.watchNow<[T]>(this.#reader, [item], predicate));
  }

  /**
   * A predicate's result for an item. It must not read the state or throw, since it is also called on items that a loop might
   * not reach.
   */
  ask<T>(predicate: (item: T) => unknown, item: T): boolean {
    try {
      return this.apart(() => Boolean(predicate(item)));
    } catch {
      return this.refuse(new Restart("a predicate does more than answer"));
    }
  }
}
