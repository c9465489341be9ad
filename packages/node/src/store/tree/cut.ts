/** Takes a range of a tree out of it. Only the nodes at the range's two ends are copied, however many entries are between. */

import { innerOf, leafAfter, leafOf } from "./node.ts";
import type { Inner, Leaf, Order, Tree } from "./node.ts";
import { partOf } from "./read.ts";
import { innerAfter } from "./remove-all.ts";
import { rootOf } from "./write.ts";

/** The keys from `from` up to, but not including, `before`. Null stands for no bound. */
export type Bounds<K> = { readonly from: K | null; readonly before: K | null };

/** The tree of the entries within the bounds. O(log n). */
export function within<T, K>(order: Order<T, K>, tree: Tree<T, K>, bounds: Bounds<K>): Tree<T, K> {
  return rootOf(withinBelow(order, tree, bounds));
}

/** The tree without these entries; the tree itself if it has none of them. O(log n). */
export function without<T, K>(order: Order<T, K>, tree: Tree<T, K>, bounds: Bounds<K>): Tree<T, K> {
  return rootOf(withoutBelow(order, tree, bounds));
}

function withinBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, bounds: Bounds<K>): Tree<T, K> | null {
  if (isUnbounded(bounds)) return node;
  if ("runs" in node) return leafWith(order, node, (entry) => isWithin(order, entry, bounds));
  const [first, last] = endsOf(order, node, bounds);
  const children = node.children
    .slice(first, last + 1)
    .map((child, at) => withinBelow(order, child, boundsOf(bounds, at === 0, first + at === last)))
    .filter((child) => child !== null);
  return children.length === 0 ? null : innerOf(children);
}

function withoutBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, bounds: Bounds<K>): Tree<T, K> | null {
  if (isUnbounded(bounds)) return null;
  if ("runs" in node) {
    const left = leafWith(order, node, (entry) => !isWithin(order, entry, bounds));
    if (left === null || left === node) return left;
    const { firsts, runs, count, bytes } = left;
    return leafAfter(node, { firsts, parts: runs, count, bytes });
  }
  const [first, last] = endsOf(order, node, bounds);
  const children = node.children.map((child, at) => {
    const isOutside = at < first || at > last;
    return isOutside ? child : withoutBelow(order, child, boundsOf(bounds, at === first, at === last));
  });
  return innerAfter(order, node, children);
}

function isUnbounded<K>({ from, before }: Bounds<K>): boolean {
  return from === null && before === null;
}

/** The first and the last child that may have entries within the bounds. */
function endsOf<T, K>(order: Order<T, K>, { firsts }: Inner<T, K>, { from, before }: Bounds<K>): [number, number] {
  return [
    from === null ? 0 : partOf(order, firsts, from),
    before === null ? firsts.length - 1 : partOf(order, firsts, before),
  ];
}

/** The bounds that count for a child: between the first and the last one, all entries are within them. */
function boundsOf<K>({ from, before }: Bounds<K>, isFirst: boolean, isLast: boolean): Bounds<K> {
  return { from: isFirst ? from : null, before: isLast ? before : null };
}

function isWithin<T, K>({ compare, keyOf }: Order<T, K>, entry: T, { from, before }: Bounds<K>): boolean {
  const key = keyOf(entry);
  return (from === null || compare(key, from) >= 0) && (before === null || compare(key, before) < 0);
}

/** The leaf with some of its entries; the leaf itself if these are all, null if there are none. */
function leafWith<T, K>(order: Order<T, K>, leaf: Leaf<T, K>, isKept: (entry: T) => boolean): Leaf<T, K> | null {
  const left = leafOf(
    order,
    leaf.runs.map((run) => run.filter(isKept)).filter((run) => run.length > 0),
  );
  if (left.count === leaf.count) return leaf;
  return left.count === 0 ? null : left;
}
