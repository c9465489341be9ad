/** Removes many entries of a tree at once. Each node on the paths is copied once, not once for each entry. */

import { isDecoded } from "../../codec.ts";
import type { Part } from "../../pages/page.ts";
import { firstKey, innerOf, isSmall, itemAt, leafAfter, merged, onlyKeyOf, partsIn } from "./node.ts";
import type { Inner, Leaf, Order, Tree } from "./node.ts";
import { endBefore, positionOf } from "./read.ts";
import { rootOf } from "./write.ts";

const itself = <K>(key: K): K => key;

/**
 * The tree without the entries with these keys; the tree itself if it has none of them. The keys have to be sorted and
 * distinct. With k keys and n entries this costs at most O(k log n), and at most O(n).
 */
export function removeAll<T, K>(order: Order<T, K>, tree: Tree<T, K>, keys: readonly K[]): Tree<T, K> {
  return rootOf(removeAllBelow(order, tree, keys));
}

function removeAllBelow<T, K>(order: Order<T, K>, node: Tree<T, K>, keys: readonly K[]): Tree<T, K> | null {
  if (keys.length === 0) return node;
  return "runs" in node ? removeAllInLeaf(order, node, keys) : removeAllInInner(order, node, keys);
}

function removeAllInInner<T, K>(order: Order<T, K>, node: Inner<T, K>, keys: readonly K[]): Inner<T, K> | null {
  const keysOfChildren = divided(order, node.firsts, keys);
  const children = node.children.map((child, at) => removeAllBelow(order, child, itemAt(keysOfChildren, at)));
  return innerAfter(order, node, children);
}

/**
 * The node with what is left of each child, where small neighbours are merged. The node itself if nothing has changed, null if nothing
 * is left.
 */
export function innerAfter<T, K>(
  order: Order<T, K>,
  node: Inner<T, K>,
  left: readonly (Tree<T, K> | null)[],
): Inner<T, K> | null {
  if (left.every((child, at) => child === node.children[at])) return node;
  const children: Tree<T, K>[] = [];
  for (const child of left) if (child !== null) pushMerged(order, children, child);
  return children.length === 0 ? null : innerOf(children);
}

/** Appends a node, or merges it into the last one if either is small and there is room. */
function pushMerged<T, K>(order: Order<T, K>, nodes: Tree<T, K>[], node: Tree<T, K>): void {
  const last = nodes.at(-1);
  const both = last !== undefined && (isSmall(last) || isSmall(node)) ? merged(order, last, node) : null;
  if (both === null) nodes.push(node);
  else nodes[nodes.length - 1] = both;
}

function removeAllInLeaf<T, K>(order: Order<T, K>, leaf: Leaf<T, K>, keys: readonly K[]): Leaf<T, K> | null {
  const only = onlyKeyOf(leaf);
  if (only !== null) return keys.some((key) => order.compare(only, key) === 0) ? null : leaf;
  const left = { firsts: [] as K[], parts: [] as Part<T>[], count: 0, bytes: leaf.bytes };
  const onRemoved = (entry: T): void => {
    left.bytes -= order.bytesOf(entry);
  };
  const keysOfParts = divided(order, leaf.firsts, keys);
  for (const [at, before] of partsIn(leaf).entries()) {
    const run = runWithout(order, before, itemAt(keysOfParts, at), onRemoved);
    if (run.length === 0) continue;
    left.firsts.push(run === before ? itemAt(leaf.firsts, at) : firstKey(order, run));
    left.parts.push(run);
    left.count += run.length;
  }
  if (left.count === leaf.count) return leaf;
  return left.count === 0 ? null : leafAfter(leaf, left);
}

/** Up to this number of keys, searching for each costs less than decoding the whole run. */
const FEW_KEYS = 4;

function runWithout<T, K>(
  order: Order<T, K>,
  before: Part<T>,
  keys: readonly K[],
  onRemoved: (entry: T) => void,
): Part<T> {
  let run = keys.length > FEW_KEYS && !isDecoded(before) ? before.decoded() : before;
  for (const key of keys) {
    const position = positionOf(order, run, key);
    const entry = run.at(position);
    if (entry === undefined || order.compare(order.keyOf(entry), key) !== 0) continue;
    onRemoved(entry);
    run = run.toSpliced(position, 1);
  }
  return run;
}

/** The keys for each part of a node. */
function divided<T, K>(order: Order<T, K>, firsts: readonly K[], keys: readonly K[]): readonly (readonly K[])[] {
  let end = 0;
  return firsts.map((_, at) => {
    const from = end;
    end = at === firsts.length - 1 ? keys.length : endBefore(order, keys, from, itemAt(firsts, at + 1), itself);
    return keys.slice(from, end);
  });
}
