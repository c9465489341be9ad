/** The history, whose entries are encoded while it grows. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encode, isDecoded, itemsOf } from "../../codec.ts";
import { encodedEntriesOf, Page } from "../../pages/page.ts";
import { byVersion } from "../orders.ts";
import type { Past, VersionKey } from "../orders.ts";
import { del, put as putOf } from "../testing/requests.ts";
import { storeMachine } from "../machine.ts";
import { EMPTY, LEAF_BYTES_MAX, partsIn, RUN_MAX } from "./node.ts";
import type { Tree } from "./node.ts";
import { putAll } from "./put-all.ts";
import { entriesFrom, find, floor } from "./read.ts";
import { checkedLeaf, joined, partsOf } from "./shape.ts";
import { put, remove } from "./write.ts";

type History = Tree<Past, VersionKey>;

const FIRST = { key: "", modRevision: 0 };

function pastOf(key: number, revision: number, bytes = 100): Past {
  const value = "v".repeat(bytes);
  const kv = { key: `key ${1_000 + key}`, value, createRevision: 1, modRevision: revision, version: 1, lease: "0" };
  return { kv, until: revision + 1 };
}

function pagesOf(tree: History): readonly Page<Past, VersionKey>[] {
  return joined(partsOf(tree).leaves).filter((leaf) => leaf instanceof Page);
}

/** The share of entries that are objects. Decodes nothing. */
function shareOfObjects(tree: History): number {
  const areObjects = pagesOf(tree)
    .flatMap(partsIn)
    .flatMap((run) => Array.from({ length: run.length }, (_, at) => isDecoded(run) || run.fieldsAt(at) === null));
  return areObjects.filter(Boolean).length / tree.count;
}

function historyAfter(keys: number, puts: number, bytes: number): History {
  let state = storeMachine.initial;
  for (let at = 0; at < puts; at++)
    ({ state } = storeMachine.apply(state, putOf(`key ${(at * 7_919) % keys}`, "v".repeat(bytes)), at + 1));
  return state.history;
}

test.each([1, 30, 1_000])("writes to %i keys leave their old versions encoded", (keys) => {
  const history = historyAfter(keys, 6_000, 100);
  expect(pagesOf(history).length).toBeGreaterThan(20);
  expect(shareOfObjects(history)).toBeLessThan(0.02);
});

test("deletions of single keys leave them encoded", () => {
  let state = storeMachine.initial;
  for (let at = 0; at < 3_000; at++) {
    const key = `key ${(at * 7) % 30}`;
    for (const command of [putOf(key, "v".repeat(100)), del(key)]) ({ state } = storeMachine.apply(state, command, 0));
  }
  expect(shareOfObjects(state.history)).toBeLessThan(0.02);
});

test("versions that are added to stored pages are encoded", () => {
  let tree = historyAfter(30, 1_000, 100);
  store(tree);
  for (let at = 0; at < 30; at++)
    tree = put(byVersion, tree, { ...pastOf(0, 5_000), kv: { ...pastOf(0, 5_000).kv, key: `key ${at}` } });
  expect(shareOfObjects(tree)).toBe(0);
});

test("a run is decoded once it is read often, and not by a search for each of its versions", () => {
  let tree: History = EMPTY;
  for (let at = 0; at < 2 * RUN_MAX; at++) tree = put(byVersion, tree, pastOf(1, 2 * at));
  for (let at = 0; at < 2 * RUN_MAX; at++) floor(byVersion, tree, pastOf(1, 2 * at + 1).kv);
  expect(shareOfObjects(tree)).toBe(0);
  for (let at = 0; at < 2 * RUN_MAX; at++) find(byVersion, tree, pastOf(1, 0).kv);
  expect(shareOfObjects(tree)).toBe(0.5);
});

test("a leaf is packed again if one of its halves would be too large", () => {
  let tree: History = EMPTY;
  for (let at = 0; at < 400; at++) tree = put(byVersion, tree, pastOf(1, at, 0));
  expect(pagesOf(tree)).toHaveLength(1);
  tree = put(byVersion, tree, pastOf(0, 1, LEAF_BYTES_MAX));
  expect(pagesOf(tree).filter(({ bytes }) => bytes > LEAF_BYTES_MAX)).toMatchObject([{ count: 1 }]);
});

test("a leaf of large versions is packed again when it is split", () => {
  const pasts = Array.from({ length: 42 }, (_, at) => pastOf(at, 1, 305));
  const leaf = checkedLeaf(byVersion, [pasts.slice(0, 30), pasts.slice(30)]);
  expect(pagesOf(put(byVersion, leaf, pastOf(3, 2, 305))).map(({ count }) => count)).toEqual([21, 22]);
});

