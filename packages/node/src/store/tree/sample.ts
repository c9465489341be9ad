import type { Leaf, Tree } from "./node.ts";

/** So many leaves are looked at, at most. */
const SAMPLES = 256;

/**
 * Estimates the sum of `amountOf` for the leaves between two places in a tree's bytes. Takes samples at equal distances, each of which
 * stands for the bytes up to the next one.
 */
export function sampledSum<T, K>(
  tree: Tree<T, K>,
  from: number,
  to: number,
  amountOf: (leaf: Leaf<T, K>) => number,
): number {
  const distance = (to - from) / SAMPLES;
  const samplesBefore = (at: number): number => Math.max(0, Math.min(SAMPLES, Math.round((at - from) / distance)));
  const within = (node: Tree<T, K>, start: number): number => {
    const samples = samplesBefore(start + node.bytes) - samplesBefore(start);
    if (samples === 0) return 0;
    if ("runs" in node) return (amountOf(node) / node.bytes) * samples * distance;
    let [sum, at] = [0, start];
    for (const child of node.children) {
      sum += within(child, at);
      at += child.bytes;
    }
    return sum;
  };
  return to > from ? within(tree, 0) : 0;
}
