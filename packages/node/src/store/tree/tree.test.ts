/** Trees compared with a sorted array. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { encode, isDecoded, itemsOf } from "../../codec.ts";
import { encodedEntriesOf, Page, runsOf } from "../../pages/page.ts";
import { CHILDREN_MAX, EMPTY, LEAF_BYTES_MAX, RUN_MAX, RUNS_MAX } from "./node.ts";
import type { Order, Tree } from "./node.ts";
import { within, without } from "./cut.ts";
import type { Bounds } from "./cut.ts";
import { entriesBefore, entriesFrom, find, floor, rank } from "./read.ts";
import { putAll } from "./put-all.ts";
import { removeAll } from "./remove-all.ts";
import { checkedLeaf, joined, partsOf, treeOf } from "./shape.ts";
import { dropBefore, put, remove } from "./write.ts";

type Entry = { readonly key: number; readonly bytes: number; readonly step: number };

const order: Order<Entry, number> = {
  keyOf: ({ key }) => key,
  compare: (a, b) => a - b,
  boundOf: (key) => key,
  bytesOf: ({ bytes }) => bytes,
};

/**
 * Many changes at once, since a tree with few entries is one leaf. The keys are `from`, `from + stride` and so on, and wrap
 * around.
 */
type Operation = {
  readonly type: "put" | "putAll" | "remove" | "removeAll" | "dropBefore" | "cut";
  readonly from: number;
  readonly stride: number;
  readonly count: number;
  readonly bytes: number;
};

const RING = 4_001;

/** Not all entries have their fields in the same order, which the encoding of a page depends on. */
function entryOf(key: number, { bytes }: Operation, step: number): Entry {
  return (key + step) % 2 === 0 ? { key, bytes, step } : { step, bytes, key };
}

const operations: fc.Arbitrary<readonly Operation[]> = fc.array(
  fc.record({
    type: fc.constantFrom("put", "put", "putAll", "putAll", "remove", "removeAll", "dropBefore", "cut"),
    from: fc.nat(RING),
    stride: fc.constantFrom(1, 2, 7, RING - 1, 1_234),
    count: fc.oneof(fc.nat(5), fc.nat(RING)),
    bytes: fc.constantFrom(1, 1, 100, 1_000, LEAF_BYTES_MAX / 2, LEAF_BYTES_MAX + 1),
  }),
  { maxLength: 8 },
);

function keysOf({ from, stride, count }: Operation): readonly number[] {
  return Array.from({ length: count }, (_, at) => (from + at * stride) % RING);
}

/** Some ranges have no end. */
function boundsOf({ from, count }: Pick<Operation, "from" | "count">): Bounds<number> {
  return { from, before: from + count > RING ? null : from + count };
}

function isWithin(key: number, { from, before }: Bounds<number>): boolean {
  return key >= (from ?? 0) && key < (before ?? Infinity);
}

function perform(tree: Tree<Entry, number>, operation: Operation, step: number): Tree<Entry, number> {
  const keys = keysOf(operation);
  switch (operation.type) {
    case "put":
      return keys.reduce((last, key) => put(order, last, entryOf(key, operation, step)), tree);
    case "putAll": {
      const sorted = [...new Set(keys)].sort((a, b) => a - b);
      return putAll(
        order,
        tree,
        sorted.map((key) => entryOf(key, operation, step)),
      );
    }
    case "remove":
      return keys.reduce((last, key) => remove(order, last, key), tree);
    case "removeAll":
      return removeAll(
        order,
        tree,
        [...new Set(keys)].sort((a, b) => a - b),
      );
    case "dropBefore":
      return dropBefore(order, tree, operation.from % (operation.count + 1));
    case "cut":
      return without(order, tree, boundsOf(operation));
  }
}

function performOnTwin(twin: Map<number, Entry>, operation: Operation, step: number): void {
  const keys = keysOf(operation);
  switch (operation.type) {
    case "put":
    case "putAll":
      for (const key of keys) twin.set(key, entryOf(key, operation, step));
      return;
    case "remove":
    case "removeAll":
      for (const key of keys) twin.delete(key);
      return;
    case "dropBefore":
      for (const key of twin.keys()) if (key < operation.from % (operation.count + 1)) twin.delete(key);
      return;
    case "cut":
      for (const key of twin.keys()) if (isWithin(key, boundsOf(operation))) twin.delete(key);
      return;
  }
}

function run(sequence: readonly Operation[]): { readonly tree: Tree<Entry, number>; readonly twin: readonly Entry[] } {
  let tree: Tree<Entry, number> = EMPTY;
  const twin = new Map<number, Entry>();
  for (const [step, operation] of sequence.entries()) {
    tree = perform(tree, operation, step);
    performOnTwin(twin, operation, step);
  }
  return { tree, twin: [...twin.values()].sort((a, b) => a.key - b.key) };
}

