/**
 * The size of the index: the first keys of runs, which stay in memory when their leaves do not. With short keys it is a tiny part of the
 * store. A key of some kilobytes has a run to itself, so such keys are all in memory.
 */

import { treesOf } from "./segments/segments.ts";
import type { StoreState } from "./state.ts";
import { innerOf } from "./tree/node.ts";
import type { Tree } from "./tree/node.ts";
import { sampledSum } from "./tree/sample.ts";
import type { Bytes } from "./types.ts";

/** An estimate in bytes, in a time that does not depend on the size of the store. Reads nothing from the disk. */
export function indexSizeOf({ current, deletions, history, segments, attachments }: StoreState): number {
  const ofKeys = [current, ...deletions.map(({ keys }) => keys)].map((tree) => estimate(tree, lengthOf));
  // Below one node they share the samples.
  const pasts = innerOf([history, ...treesOf(segments)].filter(({ count }) => count > 0));
  const others = estimate(pasts, ({ key }) => key.length) + estimate(attachments, ({ key }) => key.length);
  return Math.round(ofKeys.reduce((sum, bytes) => sum + bytes, others));
}

function lengthOf(key: Bytes): number {
  return key.length;
}

function estimate<T, K>(tree: Tree<T, K>, bytesOf: (first: K) => number): number {
  return sampledSum(tree, 0, tree.bytes, ({ firsts }) => firsts.reduce((sum, first) => sum + bytesOf(first), 0));
}
