/** Reads a tree. With n entries each call costs O(log n), plus O(1) for each returned entry. */

import { isDecoded } from "../../codec.ts";
import { Page, partAt, runAt } from "../../pages/page.ts";
import type { Part, Runs } from "../../pages/page.ts";
import { entryAt, itemAt, onlyKeyOf, partsIn } from "./node.ts";
import type { Leaf, Order, Tree } from "./node.ts";

/**
 * A reader adds at most so many bytes of entries to those in memory. More would take the place of others, and the garbage collector
 * would have to copy and mark each of them. A range that is read often gets there part by part.
 */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

/** The entry with this key, or null. */
export function find<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): T | null {
  const leaf = leafFor(order, tree, key);
  const only = onlyKeyOf(leaf);
  if (only !== null && order.compare(only, key) !== 0) return null;
  const entry = floor(order, leaf, key);
  return entry !== null && order.compare(order.keyOf(entry), key) === 0 ? entry : null;
}

/** The size of the entry with this key, or null if there is none. A large entry is not read for that. */
export function bytesAt<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): number | null {
  const leaf = leafFor(order, tree, key);
  const only = onlyKeyOf(leaf);
  if (only !== null) return order.compare(only, key) === 0 ? leaf.bytes : null;
  const entry = find(order, leaf, key);
  return entry === null ? null : order.bytesOf(entry);
}

/** The last entry that is not after `key`, or null. */
export function floor<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): T | null {
  let node = tree;
  while ("children" in node) node = itemAt(node.children, partOf(order, node.firsts, key));
  const run = partAt(partsIn(node), partOf(order, node.firsts, key));
  if (run === undefined) return null;
  const position = positionOf(order, run, key);
  if (position < run.length && compareAt(order, run, position, key) === 0) return entryAt(run, position);
  return position === 0 ? null : entryAt(run, position - 1);
}

/** The number of entries before `key`. A large entry is not read for that. */
export function rank<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): number {
  let [node, before] = [tree, 0];
  while ("children" in node) {
    const at = partOf(order, node.firsts, key);
    for (let left = 0; left < at; left++) before += itemAt(node.children, left).count;
    node = itemAt(node.children, at);
  }
  const only = onlyKeyOf(node);
  if (only !== null) return order.compare(only, key) < 0 ? before + 1 : before;
  const parts = partsIn(node);
  const at = partOf(order, node.firsts, key);
  for (let left = 0; left < at; left++) before += itemAt(parts, left).length;
  const run = partAt(parts, at);
  return run === undefined ? before : before + positionOf(order, run, key);
}

/** The size of the entries before `key`, except for those in its own leaf. */
export function bytesBefore<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): number {
  let [node, before] = [tree, 0];
  while ("children" in node) {
    const at = partOf(order, node.firsts, key);
    for (let left = 0; left < at; left++) before += itemAt(node.children, left).bytes;
    node = itemAt(node.children, at);
  }
  return before;
}

/** The size of the leaf that has this key, or would have it. It is not read. */
export function bytesOfLeaf<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): number {
  return leafFor(order, tree, key).bytes;
}

/** The same for several keys. Each leaf counts once. */
export function bytesOfLeaves<T, K>(order: Order<T, K>, tree: Tree<T, K>, keys: readonly K[]): number {
  const leaves = new Set(keys.map((key) => leafFor(order, tree, key)));
  return [...leaves].reduce((sum, { bytes }) => sum + bytes, 0);
}

/** The leaf that has this key, or would have it. It is not read. */
export function leafFor<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): Leaf<T, K> {
  let node = tree;
  while ("children" in node) node = itemAt(node.children, partOf(order, node.firsts, key));
  return node;
}

/** The size of the leaves that have `count` entries from the one with this rank on. They are not read. */
export function bytesAround<T, K>(tree: Tree<T, K>, first: number, count: number): number {
  if (first >= tree.count || first + count <= 0) return 0;
  if (!("children" in tree) || (first <= 0 && first + count >= tree.count)) return tree.bytes;
  let [before, bytes] = [0, 0];
  for (const child of tree.children) {
    bytes += bytesAround(child, first - before, count);
    before += child.count;
  }
  return bytes;
}

/** The size of the first `count` entries, and of others in the same leaf. */
export function bytesOfFirst<T, K>(tree: Tree<T, K>, count: number): number {
  let [node, left, bytes] = [tree, count, 0];
  while ("children" in node) {
    let at = 0;
    for (; at < node.children.length - 1 && left > itemAt(node.children, at).count; at++) {
      left -= itemAt(node.children, at).count;
      bytes += itemAt(node.children, at).bytes;
    }
    node = itemAt(node.children, at);
  }
  return bytes + node.bytes;
}

