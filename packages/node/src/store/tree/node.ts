/**
 * The nodes of a persistent B+tree: a set of entries ordered by key. A change creates a new version, which shares all unchanged
 * nodes with the old one.
 *
 * A leaf keeps its entries in _runs_, so that a change copies one run and the list of runs, instead of hundreds of entries. It
 * is a page: its entries may be only on the disk until they are needed.
 *
 * A node keeps the first keys of its parts in a separate list, since a search that had to read each part would mostly wait for
 * memory. Versions share this list until a first key changes.
 */

import { InvariantViolation } from "@quorate/core";
import { isDecoded } from "../../codec.ts";
import type { Fields, Form } from "../../codec.ts";
import { Page } from "../../pages/page.ts";
import type { Part, Parts, Runs } from "../../pages/page.ts";

/** The order of entries of type T by keys of type K, and their size. */
export type Order<T, K> = {
  keyOf(this: void, entry: T): K;
  /** Negative if `a` comes before `b`, positive if it comes after it, zero if they are equal. */
  compare(this: void, a: K, b: K): number;
  /** The same for the key of an entry that is still encoded, and `key`. NaN if the entry has to be decoded for that. */
  compareEncoded?(this: void, entry: Fields, key: K): number;
  /** A copy of the key without references to its entry, which inner nodes must not keep in memory. */
  boundOf(this: void, key: K): K;
  /** The approximate size of the entry on a disk. */
  bytesOf(this: void, entry: T): number;
  /** Whether entries are hardly read after they were written, so that their pages should not stay in memory. */
  readonly isSeldomRead?: boolean;
  /** With it, entries are encoded when they are added, and not only when their page is written: see `encoded-runs.ts`. */
  readonly form?: Form<T>;
};

/** `firsts` contains the first keys of the node's parts; `count` and `bytes` cover all entries below. */
type Common<K> = { readonly firsts: readonly K[]; readonly count: number; readonly bytes: number };

/** A `Page`. Runs are not empty. Only an empty tree has a leaf without runs. */
export type Leaf<T, K> = Common<K> & { readonly runs: Runs<T> };

/** What a leaf is made of. Its runs may be encoded. */
export type Content<T, K> = Common<K> & { readonly parts: Parts<T> };

/** All leaves have the same number of inner nodes above them. */
export type Inner<T, K> = Common<K> & { readonly children: readonly Tree<T, K>[] };

export type Tree<T, K> = Leaf<T, K> | Inner<T, K>;

export const RUN_MAX: number = 32;
export const RUNS_MAX: number = 32;
export const CHILDREN_MAX: number = 32;
/**
 * A leaf with more bytes is split, unless it has only one entry. All of it is read and written when one entry changes, but each leaf
 * also costs a little by itself: when all are read, or sent to another member.
 */
export const LEAF_BYTES_MAX: number = 31 * 1024;

/** With entries larger than this on average, a leaf is split at half that size: otherwise a change would write many times its own data. */
const LARGE_ENTRY_BYTES = 256;

const LEAF_COUNT_MAX = RUN_MAX * RUNS_MAX;

export const EMPTY: Leaf<never, never> = Page.of([], [], 0, 0);

export function itemAt<T>(items: readonly T[], at: number): T {
  const item = items[at];
  if (item === undefined) throw new InvariantViolation(`a node has ${items.length} items, none of them at ${at}`);
  return item;
}

/** The key of a leaf with one entry, and otherwise null. Each large entry has such a leaf, which need not be read for its key. */
export function onlyKeyOf<T, K>({ count, firsts }: Leaf<T, K>): K | null {
  return count === 1 ? itemAt(firsts, 0) : null;
}

/** The same as `runs.flat`, which takes twenty times as long. */
export function entriesIn<T>(runs: Runs<T>): readonly T[] {
  const entries: T[] = [];
  for (const run of runs) for (const entry of run) entries.push(entry);
  return entries;
}

/** The runs of a leaf without decoding any. */
export function partsIn<T, K>(leaf: Leaf<T, K>): Parts<T> {
  return leaf instanceof Page ? (leaf as Page<T, K>).parts : leaf.runs;
}

export function entryAt<T>(run: Part<T>, position: number): T {
  const entry = isDecoded(run) ? run[position] : run.at(position);
  if (entry === undefined) throw new InvariantViolation(`a run has ${run.length} entries, none of them at ${position}`);
  return entry;
}