/** The depth of a tree. Also checks the invariants of each node. */
function depthOf(tree: Tree<Entry, number>, isRoot = true): number {
  const parts = "runs" in tree ? tree.runs : tree.children;
  expect(tree.firsts).toHaveLength(parts.length);
  if ("runs" in tree) {
    const all = tree.runs.flat();
    expect(tree.runs.length).toBeLessThanOrEqual(RUNS_MAX);
    for (const entries of tree.runs) expect(entries.length > 0 && entries.length <= RUN_MAX).toBe(true);
    expect(tree.firsts).toEqual(tree.runs.map(([first]) => first?.key));
    expect([tree.count, tree.bytes]).toEqual([all.length, all.reduce((sum, { bytes }) => sum + bytes, 0)]);
    expect(tree.count > 0 || isRoot).toBe(true);
    expect(tree.bytes <= LEAF_BYTES_MAX || tree.count === 1).toBe(true);
    return 1;
  }
  expect(tree.children.length >= (isRoot ? 2 : 1) && tree.children.length <= CHILDREN_MAX).toBe(true);
  expect(tree.firsts).toEqual(tree.children.map(({ firsts }) => firsts[0]));
  expect(tree.count).toBe(tree.children.reduce((sum, { count }) => sum + count, 0));
  expect(tree.bytes).toBe(tree.children.reduce((sum, { bytes }) => sum + bytes, 0));
  const depths = new Set(tree.children.map((child) => depthOf(child, false)));
  expect(depths.size).toBe(1);
  return 1 + Math.max(...depths);
}

describe("after any changes", () => {
  test("a tree has the same entries as the array, and is balanced", async () => {
    const property = fc.property(operations, (sequence) => {
      const { tree, twin } = run(sequence);
      expect([...entriesFrom(order, tree, 0)]).toEqual(twin);
      expect([...entriesBefore(order, tree, null)]).toEqual(twin.toReversed());
      depthOf(tree);
    });
    await fc.assert(property, { numRuns: 50 });
  });

  test("reads give the same results as the array", async () => {
    const property = fc.property(operations, fc.array(fc.nat(RING), { minLength: 1, maxLength: 20 }), (all, keys) => {
      const { tree, twin } = run(all);
      for (const key of keys) {
        expect(find(order, tree, key)).toEqual(twin.find((entry) => entry.key === key) ?? null);
        expect(floor(order, tree, key)).toEqual(twin.findLast((entry) => entry.key <= key) ?? null);
        expect(rank(order, tree, key)).toBe(twin.filter((entry) => entry.key < key).length);
        const [next] = entriesFrom(order, tree, key);
        expect(next).toEqual(twin.find((entry) => entry.key >= key));
        const before = [...entriesBefore(order, tree, key)];
        expect(before).toEqual(twin.filter((entry) => entry.key < key).toReversed());
      }
    });
    await fc.assert(property, { numRuns: 20 });
  });

  test("a range of it is a tree as well", async () => {
    const property = fc.property(operations, fc.nat(RING), fc.nat(RING), (sequence, from, count) => {
      const { tree, twin } = run(sequence);
      const bounds = boundsOf({ from, count });
      const part = within(order, tree, bounds);
      expect([...entriesFrom(order, part, 0)]).toEqual(twin.filter(({ key }) => isWithin(key, bounds)));
      depthOf(part);
    });
    await fc.assert(property, { numRuns: 30 });
  });

  test("it can be split into parts and rebuilt", async () => {
    const property = fc.property(operations, (sequence) => {
      const { tree } = run(sequence);
      const { leaves, shape } = partsOf(tree);
      const copies = joined(leaves).map(({ runs }) => checkedLeaf(order, runs));
      expect(treeOf(order, copies, shape)).toEqual(tree);
    });
    await fc.assert(property, { numRuns: 15 });
  });

  test("the previous version is unchanged", async () => {
    const property = fc.property(operations, operations, (before, after) => {
      const { tree, twin } = run(before);
      after.reduce(perform, tree);
      expect([...entriesFrom(order, tree, 0)]).toEqual(twin);
      expect([...entriesBefore(order, tree, null)]).toEqual(twin.toReversed());
      depthOf(tree);
    });
    await fc.assert(property, { numRuns: 15 });
  });
});

const FULL: Operation = { type: "putAll", from: 0, stride: 1, count: RING, bytes: 1 };

