/** Puts many entries into a tree at once. Each node on the paths is copied once, not once for each entry. */

import { CHILDREN_MAX, innerOf, itemAt, packAfter } from "./node.ts";
import type { Leaf, Order, Tree } from "./node.ts";
import { endBefore } from "./read.ts";
import { joined, partsOf } from "./shape.ts";
import { put } from "./write.ts";

/** So many entries go into a leaf one by one if its tree keeps entries encoded. For more, all of the leaf is decoded. */
const FEW = 8;

/**
 * The tree with these entries, which replace those with the same keys. They have to be sorted, with distinct keys. With k
 * entries and n in the tree this costs at most O(k log n), and at most O(n + k).
 */
export function putAll<T, K>(order: Order<T, K>, tree: Tree<T, K>, entries: readonly NoInfer<T>[]): Tree<T, K> {
  if (entries.length === 0) return tree;
  let level = putAllBelow(order, tree, entries);
  while (level.length > 1) level = grouped(level);
  return itemAt(level, 0);
}

/** The nodes that replace `node`, in order. */
function putAllBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, entries: readonly T[]): readonly Tree<T, K>[] {
  if ("runs" in node) return putAllInLeaf(order, node, entries);
  const children: Tree<T, K>[] = [];
  let from = 0;
  for (const [at, child] of node.children.entries()) {
    const isLast = at === node.children.length - 1;
    // Entries before all others go to the first child.
    const end = isLast ? entries.length : endBefore(order, entries, from, itemAt(node.firsts, at + 1), order.keyOf);
    if (end === from) children.push(child);
    else for (const part of putAllBelow(order, child, entries.slice(from, end))) children.push(part);
    from = end;
  }
  return children.length <= CHILDREN_MAX ? [innerOf(children)] : grouped(children);
}

/** The next level, in nodes of about the same length. */
function grouped<T, K>(level: readonly Tree<T, K>[]): readonly Tree<T, K>[] {
  const count = Math.ceil(level.length / CHILDREN_MAX);
  const startOf = (at: number): number => Math.floor((at * level.length) / count);
  return Array.from({ length: count }, (_, at) => innerOf(level.slice(startOf(at), startOf(at + 1))));
}

function putAllInLeaf<T, K>(order: Order<T, K>, leaf: Leaf<T, K>, entries: readonly T[]): readonly Leaf<T, K>[] {
  if (order.form !== undefined && entries.length <= FEW) {
    const changed = entries.reduce<Tree<T, K>>((tree, entry) => put(order, tree, entry), leaf);
    return joined(partsOf(changed).leaves);
  }
  const merged: T[] = [];
  let next = 0;
  for (const run of leaf.runs) {
    for (const entry of run) {
      let difference = 1;
      for (; next < entries.length; next++) {
        difference = order.compare(order.keyOf(itemAt(entries, next)), order.keyOf(entry));
        if (difference >= 0) break;
        merged.push(itemAt(entries, next));
      }
      // The new entry replaces the old one; the next iteration adds it.
      if (next === entries.length || difference !== 0) merged.push(entry);
    }
  }
  for (; next < entries.length; next++) merged.push(itemAt(entries, next));
  return packAfter(order, [leaf], merged);
}
