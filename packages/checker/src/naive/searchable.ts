import { searchByContent } from "../engine/search-by-content.ts";

/** A copy of a list in a state, whose methods find equal records too. */
export function searchable<T>(items: readonly T[]): T[] {
  const list = [...items];
  for (const method of ["includes", "indexOf", "lastIndexOf"] as const) {
    Object.defineProperty(list, method, { value: searchByContent(items, method) });
  }
  return list;
}