/** Does to new pages what storage does: some entries stay in memory as they are, others are read again when they are needed. */
function store(tree: Tree<Entry, number>): void {
  for (const [at, page] of joined(partsOf(tree).leaves).entries()) {
    if (!(page instanceof Page) || page.stored !== null) continue;
    const bytes = Buffer.from(encodedEntriesOf(page));
    // The size of a snapshot is known before its pages are encoded. Some may be decoded in between.
    expect(bytes.equals(encode(runsOf([...page.parts])))).toBe(true);
    const parts = at % 2 === 0 ? page.parts : itemsOf(bytes, 0);
    const read = () => parts;
    page.onStored({ read, encoded: () => bytes, encodedBytes: bytes.length, onReplaced: () => undefined });
  }
}

test("changes of a few entries in stored pages, whose other runs stay encoded, give the same entries as the array", async () => {
  // Many near the beginning of a page, since the encoding of its other runs depends on the first entries.
  const places = fc.tuple(fc.nat(), fc.oneof(fc.constant(0), fc.nat(500)));
  const few = fc.array(fc.tuple(fc.constantFrom("put", "remove", "removeAll"), places, fc.nat(9)), { maxLength: 30 });
  const property = fc.property(operations, few, (sequence, changes) => {
    const { tree: before, twin } = run([FULL, ...sequence.slice(0, 2)]);
    store(before);
    let tree = before;
    const entries = new Map(twin.map((entry) => [entry.key, entry]));
    for (const [step, [type, [place, offset], count]] of changes.entries()) {
      const pages = joined(partsOf(tree).leaves);
      const from = (pages[place % pages.length]?.firsts[0] ?? 0) + offset;
      const operation: Operation = { type, from, stride: 1, count, bytes: 1 };
      tree = perform(tree, operation, step);
      performOnTwin(entries, operation, step);
      if (step % 3 > 0) store(tree);
    }
    expect([...entriesFrom(order, tree, 0)]).toEqual([...entries.values()].sort((a, b) => a.key - b.key));
    expect([...entriesFrom(order, before, 0)]).toEqual(twin);
    depthOf(tree);
  });
  await fc.assert(property, { numRuns: 20 });
});

describe("a run that was read from the disk", () => {
  /** A stored leaf of four runs, which all are encoded. */
  function storedLeaf(): Page<Entry, number> {
    const { firsts, count, bytes, runs } = run([{ ...FULL, count: 4 * RUN_MAX }]).tree as Page<Entry, number>;
    const encoded = encode(runs);
    const parts = itemsOf(encoded, 0);
    const stored = { read: () => parts, encoded: () => encoded, encodedBytes: encoded.length, onReplaced: () => {} };
    return Page.stored(firsts, count, bytes, stored);
  }
  const areDecoded = (tree: Tree<Entry, number>) => (tree as Page<Entry, number>).parts.map(isDecoded);

  test("stays encoded when a few of its entries are read, counted or changed", () => {
    const leaf = storedLeaf();
    expect([find(order, leaf, 40)?.key, rank(order, leaf, 100), floor(order, leaf, -1)]).toEqual([40, 100, null]);
    const entry = { key: 70, bytes: 2, step: 1 };
    const changed = removeAll(order, remove(order, put(order, leaf, entry), 0), [33, 127]);
    expect([areDecoded(leaf), areDecoded(changed)].flat()).not.toContain(true);
    expect([find(order, changed, 70), find(order, changed, 33), changed.count]).toEqual([entry, null, 125]);
    depthOf(changed);
  });

  test.each<[string, (tree: Tree<Entry, number>, key: number) => Tree<Entry, number>]>([
    ["read", (tree, key) => (find(order, tree, key), tree)],
    ["written", (tree, key) => put(order, tree, { key, bytes: 1, step: 1 })],
  ])("is decoded once it is %s often", (_, use) => {
    let tree: Tree<Entry, number> = storedLeaf();
    for (let round = 0; round < RUN_MAX; round++) for (const key of [40, 104]) tree = use(tree, key);
    expect(areDecoded(tree)).toEqual([false, true, false, true]);
  });

  test("stays encoded while the same entry is found again and again", () => {
    const leaf = storedLeaf();
    for (let round = 0; round < RUN_MAX; round++) find(order, leaf, 40);
    expect(areDecoded(leaf)).not.toContain(true);
  });

  test("is decoded at once if many of its entries are removed", () => {
    expect(areDecoded(removeAll(order, storedLeaf(), [40, 41, 42, 43, 44]))).toEqual([false, true, false, false]);
  });
});

