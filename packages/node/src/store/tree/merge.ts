/** Reads several trees as one. */

import type { Order } from "./node.ts";

/** The entries of all lists, which are in order and have no key in common. Each entry costs O(log k) for k lists. */
export function inOrder<T, K>(order: Order<T, K>, lists: readonly Iterable<T>[]): Iterable<T> {
  if (lists.length <= 1) return lists[0] ?? [];
  const middle = lists.length >> 1;
  return bothInOrder(order, inOrder(order, lists.slice(0, middle)), inOrder(order, lists.slice(middle)));
}

function* bothInOrder<T, K>({ keyOf, compare }: Order<T, K>, one: Iterable<T>, other: Iterable<T>): Generator<T, void> {
  const others = other[Symbol.iterator]();
  let next = others.next();
  for (const entry of one) {
    for (; next.done !== true && compare(keyOf(next.value), keyOf(entry)) < 0; next = others.next()) yield next.value;
    yield entry;
  }
  for (; next.done !== true; next = others.next()) yield next.value;
}
