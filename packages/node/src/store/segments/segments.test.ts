/** What segments cost, counted in pages, and their part of a snapshot. */

import { expect, test } from "vitest";
import { Page } from "../../pages/page.ts";
import { sweptOf } from "../compact.ts";
import { indexSizeOf } from "../index-size.ts";
import { diskSizeOf, pagesOf, range, storeMachine } from "../index.ts";
import type { StoreState } from "../index.ts";
import { reachOf } from "../reach.ts";
import { scanWorkOf } from "../scans.ts";
import { del, get, put } from "../testing/requests.ts";
import { run } from "../testing/run.ts";
import { LEAF_BYTES_MAX } from "../tree/node.ts";
import { joined, partsOf } from "../tree/shape.ts";
import type { StoreCommand } from "../types.ts";
import { keyAt } from "../versions.ts";
import { Segmenter } from "./segmenter.ts";
import { treesOf } from "./segments.ts";

const [KEYS, SEGMENT] = [500, 200];
const VALUE = "v".repeat(1_000);

const segmenterOf = (count: number) => new Segmenter({ count, bytes: Infinity, mayBegin: () => true });

function tidied(before: StoreState, segmenter: Segmenter) {
  let state = before;
  for (let next = segmenter.step(state); next !== null; next = segmenter.step(state)) state = next;
  return state;
}

function written(commands: readonly StoreCommand[], count = SEGMENT, before = storeMachine.initial) {
  const segmenter = segmenterOf(count);
  return commands.reduce((state, command) => tidied(run(state, command).state, segmenter), before);
}

const scattered = (count: number, prefix = "") =>
  Array.from({ length: count }, (_, at) => put(`${prefix}${(at * 7_919) % KEYS}`, VALUE));

const pagesIn = ({ segments }: StoreState) => treesOf(segments).flatMap((tree) => joined(partsOf(tree).leaves));

/** The pages of segments that `act` reads. */
function pagesRead(state: StoreState, act: () => unknown) {
  const read = new Set<unknown>();
  for (const page of pagesIn(state)) {
    if (!(page instanceof Page)) continue;
    const { parts } = page;
    const load = () => {
      read.add(page);
      return parts;
    };
    page.onStored({ read: load, encoded: () => expect.unreachable(), encodedBytes: 0, onReplaced: () => undefined });
  }
  act();
  return read.size;
}

test.each([
  ["with segments", SEGMENT, true],
  ["without them", Infinity, false],
])("scattered writes in a long history %s: is little to be saved?", (_, count, isLittle) => {
  const before = written(scattered(12 * KEYS), count);
  const known = new Set(pagesOf(before));
  const pages = pagesOf(written(scattered(KEYS), count, before)).filter((page) => !known.has(page));
  const bytes = pages.reduce<number>((sum, page) => sum + (page instanceof Page ? page.bytes : 0), 0);
  expect(bytes).toBeGreaterThan(2 * KEYS * VALUE.length);
  expect(bytes < 3 * KEYS * VALUE.length).toBe(isLittle);
});

test("a search for an old version reads few of the segments that lack its key", () => {
  const state = written([put("rare", "old"), ...scattered(12 * KEYS), put("rare", "new")]);
  expect(state.segments?.closed.length).toBeGreaterThan(20);
  expect(pagesRead(state, () => expect(keyAt(state, "rare", 2)?.value).toBe("old"))).toBeLessThan(4);
});

test("a search from before a key was created ends at the first segment with that key", () => {
  const state = written(scattered(12 * KEYS));
  expect(pagesRead(state, () => expect(keyAt(state, "7", 1)).toBeNull())).toBeLessThan(4);
});

test("a range at an old revision reads the segments that follow it, but not all, and its count reads none", () => {
  const state = written(scattered(24 * KEYS));
  const read = (countOnly: boolean) =>
    pagesRead(state, () => range(state, get("\0", "\0", { revision: 2 * KEYS, countOnly })));
  expect(read(false)).toBeLessThan(pagesIn(state).length / 8);
  expect(read(true)).toBe(0);
});