/** The entries from `key` on, in order. */
export function* entriesFrom<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K): Generator<T, void> {
  /** The nodes that are still to be visited, the next one last. */
  const waiting: Tree<T, K>[] = [];
  let node = tree;
  while ("children" in node) {
    const at = partOf(order, node.firsts, key);
    pushReversed(waiting, node.children, at + 1);
    node = itemAt(node.children, at);
  }
  const parts = partsIn(node);
  const at = partOf(order, node.firsts, key);
  const run = runAt(parts, at);
  if (run === undefined) return;
  for (let position = positionOf(order, run, key); position < run.length; position++) yield itemAt(run, position);
  for (let next = at + 1; next < parts.length; next++) yield* runAt(parts, next) ?? [];
  const runsOf = leafReader<T, K>();
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if ("children" in next) pushReversed(waiting, next.children, 0);
    else for (const entries of runsOf(next)) yield* entries;
  }
}

/** All entries, in order. Afterwards no more of them are in memory than before. */
export function* entriesInPassing<T, K>(tree: Tree<T, K>): Generator<T, void> {
  const waiting = [tree];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if ("children" in next) pushReversed(waiting, next.children, 0);
    else for (const run of next instanceof Page ? (next as Page<T, K>).runsInPassing() : next.runs) yield* run;
  }
}

/** The entries before `key`, or all if it is null, in reverse order. */
export function* entriesBefore<T, K>(order: Order<T, K>, tree: Tree<T, K>, key: K | null): Generator<T, void> {
  /** The nodes that are still to be visited, the next one last. */
  const waiting: Tree<T, K>[] = [];
  let node = tree;
  while ("children" in node) {
    const at = key === null ? node.children.length - 1 : partOf(order, node.firsts, key);
    for (let before = 0; before < at; before++) waiting.push(itemAt(node.children, before));
    node = itemAt(node.children, at);
  }
  const { firsts, runs } = node;
  const at = key === null ? runs.length : partOf(order, firsts, key);
  const run = runs[at];
  if (run !== undefined && key !== null) yield* reversed(run, positionOf(order, run, key));
  for (let before = at - 1; before >= 0; before--) yield* reversed(itemAt(runs, before));
  const runsOf = leafReader<T, K>();
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if ("children" in next) for (const child of next.children) waiting.push(child);
    else for (const entries of reversed(runsOf(next))) yield* reversed(entries);
  }
}

/** Gives the runs of one leaf after the other, see `KEPT_BYTES_MAX`. */
function leafReader<T, K>(): (leaf: Leaf<T, K>) => Runs<T> {
  let bytes = 0;
  return (leaf) => {
    if (!(leaf instanceof Page) || leaf.isDecoded) return leaf.runs;
    bytes += leaf.bytes;
    return bytes > KEPT_BYTES_MAX ? (leaf as Page<T, K>).runsInPassing() : leaf.runs;
  };
}

function* reversed<T>(items: readonly T[], end: number = items.length): Generator<T, void> {
  for (let at = end - 1; at >= 0; at--) yield itemAt(items, at);
}

function pushReversed<T>(waiting: T[], items: readonly T[], from: number): void {
  for (let at = items.length - 1; at >= from; at--) waiting.push(itemAt(items, at));
}

/** The part of a node that contains `key`, or would contain it. */
export function partOf<T, K>(order: Order<T, K>, firsts: readonly K[], key: K): number {
  const last = firsts.length - 1;
  if (last <= 0) return 0;
  // Each change is added at the end of its tree, and so are keys that contain a counter or a time.
  if (order.compare(itemAt(firsts, last), key) <= 0) return last;
  let low = 0;
  let high = last - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (order.compare(itemAt(firsts, middle), key) <= 0) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The position of the first entry that is not before `key`. */
export function positionOf<T, K>(order: Order<T, K>, run: Part<T>, key: K): number {
  let low = 0;
  let high = run.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareAt(order, run, middle, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Compares the key of the entry at a position with `key`. */
export function compareAt<T, K>(order: Order<T, K>, run: Part<T>, position: number, key: K): number {
  if (order.compareEncoded !== undefined && !isDecoded(run)) {
    const fields = run.fieldsAt(position);
    const difference = fields === null ? NaN : order.compareEncoded(fields, key);
    if (!Number.isNaN(difference)) return difference;
  }
  return order.compare(order.keyOf(entryAt(run, position)), key);
}

/** The position of the first item, from `from` on, whose key is not before `bound`. The items are ordered by key. */
export function endBefore<T, K, I>(
  { compare }: Order<T, K>,
  items: readonly I[],
  from: number,
  bound: K,
  keyOf: (item: I) => K,
): number {
  let [low, high] = [from, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compare(keyOf(itemAt(items, middle)), bound) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
