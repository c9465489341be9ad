import type { Plain } from "@quorate/core";
import type { OwnFields } from "../engine/named.ts";

const NAMES = ["size", "has", "keys"];

/**
 * The fields that a set variable has besides those of a list.
 *
 * With `size` and `has`, JavaScript takes it for a set, as in `banned.isDisjointFrom(s.admitted)`, and expects the items from `keys`. But
 * the keys of a list are its indexes. The methods of `Set` read `size`, `has` and `keys` in this order, with no call in between, and only
 * then `keys` gives the items.
 */
export class SetFields implements OwnFields {
  readonly names: readonly string[] = NAMES;
  readonly #items: () => readonly Plain[];
  readonly #has: (item: Plain) => boolean;
  #last: "size" | "size, has" | null = null;

  constructor(items: () => readonly Plain[], contains: (item: Plain) => boolean) {
    this.#items = items;
    this.#has = (item) => {
      this.#last = null;
      return contains(item);
    };
  }

  get(field: string | symbol): unknown {
    switch (field) {
      case "size":
        this.#last = "size";
        return this.#items().length;
      case "has":
        this.#last = this.#last === "size" ? "size, has" : null;
        return this.#has;
      case "keys": {
        const isForSet = this.#last === "size, has";
        this.#last = null;
        return () => (isForSet ? this.#items().values() : Array.from(this.#items()).keys());
      }
      default:
        return undefined;
    }
  }
}