/** The storage limits the memory of changed pages, and counts those that they replace. */
test("exactly those pages are reported as replaced whose entries other pages have", async () => {
  const pagesOf = (tree: Tree<Entry, number>) => joined(partsOf(tree).leaves).filter((leaf) => leaf instanceof Page);
  const property = fc.property(operations, operations, (before, after) => {
    let { tree } = run(before);
    for (const [at, operation] of after.entries()) {
      const earlier = pagesOf(tree);
      tree = perform(tree, operation, before.length + at);
      const [pages, entries] = [new Set(pagesOf(tree)), new Set(entriesFrom(order, tree, 0))];
      const moved = earlier.filter((page) => !pages.has(page) && page.runs.flat().some((entry) => entries.has(entry)));
      expect(moved.filter(({ isReplaced }) => !isReplaced)).toEqual([]);
      expect([...pages].filter(({ isReplaced }) => isReplaced)).toEqual([]);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

/** A tree with the keys 0, 2, 4 and so on. */
function even(count: number): Tree<Entry, number> {
  let tree: Tree<Entry, number> = EMPTY;
  for (let at = 0; at < count; at++) tree = put(order, tree, { key: 2 * at, bytes: 1, step: 0 });
  return tree;
}

describe("changes without effect return the tree itself", () => {
  const tree = even(5_000);

  test.each([
    ["remove", remove(order, tree, 4_321)],
    ["removeAll", removeAll(order, tree, [-1, 1, 77, 9_999, 20_000])],
    ["dropBefore", dropBefore(order, tree, 0)],
    ["without", without(order, tree, { from: 4_321, before: 4_322 })],
  ])("%s", (_what, same) => {
    expect(same).toBe(tree);
  });
});

describe("how much is copied", () => {
  /** All nodes and lists of a tree. */
  function piecesOf(tree: Tree<Entry, number>): readonly object[] {
    const below = "runs" in tree ? tree.runs : tree.children.flatMap(piecesOf);
    return [tree, tree.firsts, "runs" in tree ? tree.runs : tree.children, ...below];
  }

  test.each([1, 100_001, 199_999])("one path of nodes, for a change at %i of 100,000 entries", (key) => {
    const before = even(100_000);
    expect(depthOf(before)).toBe(3);
    const known = new Set(piecesOf(before));
    for (const after of [put(order, before, { key, bytes: 1, step: 1 }), remove(order, before, key - 1)]) {
      // Three nodes with their lists. If full ones are split: two more, and the runs of a leaf.
      expect(piecesOf(after).filter((piece) => !known.has(piece)).length).toBeLessThanOrEqual(5 * 3 + RUNS_MAX + 1);
    }
  });

  test("a tree that grows at its end has full leaves", () => {
    const leaves = joined(partsOf(even(RUN_MAX * RUNS_MAX * 20)).leaves).map(({ count }) => count);
    expect(leaves).toEqual(Array.from({ length: 20 }, () => RUN_MAX * RUNS_MAX));
  });
});

test.each([
  [100, LEAF_BYTES_MAX],
  [1_000, LEAF_BYTES_MAX / 2],
])("with entries of %i bytes, a change rewrites at most %i bytes", (bytes, most) => {
  let tree: Tree<Entry, number> = EMPTY;
  for (let at = 0; at < 2_000; at++) tree = put(order, tree, { key: (at * 7) % 2_000, bytes, step: 0 });
  const sizes = joined(partsOf(tree).leaves).map((leaf) => leaf.bytes);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(most);
  expect(Math.max(...sizes)).toBeGreaterThan(most * 0.8);
});

describe("parts that don't make a tree are refused", () => {
  const entries = Array.from({ length: 4 }, (_, key) => ({ key, bytes: 1, step: 0 }));
  const [a, b, c, d] = entries.map((entry) => [entry]) as [Entry[], Entry[], Entry[], Entry[]];

  test.each([
    ["leaves out of order", [[b], [a]], [[2]], "in order"],
    ["runs out of order", [[b, a]], [], "in order"],
    ["an entry twice", [[a, [...a, ...b]]], [], "in order"],
    ["an empty leaf", [[]], [], "from 1 to 32 runs"],
    ["an empty run", [[[]]], [], "from 1 to 32 entries"],
    ["a run too long", [[Array.from({ length: 33 }, (_, key) => ({ key, bytes: 1, step: 0 }))]], [], "32 entries"],
    ["leaves without a root", [[a], [b]], [], "one root"],
    ["a shape for more leaves", [[a], [b]], [[3]], "room for 3 nodes, but there are 2"],
    ["a shape for fewer leaves", [[a], [b], [c], [d]], [[2]], "room for 2 nodes, but there are 4"],
    ["a node without children", [[a], [b]], [[2, 0]], "room for 2 nodes"],
    ["two roots", [[a], [b]], [[1, 1]], "one root"],
  ])("%s", (_what, leaves, shape, message) => {
    const put = () =>
      treeOf(
        order,
        leaves.map((runs) => checkedLeaf(order, runs)),
        shape,
      );
    expect(put).toThrow(message);
  });
});
