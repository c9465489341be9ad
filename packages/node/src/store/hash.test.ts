/** The checksum of a store: its input, and the number of slices. */

import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sweptOf } from "./compact.ts";
import { hashKv, hashKvInSlices } from "./hash.ts";
import { revisionOf, storeMachine } from "./index.ts";
import type { StoreState } from "./index.ts";
import { byKey, byVersion } from "./orders.ts";
import { commands } from "./testing/arbitraries.ts";
import { put, txn } from "./testing/requests.ts";
import { after, run } from "./testing/run.ts";
import { entriesFrom } from "./tree/read.ts";

/** Collects and sorts everything, and hashes it in one pass. */
function naiveHash(state: StoreState, last: number): number {
  const versions = [
    ...Array.from(entriesFrom(byKey, state.current, ""), (kv) => ({ kv, until: 0 })),
    ...entriesFrom(byVersion, state.history, { key: "", modRevision: 0 }),
  ].filter(({ kv }) => kv.modRevision <= last);
  versions.sort(({ kv: a }, { kv: b }) => (a.key === b.key ? a.modRevision - b.modRevision : a.key < b.key ? -1 : 1));
  const text = versions.map(({ kv, until }) => {
    const numbers = [kv.key.length, kv.value.length, kv.createRevision, kv.modRevision, kv.version, kv.lease];
    return `${numbers.join(" ")} ${until <= last ? until : 0} ${kv.key}${kv.value}`;
  });
  return crc32(Buffer.from(text.join(""), "latin1"));
}

test("it is the checksum of all versions, ordered by key and revision", async () => {
  const sequences = fc.array(commands, { maxLength: 40, size: "max" });
  const property = fc.property(sequences, fc.nat(25), (sequence, offset) => {
    const { state } = run(storeMachine.initial, ...sequence);
    const revision = Math.max(1, revisionOf(state) - offset);
    expect(hashKv(state, revision)).toEqual({
      hash: naiveHash(sweptOf(state), revision),
      compactRevision: state.compacted,
    });
  });
  await fc.assert(property, { numRuns: 300 });
});

function sliceCount(state: StoreState, revision: number): number {
  return Array.from(hashKvInSlices(state, revision)).length;
}

test("a slice has at most a thousand versions, including those that are left out", () => {
  const keys = (times: number) => Array.from({ length: 1_000 }, (_, n) => put(`${n}`, `${times}`));
  const state = after(...[1, 2, 3, 4, 5].map((times) => txn(keys(times))));
  expect(sliceCount(state, 0)).toBe(5);
  expect(sliceCount(state, 1)).toBe(5);
});

test("a slice ends with the version that makes a megabyte of keys and values full", () => {
  const value = "x".repeat(400_000);
  const state = after(...Array.from({ length: 9 }, (_, n) => put(`${n}`, value)));
  expect(sliceCount(state, 0)).toBe(3);
});

test("versions that are left out count for that too", () => {
  const state = after(...Array.from({ length: 9 }, (_, n) => put(`${n}`, "x".repeat(400_000))));
  expect(sliceCount(state, 1)).toBe(3);
});
