/**
 * The size of the index: the first keys of runs, which stay in memory when their leaves do not. With short keys it is a tiny part of the
 * store. A key of some kilobytes has a run to itself, so such keys are all in memory.
 */

import type { StoreState } from "./state.ts";
import type { Tree } from "./tree/node.ts";
import type { Bytes } from "./types.ts";

/** So many leaves of a tree are looked at, at most. */
const SAMPLES = 256;

/** An estimate in bytes, in a time that does not depend on the size of the store. Reads nothing from the disk. */
export function indexSizeOf({ current, deletions, history, attachments }: StoreState): number {
  const ofKeys = [current, ...deletions.map(({ keys }) => keys)].map((tree) => estimate(tree, lengthOf));
  const others = estimate(history, ({ key }) => key.length) + estimate(attachments, ({ key }) => key.length);
  return Math.round(ofKeys.reduce((sum, bytes) => sum + bytes, others));
}

function lengthOf(key: Bytes): number {
  return key.length;
}

/** Takes samples at equal distances in the tree's bytes. Each stands for the bytes up to the next one. */
function estimate<T, K>(tree: Tree<T, K>, bytesOf: (first: K) => number): number {
  const distance = tree.bytes / SAMPLES;
  const samplesBefore = (at: number): number => Math.round(at / distance);
  const within = (node: Tree<T, K>, from: number): number => {
    const samples = samplesBefore(from + node.bytes) - samplesBefore(from);
    if (samples === 0) return 0;
    if ("runs" in node) {
      const share = node.firsts.reduce((sum, first) => sum + bytesOf(first), 0) / node.bytes;
      return share * samples * distance;
    }
    let [sum, at] = [0, from];
    for (const child of node.children) {
      sum += within(child, at);
      at += child.bytes;
    }
    return sum;
  };
  return tree.bytes === 0 ? 0 : within(tree, 0);
}
