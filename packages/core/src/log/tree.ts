/**
 * The tree in a log: a radix trie over absolute positions, without any nodes outside the log.
 *
 * A position is an index minus one. A leaf covers 32 positions that begin at a multiple of 32. An inner node has 32 children of
 * equal span, and begins at a multiple of its own span. Slots outside the log are not stored, so a node at the log's left or
 * right edge is shorter than 32. A node's beginning follows from the log's beginning, so each function receives `start`, the
 * first stored position below the node, and `span`, the number of positions in each of its slots.
 */

import { invariant } from "../assert.ts";
import type { Plain } from "../plain/plain.ts";

/** The number of slots of a node. With this width, a log of a million entries has four levels. */
export const WIDTH = 32;

type Leaf<E extends Plain> = { readonly entries: readonly E[] };
type Inner<E extends Plain> = { readonly children: readonly Tree<E>[] };
export type Tree<E extends Plain> = Leaf<E> | Inner<E>;

/** A node with its position. */
export type Placed<E extends Plain> = { readonly tree: Tree<E>; readonly start: number; readonly span: number };

/** The number of the slot that contains `position`, counted from position zero. */
export function slotOf(position: number, span: number): number {
  return Math.floor(position / span);
}

/** The number of positions in each slot of `tree`: 1 for a leaf. */
export function spanOf<E extends Plain>(tree: Tree<E>): number {
  let span = 1;
  for (let node = tree; "children" in node; node = itemAt(node.children, 0)) span *= WIDTH;
  return span;
}

export function itemAt<T>(items: readonly T[], at: number): T {
  const item = items[at];
  // Not in the condition of `invariant`, which would make the details for each call.
  if (item === undefined)
    invariant(false, "a tree holds all positions between its first and its last", { at, of: items.length });
  return item;
}

/** The child of an inner node with the slot number `slot`. */
export function childIn<E extends Plain>({ children }: Inner<E>, start: number, span: number, slot: number): Placed<E> {
  return {
    tree: itemAt(children, slot - slotOf(start, span)),
    start: Math.max(start, slot * span),
    span: span / WIDTH,
  };
}

/** The position after the last one in `tree`. */
export function endOf<E extends Plain>(tree: Tree<E>, start: number): number {
  // Each step of a protocol asks this several times, so it makes no objects.
  let node = tree;
  let from = start;
  for (let span = spanOf(tree); "children" in node; span /= WIDTH) {
    const last = node.children.length - 1;
    from = Math.max(from, (slotOf(from, span) + last) * span);
    node = itemAt(node.children, last);
  }
  return from + node.entries.length;
}

/** The entry at `position`, which must be in the tree. */
export function entryIn<E extends Plain>(tree: Tree<E>, start: number, position: number): E {
  let place: Placed<E> = { tree, start, span: spanOf(tree) };
  while ("children" in place.tree) {
    place = childIn(place.tree, place.start, place.span, slotOf(position, place.span));
  }
  return itemAt(place.tree.entries, position - place.start);
}

/** Adds the entries from the position `from` up to, but not including, `end` to `into`. All must be in the node. */
export function collect<E extends Plain>({ tree, start, span }: Placed<E>, from: number, end: number, into: E[]): void {
  if ("entries" in tree) {
    // Not with `slice`, which is slow on a list that the checker has frozen.
    for (let at = from; at < end; at++) into.push(tree.entries[at - start] as E);
    return;
  }
  for (let slot = slotOf(from, span); slot * span < end; slot++) {
    const child = childIn(tree, start, span, slot);
    collect(child, Math.max(from, slot * span), Math.min(end, (slot + 1) * span), into);
  }
}

/**
 * `tree`, or a new node in its place if it is null, with the part of `entries` that belongs into it. The first of `entries` has
 * the position `base`, where `tree` ends.
 */
export function grow<E extends Plain>(
  tree: Tree<E> | null,
  start: number,
  span: number,
  entries: readonly E[],
  base: number,
): Tree<E> {
  const blockEnd = (slotOf(start, span * WIDTH) + 1) * span * WIDTH;
  if (span === 1) {
    const held = tree !== null && "entries" in tree ? tree.entries : [];
    return { entries: [...held, ...entries.slice(start + held.length - base, blockEnd - base)] };
  }
  const children = tree !== null && "children" in tree ? [...tree.children] : [];
  // The last child grows too, unless it is full.
  let partial = base % span === 0 ? null : (children.pop() ?? null);
  const end = Math.min(base + entries.length, blockEnd);
  for (let slot = slotOf(start, span) + children.length; slot * span < end; slot++) {
    children.push(grow(partial, Math.max(start, slot * span), span / WIDTH, entries, base));
    partial = null;
  }
  return { children };
}

/** The part of `tree` before the position `end`, which is above `start` and at most the tree's end. */
export function cutAfter<E extends Plain>(tree: Tree<E>, start: number, span: number, end: number): Tree<E> {
  if ("entries" in tree) return { entries: tree.entries.slice(0, end - start) };
  const last = slotOf(end - 1, span);
  const child = childIn(tree, start, span, last);
  const kept = cutAfter(child.tree, child.start, child.span, end);
  return { children: [...tree.children.slice(0, last - slotOf(start, span)), kept] };
}

/** The part of `tree` from the position `from` on, which is at least `start` and below the tree's end. */
export function cutBefore<E extends Plain>(tree: Tree<E>, start: number, span: number, from: number): Tree<E> {
  if ("entries" in tree) return { entries: tree.entries.slice(from - start) };
  const first = slotOf(from, span);
  const child = childIn(tree, start, span, first);
  const kept = cutBefore(child.tree, child.start, child.span, from);
  return { children: [kept, ...tree.children.slice(first - slotOf(start, span) + 1)] };
}

/** The same tree without unneeded levels: no root has a single child. */
export function lowest<E extends Plain>(tree: Tree<E>): Tree<E> {
  let node = tree;
  while ("children" in node && node.children.length === 1) node = itemAt(node.children, 0);
  return node;
}
