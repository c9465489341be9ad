import { isEqual } from "../values/equal.ts";

type Search = "includes" | "indexOf" | "lastIndexOf";

export function isSearch(field: string | symbol): field is Search {
  return field === "includes" || field === "indexOf" || field === "lastIndexOf";
}

/** A list's method that looks for an item. An array's own would miss a record that is equal to an item, but another object. */
export function searchByContent(
  items: readonly unknown[],
  method: Search,
): (sought: unknown, ...from: [index?: number]) => boolean | number {
  // oxlint-disable spread/arguments -- lastIndexOf tells a missing index from undefined
  return (sought, ...from) => {
    if (typeof sought !== "object" || sought === null) return items[method](sought, ...from);
    return items.map((item) => isEqual(sought, item))[method](true, ...from);
  };
}
