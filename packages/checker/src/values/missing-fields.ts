/**
 * Fields that a spec's functions look for in records that lack them. Some records may lack a field that others have. But one that no
 * state has is misspelt, or can't occur: it is always undefined, and a property may hold only for that.
 *
 * The report's other warning is kept here too, so that it reaches checkpoints and other threads: see `onSharing`.
 */

import { didYouMean } from "@quorate/core/words";
import { copyOf } from "./copy.ts";

/** Fields that JavaScript and its tools look up on any object. */
export const PROBES: ReadonlySet<string> = new Set(["toJSON", "then", "nodeType", "$$typeof", "asymmetricMatch"]);

/** So many first calls of a function are watched, and later one of so many. That is slow. */
const WATCHED_FIRST = 64;
const WATCHED_EVERY = 256;

/** What a computed index may be, also if the list has no such item. */
const INDEX = /^(?:[-\d].*|NaN|Infinity|null|undefined)$/;

interface Missing {
  readonly reader: string;
  /** Null if the reader lacks no field, but depends on sharing. */
  readonly field: string | null;
  /** The fields of the first record without it; null if that is a list. */
  readonly names: readonly string[] | null;
}

/** The texts in all states so far, as fields or values. Of those that are longer than `lengthMax`, some are left out. */
export interface TextsMet {
  readonly texts: ReadonlySet<string>;
  readonly lengthMax: number;
}

/** What one search knows about fields, in a form that threads can send. */
export interface FieldsSeen {
  readonly missing: readonly (readonly [string, Missing])[];
  readonly met: TextsMet;
}

export class MissingFields {
  /** The function whose call with an object for each place has not returned yet. */
  inExtraCall: string | null = null;
  /** By reader and field. */
  readonly #missing = new Map<string, Missing>();
  readonly #textsMet: () => TextsMet;
  /** By function: how often `watch` was asked. */
  readonly #calls = new Map<string, number>();

  constructor(textsMet: () => TextsMet) {
    this.#textsMet = textsMet;
  }

  /** A view of a plain value that notes which missing fields `reader` reads. */
  watched<T>(value: T, reader: string): T {
    const views = new Map<object, unknown>();
    const view = (part: unknown): unknown => {
      if (typeof part !== "object" || part === null || part instanceof Uint8Array) return part;
      const known =
        views.get(part) ?? new Proxy(part, { get: (record, field) => view(this.#read(record, field, reader)) });
      views.set(part, known);
      return known;
    };
    return view(value) as T;
  }

  /**
   * Now and then calls a function once more, to note the missing fields that it reads in `inputs`.
   *
   * @param part tells the functions of one reader apart
   */
  watch<I extends readonly unknown[]>(reader: string, inputs: I, call: (...inputs: I) => unknown, part = ""): void {
    const calls = this.#calls.get(reader + part) ?? 0;
    this.#calls.set(reader + part, calls + 1);
    if (calls >= WATCHED_FIRST && calls % WATCHED_EVERY !== 0) return;
    try {
      call(...this.watched(copyOf(inputs, "same"), reader));
    } catch {
      // Some functions can't take these views, such as structuredClone. The other calls show the errors that count.
    }
  }

  /** The result of `reader` depends on whether equal records at two places of a state are one object. */
  onSharing(reader: string): void {
    this.#missing.set(reader, { reader, field: null, names: [] });
  }

  dependsOnSharing(reader: string): boolean {
    return this.#missing.has(reader);
  }

  /** A sentence for each field that no state has. */
  sentences(): readonly string[] {
    return sentencesOf([this.seen()]);
  }

  seen(): FieldsSeen {
    return { missing: this.save(), met: this.#textsMet() };
  }

  /** What was noted so far. A search that is continued need not call these functions again. */
  save(): FieldsSeen["missing"] {
    return [...this.#missing];
  }

  load(saved: FieldsSeen["missing"]): void {
    for (const [key, missing] of saved) this.#missing.set(key, missing);
  }

  #read(record: object, field: string | symbol, reader: string): unknown {
    const value: unknown = Reflect.get(record, field);
    if (value !== undefined || typeof field !== "string" || field in record || PROBES.has(field)) return value;
    const isList = Array.isArray(record);
    // A record may be a map with numbers as keys.
    if ((isList ? INDEX : /^\d+$/).test(field)) return value;
    const key = `${reader} ${field}`;
    if (!this.#missing.has(key)) this.#missing.set(key, { reader, field, names: isList ? null : Object.keys(record) });
    return value;
  }
}

/** A sentence for each field that one of these searches has looked for, and that none has met. */
export function sentencesOf(searches: readonly FieldsSeen[]): readonly string[] {
  const mayOccur = (field: string): boolean =>
    searches.some(({ met }) => met.texts.has(field) || field.length > met.lengthMax);
  return [...new Map(searches.flatMap(({ missing }) => missing)).values()].flatMap(({ reader, field, names }) => {
    if (field === null) return [`${reader} ${SHARING}`];
    if (isOfNodeState(names))
      return [`${reader} reads ${field} of a node's state, which has only durable and volatile.`];
    if (mayOccur(field)) return [];
    const hint =
      names === null ? " It reads that of a list, which has only items and a length." : didYouMean(field, names);
    return [`${reader} reads ${field}, which no state has.${hint}`];
  });
}

/** Other fields than these two are one level further down, so it does not matter that they occur. */
function isOfNodeState(names: readonly string[] | null): boolean {
  return names?.length === 2 && names.includes("durable") && names.includes("volatile");
}

const SHARING: string =
  "gives another result if equal records at two places of a state are two objects. Here they are one, so === and includes take them for the same. " +
  "Tell places apart by their keys or indexes, and compare their content with isEqual or a set's has.";