test("a compaction reads only the segment that has its revision", () => {
  const { state } = run(written(scattered(12 * KEYS)), { type: "compact", revision: 10 * KEYS });
  const read = pagesRead(state, () => expect(sweptOf(state).segments?.count).toBe(2 * KEYS + 1));
  expect(read).toBeLessThan(pagesIn(state).length / 20);
});

test("segments get larger in a very long history", () => {
  expect(written(scattered(24 * KEYS), 1).segments?.closed.length).toBeLessThan(450);
});

test("a version that fills a page stays out of them", () => {
  const before = written(scattered(2 * KEYS));
  const { state } = run(before, put("large", "v".repeat(LEAF_BYTES_MAX)), put("large", ""));
  expect([state.segments, state.history.count]).toEqual([before.segments, before.history.count + 1]);
});

test("the estimates of memory and disk include them", () => {
  const commands = scattered(12 * KEYS, "k".repeat(500));
  const [state, plain] = [written(commands), written(commands, Infinity)];
  const reach = (of: StoreState) => reachOf(of, get("\0", "\0", { revision: 2 }));
  expect([reach(state), diskSizeOf(state)]).toEqual([reach(plain), diskSizeOf(plain)]);
  const work = (of: StoreState) => scanWorkOf(of, get("\0", "\0", { revision: 2 }));
  expect(work(state)).toBe(work(plain));
  expect(indexSizeOf(state) / indexSizeOf(plain)).toBeCloseTo(1, 0);
});

test.each([
  ["that still exist", []],
  ["that were deleted", [del("z", "zz")]],
])("the memory for a narrow range covers a version in each segment, of keys %s", (_, last) => {
  const keys = Array.from({ length: 20 }, (_key, at) => `z${at}`);
  const before = written([...scattered(2 * KEYS), ...keys.map((key) => put(key, VALUE.repeat(15)))]);
  const state = written([...keys.flatMap((key) => [put(key, ""), ...scattered(SEGMENT)]), ...last], SEGMENT, before);
  const reach = (key: string, end: string) => reachOf(state, get(key, end, { revision: before.revision }));
  expect(reach("z", "zz")).toBeGreaterThan(keys.length * 15 * VALUE.length);
  expect(reach("z5", "z6")).toBeLessThan(3 * LEAF_BYTES_MAX);
});

test("a filter is built in steps, and begun again if a snapshot has replaced its segment", () => {
  const closedWith = (prefix: string) => {
    const { state } = run(written(scattered(2 * KEYS)), ...scattered(4 * KEYS, prefix));
    return segmenterOf(SEGMENT).step(state) ?? expect.unreachable();
  };
  const segmenter = segmenterOf(SEGMENT);
  expect(segmenter.step(closedWith("a"))?.segments?.closed.at(-1)?.filter).toBeNull();
  const state = tidied(closedWith("b"), segmenter);
  expect(state.segments?.closed.at(-1)?.filter).not.toBeNull();
  expect(keyAt(state, "b7", 4 * KEYS)?.value).toBe(VALUE);
});

test("a snapshot has the earlier format as long as the store has none", () => {
  const manifests = [KEYS, 2 * KEYS].map((count) => storeMachine.toChunks(written(scattered(count)))[0]);
  expect(manifests).toMatchObject([{ format: 2 }, { format: 3 }]);
  expect(manifests[0]).not.toHaveProperty("segments");
});

test("snapshots share a filter, and one with a wrong filter is refused", () => {
  const state = written(scattered(2 * KEYS));
  const chunks = storeMachine.toChunks(written(scattered(KEYS), SEGMENT, state));
  const at = chunks.indexOf(state.segments?.closed[0]?.filter ?? null);
  expect(() => storeMachine.fromChunks(chunks.with(at, { bits: "" }))).toThrow(
    `chunk ${at} of a snapshot should be the filter`,
  );
});

test("a snapshot of a later format is refused as such", () => {
  expect(() => storeMachine.fromChunks([{ format: 4 }])).toThrow("a later version of quorate wrote this snapshot");
});
