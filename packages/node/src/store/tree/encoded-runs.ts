/**
 * Keeps the entries of a tree encoded while it grows, if its order has a form.
 *
 * A page leaves memory once it is written. But if entries are added all over a tree, each page is replaced before that, and its
 * successor has the same entries. Unless it is encoded, an old version is four objects with nearly twice the memory. Each
 * full garbage collection has to mark them, and each save has to encode them again.
 */

import { EncodedItem, isDecoded } from "../../codec.ts";
import { Page } from "../../pages/page.ts";
import type { Part } from "../../pages/page.ts";
import { areLarge, bytesOf, isWithinLimits, leafAfter, RUN_MAX } from "./node.ts";
import type { Content, Leaf, Order } from "./node.ts";

/** The run with an entry at a position. A decoded run is only encoded when it is full, since a reader may decode it again each time. */
export function withEntry<T, K>({ form }: Order<T, K>, run: Part<T>, position: number, entry: T): Part<T> {
  const isLeftAlone = form === undefined || (isDecoded(run) && run.length < RUN_MAX);
  return (isLeftAlone ? run : EncodedItem.inForm(run, form)).toSpliced(position, 0, entry);
}

/**
 * Two leaves in place of `before`, with the runs of a content that is too large for one. Null if the entries have to be packed into new
 * runs instead.
 */
export function halvesAfter<T, K>(
  order: Order<T, K>,
  before: Leaf<T, K>,
  { firsts, parts, count, bytes }: Content<T, K>,
): readonly Leaf<T, K>[] | null {
  if (order.form === undefined || areLarge(count, bytes)) return null;
  // Short runs are what removals leave, and would make the index larger.
  if (count < (parts.length * RUN_MAX) / 2) return null;
  const cut = parts.length >> 1;
  const left = { firsts: firsts.slice(0, cut), parts: parts.slice(0, cut), count: 0, bytes: 0 };
  for (const part of left.parts) {
    left.count += part.length;
    left.bytes += bytesOf(order, isDecoded(part) ? part : part.decoded());
  }
  const right = {
    firsts: firsts.slice(cut),
    parts: parts.slice(cut),
    count: count - left.count,
    bytes: bytes - left.bytes,
  };
  if (!isWithinLimits(left) || !isWithinLimits(right)) return null;
  return [leafAfter(before, left), Page.of(right.firsts, right.parts, right.count, right.bytes, order.isSeldomRead)];
}