test("large versions stay as they are", () => {
  expect(shareOfObjects(historyAfter(30, 1_000, 300))).toBe(1);
});

test("a run that a reader has decoded is only encoded again when it is full", () => {
  let tree: History = EMPTY;
  const shares = Array.from({ length: RUN_MAX + 1 }, (_, at) => {
    tree = put(byVersion, tree, pastOf(1, at));
    const share = shareOfObjects(tree);
    expect([...entriesFrom(byVersion, tree, FIRST)]).toHaveLength(at + 1);
    return share;
  });
  expect(shares).toEqual([...Array(RUN_MAX).fill(1), 0]);
});

test("a leaf that is split counts as replaced once, and its short runs are joined", () => {
  const leafOf = (length: number) => {
    const pasts = Array.from({ length: Math.floor(LEAF_BYTES_MAX / byVersion.bytesOf(pastOf(0, 1))) }, (_, at) =>
      pastOf(at, 1),
    );
    const runs = Array.from({ length: Math.ceil(pasts.length / length) }, (_, at) =>
      pasts.slice(at * length, (at + 1) * length),
    );
    return checkedLeaf(byVersion, runs) as Page<Past, VersionKey>;
  };
  const runsAfter = [20, 6].map((length) => {
    const leaf = leafOf(length);
    let replaced = 0;
    leaf.enter({ onQueued: () => undefined, onReplaced: () => (replaced += 1) });
    const pages = pagesOf(put(byVersion, leaf, pastOf(3, 2)));
    expect([pages.length, replaced]).toEqual([2, 1]);
    for (const { count } of pages) expect(count).toBeGreaterThan(leaf.count / 3);
    return Math.max(...pages.flatMap(({ runs }) => runs.map((run) => run.length)));
  });
  expect(runsAfter).toEqual([21, RUN_MAX]);
});

/** Does to new pages what storage does with those that leave memory. */
function store(tree: History): void {
  for (const page of pagesOf(tree).filter(({ stored }) => stored === null)) {
    const bytes = Buffer.from(encodedEntriesOf(page));
    // A snapshot's size is known before its pages are encoded, and earlier versions read these bytes.
    expect(bytes.equals(encode(page.runsInPassing()))).toBe(true);
    const parts = itemsOf(bytes, 0);
    page.onStored({ read: () => parts, encoded: () => bytes, encodedBytes: bytes.length, onReplaced: () => undefined });
  }
}

const sorted = (pasts: readonly Past[]) => pasts.toSorted((a, b) => byVersion.compare(a.kv, b.kv));

const steps = fc.array(
  fc.record({
    type: fc.constantFrom("put", "put", "putAll", "remove", "store", "read"),
    from: fc.nat(500),
    stride: fc.constantFrom(0, 1, 7, 499),
    count: fc.oneof(fc.nat(5), fc.nat(600)),
    bytes: fc.constantFrom(0, 100, 100, 180, 2_000, 12_000),
  }),
  { maxLength: 12, size: "max" },
);

test("after any changes, saves and reads, a history has the entries of an array, in valid leaves", async () => {
  const property = fc.property(steps, (sequence) => {
    let tree: History = EMPTY;
    let twin: Past[] = [];
    let revision = 0;
    for (const { type, from, stride, count, bytes } of sequence) {
      if (type === "store") store(tree);
      if (type === "read") entriesFrom(byVersion, tree, pastOf(from, 0).kv).next();
      if (type === "remove") {
        const removed = new Set(twin.filter((_, at) => (at + from) % 8 > stride % 8));
        for (const { kv } of removed) tree = remove(byVersion, tree, kv);
        twin = twin.filter((past) => !removed.has(past));
      }
      if (type !== "put" && type !== "putAll") continue;
      const length = bytes > 180 ? count % 9 : count;
      const added = Array.from({ length }, (_, at) => pastOf((from + at * stride) % 500, (revision += 1), bytes));
      if (type === "putAll") tree = putAll(byVersion, tree, sorted(added));
      else for (const past of added) tree = put(byVersion, tree, past);
      twin = [...twin, ...added];
    }
    expect(twin.map(({ kv }) => find(byVersion, tree, kv))).toEqual(twin);
    store(tree);
    for (const page of pagesOf(tree)) {
      expect(page).toEqual(checkedLeaf(byVersion, page.runs));
      expect(page.bytes <= LEAF_BYTES_MAX || page.count === 1).toBe(true);
    }
    expect([...entriesFrom(byVersion, tree, FIRST)]).toEqual(sorted(twin));
  });
  await fc.assert(property, { numRuns: 40 });
});
