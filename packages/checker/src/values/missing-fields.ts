/**
 * Fields that a spec's functions look for in records that lack them. Some records may lack a field that others have. But one that no
 * state has is misspelt, or can't occur: it is always undefined, and a property may hold only for that.
 */

import { didYouMean } from "@quorate/core/words";

/** Fields that JavaScript and its tools look up on any object. */
export const PROBES: ReadonlySet<string> = new Set(["toJSON", "then", "nodeType", "$$typeof", "asymmetricMatch"]);

interface Missing {
  readonly reader: string;
  readonly field: string;
  /** The fields of the first record without it. */
  readonly names: readonly string[];
}

export class MissingFields {
  /** By reader and field. */
  readonly #missing = new Map<string, Missing>();
  readonly #occurs: (text: string) => boolean;

  /** @param occurs whether a text occurs in any state, as a field or a value */
  constructor(occurs: (text: string) => boolean) {
    this.#occurs = occurs;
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

  /** A sentence for each field that no state has. */
  sentences(): readonly string[] {
    return [...this.#missing.values()]
      .filter(({ field }) => !this.#occurs(field))
      .map(({ reader, field, names }) => `${reader} reads ${field}, which no state has.${didYouMean(field, names)}`);
  }

  /** What was noted so far. A search that is continued need not call these functions again. */
  save(): readonly (readonly [string, Missing])[] {
    return [...this.#missing];
  }

  load(saved: readonly (readonly [string, Missing])[]): void {
    for (const [key, missing] of saved) this.#missing.set(key, missing);
  }

  #read(record: object, field: string | symbol, reader: string): unknown {
    const value: unknown = Reflect.get(record, field);
    const isMissing = value === undefined && typeof field === "string" && !Array.isArray(record) && !(field in record);
    // A record may be a map with numbers as keys.
    if (!isMissing || PROBES.has(field) || /^\d+$/.test(field)) return value;
    const key = `${reader} ${field}`;
    if (!this.#missing.has(key)) this.#missing.set(key, { reader, field, names: Object.keys(record) });
    return value;
  }
}
