import type { Plain } from "@quorate/core";

/**
 * The fields that a set variable has besides those of a list.
 *
 * With `size` and `has`, JavaScript takes it for a set, as in `banned.isDisjointFrom(s.admitted)`, and expects the items from `keys`. But
 * the keys of a list are its indexes. The methods of `Set` read `size`, `has` and `keys` in this order, with no call in between, and only
 * then `keys` gives the items.
 */
export function setFields(items: () => readonly Plain[], contains: (item: Plain) => boolean): object {
  let last: "size" | "size, has" | null = null;
  const has = (item: Plain): boolean => {
    last = null;
    return contains(item);
  };
  return {
    get size() {
      last = "size";
      return items().length;
    },
    get has() {
      last = last === "size" ? "size, has" : null;
      return has;
    },
    get keys() {
      const isForSet = last === "size, has";
      last = null;
      return () => (isForSet ? items().values() : Array.from(items()).keys());
    },
  };
}
