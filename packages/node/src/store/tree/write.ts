/** Changes a tree. The result is a new tree, which shares all nodes with the old one except for one path. */

import { halvesAfter, withEntry } from "./encoded-runs.ts";
import { CHILDREN_MAX, EMPTY, entriesIn, entryAt, firstKey, innerOf, isSmall, isWithinLimits, itemAt } from "./node.ts";
import { leafAfter, leafOf, merged, pack, packAfter, partsIn, RUN_MAX } from "./node.ts";
import type { Inner, Leaf, Order, Tree } from "./node.ts";
import { partAt, runsOf } from "../../pages/page.ts";
import type { Part } from "../../pages/page.ts";
import { compareAt, partOf, positionOf } from "./read.ts";

/** The tree with `entry`, which replaces the entry with the same key. O(log n). */
export function put<T, K>(order: Order<T, K>, tree: Tree<T, K>, entry: NoInfer<T>): Tree<T, K> {
  const parts = putBelow(order, tree, entry, order.keyOf(entry), true);
  return parts.length === 1 ? rootOf(itemAt(parts, 0)) : innerOf(parts);
}

/** The nodes that replace `node`, usually one. `isLast` says whether it is the last of its level. */
function putBelow<T, K>(
  order: Order<T, K>,
  node: Tree<T, K>,
  entry: T,
  key: K,
  isLast: boolean,
): readonly Tree<T, K>[] {
  if ("runs" in node) return putInLeaf(order, node, entry, key);
  const at = partOf(order, node.firsts, key);
  const before = itemAt(node.children, at);
  const isAtEnd = isLast && at === node.children.length - 1;
  const parts = putBelow(order, before, entry, key, isAtEnd);
  if (parts.length === 1) {
    const child = itemAt(parts, 0);
    const changed = withChild(node, at, child);
    return [child.bytes < before.bytes && isSmall(child) ? mergedAt(order, changed, at) : changed];
  }
  // oxlint-disable-next-line spread/arguments -- one node takes the place of another, or a few do
  const split = innerOf(node.children.toSpliced(at, 1, ...parts));
  // Descending keys behind a full leaf all arrive at its end, and each would keep a leaf of its own.
  const next = node.children[at + 1];
  const after = next !== undefined && isSmall(next) ? mergedBefore(order, split, at + parts.length) : split;
  const { children } = after;
  if (children.length <= CHILDREN_MAX) return [after];
  // A tree that grows at its end should have full nodes.
  const cut = isAtEnd ? node.children.length : children.length >> 1;
  return [innerOf(children.slice(0, cut)), innerOf(children.slice(cut))];
}

/** The same as `innerOf` of the changed children, but without reading the other children. */
function withChild<T, K>(node: Inner<T, K>, at: number, child: Tree<T, K>): Inner<T, K> {
  const before = itemAt(node.children, at);
  const children = node.children.slice();
  children[at] = child;
  return {
    firsts: withFirst(node.firsts, at, itemAt(child.firsts, 0)),
    children,
    count: node.count - before.count + child.count,
    bytes: node.bytes - before.bytes + child.bytes,
  };
}

function withFirst<K>(firsts: readonly K[], at: number, first: K): readonly K[] {
  return firsts[at] === first ? firsts : firsts.with(at, first);
}

function putInLeaf<T, K>(order: Order<T, K>, leaf: Leaf<T, K>, entry: T, key: K): readonly Leaf<T, K>[] {
  const { firsts } = leaf;
  const parts = partsIn(leaf);
  const at = partOf(order, firsts, key);
  const run = partAt(parts, at);
  if (run === undefined) return pack(order, [entry]);
  const position = positionOf(order, run, key);
  const isThere = position < run.length && compareAt(order, run, position, key) === 0;
  const changed = isThere ? run.with(position, entry) : withEntry(order, run, position, entry);
  const { part, more } = partsOf(changed, position);
  const isFirst = position === 0 && !isThere;
  const after = {
    firsts: withPart(isFirst ? firsts.with(at, firstKey(order, part)) : firsts, at, more && firstKey(order, more)),
    parts: withPart(parts.with(at, part), at, more),
    count: isThere ? leaf.count : leaf.count + 1,
    bytes: leaf.bytes + order.bytesOf(entry) - (isThere ? order.bytesOf(entryAt(run, position)) : 0),
  };
  if (isWithinLimits(after)) return [leafAfter(leaf, after)];
  // A tree that grows at its end should have full leaves.
  if (at === parts.length - 1 && position === run.length) return [leaf, ...pack(order, [entry])];
  return halvesAfter(order, leaf, after) ?? packAfter(order, [leaf], entriesIn(runsOf(after.parts)));
}

