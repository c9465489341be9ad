/** Each leaf takes memory and a place in every checkpoint, so their number must not depend on what a tree had earlier. */

import { describe, expect, test } from "vitest";
import { CHILDREN_MAX, EMPTY, innerOf, LEAF_BYTES_MAX } from "./node.ts";
import type { Order, Tree } from "./node.ts";
import { joined, partsOf } from "./shape.ts";
import { put, remove } from "./write.ts";

type Entry = { readonly key: number; readonly bytes: number };

const order: Order<Entry, number> = {
  keyOf: ({ key }) => key,
  compare: (a, b) => a - b,
  boundOf: (key) => key,
  bytesOf: ({ bytes }) => bytes,
};

describe("small entries share leaves", () => {
  const LARGE = LEAF_BYTES_MAX + 1;
  const upTo = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);
  const withAll = (tree: Tree<Entry, number>, keys: readonly number[], bytes: number): Tree<Entry, number> =>
    keys.reduce((last, key) => put(order, last, { key, bytes }), tree);
  const countsOf = (tree: Tree<Entry, number>): readonly number[] =>
    joined(partsOf(tree).leaves).map(({ count }) => count);

  test.each([[[0, 1, 2]], [[2, 1, 0]], [[0, 2, 1]]])("after they have replaced large ones in the order %j", (keys) => {
    const tree = withAll(withAll(EMPTY, upTo(3), LARGE), keys, 1);
    expect([countsOf(tree), "runs" in tree]).toEqual([[3], true]);
  });

  test("after a large one between them is removed", () => {
    const tree = withAll(withAll(EMPTY, upTo(3), LARGE), [0, 2], 1);
    expect(countsOf(remove(order, tree, 1))).toEqual([2]);
  });

  test("but leaves that are not small are not written again for that", () => {
    const tree = withAll(withAll(EMPTY, upTo(3), LARGE), [0, 2], LEAF_BYTES_MAX / 8);
    expect(countsOf(remove(order, tree, 1))).toEqual([1, 1]);
  });

  test.each([1, CHILDREN_MAX])("if they come in descending order behind %i full leaves", (full) => {
    const keys = upTo(100).map((at) => 1_000 - at);
    const tree = withAll(withAll(EMPTY, upTo(full), LARGE), keys, 1);
    expect(countsOf(tree).length).toBeLessThanOrEqual(full + 2);
  });

  test("but a new one leaves the next leaf alone unless that is small", () => {
    const tree = withAll(withAll(EMPTY, [0], LARGE), [2], LEAF_BYTES_MAX / 4);
    expect(countsOf(withAll(tree, [1], 1))).toEqual([1, 1, 1]);
  });

  test("but a put that makes nothing smaller changes only its own leaf", () => {
    const tree = innerOf([withAll(EMPTY, [0], 1), withAll(EMPTY, [1], 1)]);
    expect(countsOf(withAll(tree, [0], 1))).toEqual([1, 1]);
  });
});
