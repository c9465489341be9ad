import type { Hasher } from "../values/hash.ts";
import { Table } from "./table.ts";

/**
 * Represents equal values by one object, down to the smallest record in them. Otherwise the object in a state would depend on
 * what was found first, and so would a property that compares with `===` or `includes`.
 */
export class Canon {
  readonly #table: Table<unknown>;
  readonly #known = new WeakMap<object, unknown>();

  constructor(hasher: Hasher) {
    this.#table = new Table("a part of a state", hasher);
  }

  /** The one frozen object for all values that are equal to this one, which has to be deeply frozen. */
  of<T>(value: T): T {
    if (typeof value !== "object" || value === null) return value;
    return (this.#known.get(value) ?? this.#find(value)) as T;
  }

  /** Whether `of` returns this object for all equal values. */
  has(value: object): boolean {
    return this.#known.get(value) === value;
  }

  #find(value: object): unknown {
    const table = this.#table;
    const id =
      value instanceof Uint8Array ? table.intern(value) : table.internOfFrozen(this.#withCanonicalParts(value));
    const found = table.value(id);
    // A `Buffer` has methods that other byte strings lack.
    const canonical = (Object.getPrototypeOf(found) === Object.getPrototypeOf(value) ? found : value) as object;
    this.#known.set(value, canonical);
    if (canonical !== value) this.#known.set(canonical, canonical);
    return canonical;
  }

  #withCanonicalParts(value: object): object {
    if (Array.isArray(value)) {
      const items = value.map((item) => this.of<unknown>(item));
      return items.every((item, index) => item === value[index]) ? value : items;
    }
    const fields = Object.entries(value);
    const parts = fields.map(([field, part]) => [field, this.of<unknown>(part)] as const);
    return parts.every(([, part], index) => part === fields[index]?.[1]) ? value : Object.fromEntries(parts);
  }
}
