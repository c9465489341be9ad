import { copyOf } from "../values/copy.ts";
import { isEqual } from "../values/equal.ts";

/** The items, each as it was when it was yielded. A generator may change one object again and again, as for permutations. */
export function asYielded<T>(items: Iterable<T>): readonly T[] {
  if (Array.isArray(items)) return [...(items as readonly T[])];
  const pairs: (readonly [item: T, copy: T])[] = [];
  for (const item of items) pairs.push([item, copyIfFinite(item)]);
  // A copy could hide that an item is not plain.
  return pairs.map(([item, copy]) => (isEqual(item, copy) ? item : copy));
}

/** A cycle overflows the stack. It is left for the encoding, whose error names its place. */
function copyIfFinite<T>(item: T): T {
  try {
    return copyOf(item, "same");
  } catch (error) {
    if (error instanceof RangeError) return item;
    throw error;
  }
}