/** A leaf with these runs, which have to be valid. */
export function leafOf<T, K>(order: Order<T, K>, runs: Runs<T>): Page<T, K> {
  let [count, bytes] = [0, 0];
  for (const run of runs) {
    count += run.length;
    bytes += bytesOf(order, run);
  }
  return Page.of(
    runs.map((run) => firstKey(order, run)),
    runs,
    count,
    bytes,
    order.isSeldomRead,
  );
}

/** The leaf that replaces `before`. */
export function leafAfter<T, K>(before: Leaf<T, K>, { firsts, parts, count, bytes }: Content<T, K>): Leaf<T, K> {
  if (!(before instanceof Page)) return Page.of(firsts, parts, count, bytes);
  before.onReplaced();
  return Page.of(firsts, parts, count, bytes, before.isSeldomRead);
}

export function innerOf<T, K>(children: readonly Tree<T, K>[]): Inner<T, K> {
  let [count, bytes] = [0, 0];
  for (const child of children) {
    count += child.count;
    bytes += child.bytes;
  }
  return { firsts: children.map(({ firsts }) => itemAt(firsts, 0)), children, count, bytes };
}

export function firstKey<T, K>(order: Order<T, K>, run: Part<T>): K {
  return order.boundOf(order.keyOf(entryAt(run, 0)));
}

export function bytesOf<T, K>(order: Order<T, K>, entries: readonly T[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += order.bytesOf(entry);
  return bytes;
}

/**
 * Leaves with these entries in full runs, at least one leaf. Leaves are at most three quarters full, so that the next change
 * does not split them again.
 */
export function pack<T, K>(order: Order<T, K>, entries: readonly T[]): readonly Leaf<T, K>[] {
  if (entries.length > 1 && !hasRoom(entries.length, bytesOf(order, entries))) {
    const middle = entries.length >> 1;
    return [...pack(order, entries.slice(0, middle)), ...pack(order, entries.slice(middle))];
  }
  const runs: (readonly T[])[] = [];
  for (let at = 0; at < entries.length; at += RUN_MAX) runs.push(entries.slice(at, at + RUN_MAX));
  return [leafOf(order, runs)];
}

/** The same, in place of the leaves `before`. Storage limits the memory of changed pages, so it has to know that these are replaced. */
export function packAfter<T, K>(
  order: Order<T, K>,
  before: readonly Leaf<T, K>[],
  entries: readonly T[],
): readonly Leaf<T, K>[] {
  for (const leaf of before) if (leaf instanceof Page) leaf.onReplaced();
  return pack(order, entries);
}

function hasRoom(count: number, bytes: number): boolean {
  return count <= LEAF_COUNT_MAX * 0.75 && bytes <= bytesMaxOf(count, bytes) * 0.75;
}

/** The most bytes of a leaf with entries of this average size. */
function bytesMaxOf(count: number, bytes: number): number {
  return areLarge(count, bytes) ? LEAF_BYTES_MAX / 2 : LEAF_BYTES_MAX;
}

/** Whether so many entries with this size in all are large on average. */
export function areLarge(count: number, bytes: number): boolean {
  return bytes > count * LARGE_ENTRY_BYTES;
}

export function isWithinLimits<T, K>({ parts, count, bytes }: Content<T, K>): boolean {
  return parts.length <= RUNS_MAX && (bytes <= bytesMaxOf(count, bytes) || count === 1);
}

/** Whether a node uses so little of its space that it should be merged with a neighbour. */
export function isSmall<T, K>(node: Tree<T, K>): boolean {
  if ("runs" in node) return node.count < LEAF_COUNT_MAX / 4 && node.bytes < bytesMaxOf(node.count, node.bytes) / 4;
  return node.children.length < CHILDREN_MAX / 4;
}

/** Two neighbours of one level as one node, or null if that would be too large. */
export function merged<T, K>(order: Order<T, K>, left: Tree<T, K>, right: Tree<T, K>): Tree<T, K> | null {
  if ("runs" in left && "runs" in right) {
    if (!hasRoom(left.count + right.count, left.bytes + right.bytes)) return null;
    return itemAt(packAfter(order, [left, right], entriesIn([...left.runs, ...right.runs])), 0);
  }
  if ("runs" in left || "runs" in right) throw new InvariantViolation("neighbours in a tree are of one level");
  const children = [...left.children, ...right.children];
  return children.length <= CHILDREN_MAX * 0.75 ? innerOf(children) : null;
}
