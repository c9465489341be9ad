import type { Plain } from "@quorate/core";
import type { OwnFields } from "../engine/named.ts";
import { isEqual, ON_UNEQUAL } from "../values/equal.ts";
import { insist } from "../values/purity.ts";

const NAMES = ["size", "has", "keys"];

/**
 * The fields that a set variable has besides those of a list.
 *
 * With `size` and `has`, JavaScript takes it for a set, as in `banned.isDisjointFrom(s.admitted)`, and expects the items from `keys`. But
 * the keys of a list are its indexes. The methods of `Set` read `size`, `has` and `keys` in this order, with no call in between. Only
 * then `keys` may give the items, see `keysOrItems`.
 */
export class SetFields implements OwnFields {
  readonly names: readonly string[] = NAMES;
  readonly #items: () => readonly Plain[];
  readonly #has: (item: Plain) => boolean;
  readonly #onOtherOrder: (() => void) | undefined;
  #last: "size" | "size, has" | null = null;

  /** @param onOtherOrder is called if `isEqual` compares the set with a list of its items in another order */
  constructor(items: () => readonly Plain[], contains: (item: Plain) => boolean, onOtherOrder?: () => void) {
    this.#items = items;
    this.#onOtherOrder = onOtherOrder;
    // If it were assigned where it is written, V8 would put it among the old objects.
    const has = (item: Plain): boolean => {
      this.#last = null;
      return contains(item);
    };
    this.#has = has;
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
        return () => (isForSet ? keysOrItems([...this.#items()]) : [...this.#items()].keys());
      }
      case ON_UNEQUAL:
        return (list: readonly unknown[]) => {
          if (hasSameItems(this.#items(), list)) this.#onOtherOrder?.();
        };
      default:
        return undefined;
    }
  }
}

function hasSameItems(set: readonly Plain[], list: readonly unknown[]): boolean {
  return set.length === list.length && set.every((item) => list.some((other) => isEqual(other, item)));
}

/**
 * Other code may read the same fields in that order. But the methods of `Set` call `next` themselves, and get the items. Loops and the
 * methods of iterators get the indexes.
 */
function keysOrItems(items: readonly Plain[]): Iterator<Plain> {
  const [indexes, values] = [items.keys(), items.values()];
  return new Proxy(indexes, {
    get: (_, field) => {
      if (field === "next") refuseRecords(items);
      const source = field === "next" ? values : indexes;
      const found: unknown = Reflect.get(source, field);
      return typeof found === "function" ? (found.bind(source) as unknown) : found;
    },
  });
}

/** A method of `Set` would compare records by content or by identity, depending on which set is larger. */
function refuseRecords(items: readonly Plain[]): void {
  if (items.every((item) => typeof item !== "object" || item === null)) return;
  const advice = "Use the set variable's own has, as in [...banned].every((item) => !s.admitted.has(item))";
  insist(new TypeError(`a method of Set would compare records or lists by identity. ${advice}`));
}