/** The list with `more` after the place `at`, if it is defined. */
function withPart<P>(parts: readonly P[], at: number, more: P | undefined): readonly P[] {
  return more === undefined ? parts : parts.toSpliced(at + 1, 0, more);
}

/** The run, split into two if the entry at `position` made it too long. A tree that grows at its end should have full runs. */
function partsOf<T>(run: Part<T>, position: number): { readonly part: Part<T>; readonly more: Part<T> | undefined } {
  if (run.length <= RUN_MAX) return { part: run, more: undefined };
  const cut = position === run.length - 1 ? position : run.length >> 1;
  return { part: run.slice(0, cut), more: run.slice(cut) };
}

/** The tree without the entry with this key; the tree itself if there is none. O(log n). */
export function remove<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): Tree<T, K> {
  return rootOf(removeBelow(order, tree, key));
}

/** The rest of `node`, or null if it is empty. */
function removeBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, key: K): Tree<T, K> | null {
  if ("runs" in node) return removeInLeaf(order, node, key);
  const at = partOf(order, node.firsts, key);
  const before = itemAt(node.children, at);
  const child = removeBelow(order, before, key);
  if (child === before) return node;
  if (child === null)
    return node.children.length === 1 ? null : mergedBefore(order, innerOf(node.children.toSpliced(at, 1)), at);
  return isSmall(child) ? mergedAt(order, withChild(node, at, child), at) : withChild(node, at, child);
}

function removeInLeaf<T, K>(order: Order<T, K>, leaf: Leaf<T, K>, key: K): Leaf<T, K> | null {
  const { firsts } = leaf;
  const parts = partsIn(leaf);
  const at = partOf(order, firsts, key);
  const run = partAt(parts, at);
  if (run === undefined) return leaf;
  const position = positionOf(order, run, key);
  const entry = run.at(position);
  if (entry === undefined || order.compare(order.keyOf(entry), key) !== 0) return leaf;
  if (leaf.count === 1) return null;
  const [count, bytes] = [leaf.count - 1, leaf.bytes - order.bytesOf(entry)];
  if (run.length === 1)
    return leafAfter(leaf, { firsts: firsts.toSpliced(at, 1), parts: parts.toSpliced(at, 1), count, bytes });
  const changed = run.toSpliced(position, 1);
  const after = position === 0 ? firsts.with(at, firstKey(order, changed)) : firsts;
  return leafAfter(leaf, { firsts: after, parts: parts.with(at, changed), count, bytes });
}

/** The node with its small child `at` merged with its neighbours, as far as they have room. */
function mergedAt<T, K>(order: Order<T, K>, node: Inner<T, K>, at: number): Inner<T, K> {
  return mergedBefore(order, mergedBefore(order, node, at + 1), at);
}

/** The node with its child `at` and the one before as one, if either is small and there is room. */
function mergedBefore<T, K>(order: Order<T, K>, node: Inner<T, K>, at: number): Inner<T, K> {
  const [left, right] = [node.children[at - 1], node.children[at]];
  if (left === undefined || right === undefined) return node;
  const both = isSmall(left) || isSmall(right) ? merged(order, left, right) : null;
  return both === null ? node : innerOf(node.children.toSpliced(at - 1, 2, both));
}

/** The tree without the entries before `key`; the tree itself if there are none. O(log n). */
export function dropBefore<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): Tree<T, K> {
  return rootOf(dropBelow(order, tree, key));
}

function dropBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, key: K): Tree<T, K> | null {
  const at = partOf(order, node.firsts, key);
  if ("runs" in node) {
    const { runs } = node;
    const run = runs[at];
    const position = run === undefined ? 0 : positionOf(order, run, key);
    if (run === undefined || (at === 0 && position === 0)) return node;
    const rest = run.slice(position);
    const left = [...(rest.length === 0 ? [] : [rest]), ...runs.slice(at + 1)];
    return left.length === 0 ? null : leafAfter(node, leafOf(order, left));
  }
  const before = itemAt(node.children, at);
  const child = dropBelow(order, before, key);
  if (at === 0 && child === before) return node;
  const children = [...(child === null ? [] : [child]), ...node.children.slice(at + 1)];
  return children.length === 0 ? null : innerOf(children);
}

/** Removes roots that have only one child. */
export function rootOf<T, K>(left: Tree<T, K> | null): Tree<T, K> {
  let root = left ?? EMPTY;
  while ("children" in root && root.children.length === 1) root = itemAt(root.children, 0);
  return root;
}
