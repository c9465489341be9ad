/** Compares a store with segments to one without, which `model.test.ts` compares to a simple one. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decode, encode } from "../../codec.ts";
import { Sweeper, sweptOf } from "../compact.ts";
import { eventsSince, hashKv, range, receivedChunk, sentChunk, sizeOf, storeMachine } from "../index.ts";
import type { StoreState } from "../index.ts";
import { SLICE_KEYS } from "../slices.ts";
import { commands, rangeOps } from "../testing/arbitraries.ts";
import { withEntries } from "../testing/entries.ts";
import { del, get, put, txn } from "../testing/requests.ts";
import { after, run } from "../testing/run.ts";
import { LEAF_BYTES_MAX } from "../tree/node.ts";
import type { StoreCommand } from "../types.ts";
import { keyAt, versionAfter } from "../versions.ts";
import { Segmenter } from "./segmenter.ts";

const KEYS = ["a", "b", "c"];
const key = fc.constantFrom(...KEYS);

/** A number stands for a compaction that keeps so many revisions. */
const writes = fc.oneof(
  { weight: 24, arbitrary: key.map((of) => put(of, "v")) },
  { weight: 4, arbitrary: key.map((of) => put(of, "v".repeat(LEAF_BYTES_MAX / 2))) },
  { weight: 6, arbitrary: key.map((of) => del(of)) },
  { weight: 2, arbitrary: key.map((of) => txn([put(of, "v"), del(of, "\0")])) },
  { weight: 2, arbitrary: key.map((of) => txn([del(of, "\0"), put(of, "v")])) },
  { weight: 1, arbitrary: fc.nat(100) },
);

function answersOf(state: StoreState) {
  const first = Math.max(1, state.compacted);
  const answers = Array.from({ length: state.revision - first + 1 }, (_, at) => {
    const revision = first + at;
    const ranges = [{}, { limit: 1 }, { countOnly: true }].map((more) =>
      range(state, get("a", "d", { revision, ...more })),
    );
    const kvs = KEYS.map((of) => keyAt(state, of, revision));
    return { ranges, kvs, next: kvs.map((kv) => kv && versionAfter(state, kv)) };
  });
  return { answers, events: [...eventsSince(state, first)], hashes: [first, 0].map((at) => hashKv(state, at)) };
}

function copyOf(state: StoreState) {
  const chunks = storeMachine.toChunks(state).map((chunk) => receivedChunk(decode(encode(sentChunk(chunk, true)))));
  return storeMachine.fromChunks(chunks);
}

const happenings = fc.array(fc.constantFrom("segment", "segment", "segment", "sweep", "sweep", "copy"), {
  maxLength: 2,
});

test.each<[string, fc.Arbitrary<StoreCommand | number>]>([
  ["commands of all kinds", commands],
  ["many versions of each key", writes],
])("no answer depends on the segments, with %s", async (_, some) => {
  const sequences = fc.array(fc.tuple(some, happenings), { maxLength: 200, size: "max" });
  const property = fc.property(sequences, fc.integer({ min: 1, max: 12 }), rangeOps, (sequence, count, op) => {
    const segmenter = new Segmenter({ count, bytes: Infinity, mayBegin: () => true });
    let [state, plain, sweeper] = [storeMachine.initial, storeMachine.initial, new Sweeper()];
    for (const [given, afterwards] of sequence) {
      const command: StoreCommand =
        typeof given === "number" ? { type: "compact", revision: Math.max(1, state.revision - given) } : given;
      const [applied, expected] = [run(state, command), run(plain, command)];
      expect(applied.results).toEqual(expected.results);
      [state, plain] = [applied.state, expected.state];
      for (const what of afterwards) {
        if (what === "copy") [state, sweeper] = [copyOf(state), new Sweeper()];
        else state = (what === "sweep" ? sweeper : segmenter).step(state) ?? state;
      }
    }
    expect(answersOf(state)).toEqual(answersOf(plain));
    expect(range(state, op)).toEqual(range(plain, op));
    expect(withEntries(state)).toEqual(withEntries(plain));
    expect(sizeOf(sweptOf(state))).toBe(sizeOf(sweptOf(plain)));
  });
  await fc.assert(property, { numRuns: 100 });
});

test("an unfinished deletion leads to the versions of its keys in segments", () => {
  const keys = Array.from({ length: SLICE_KEYS + 1 }, (_, at) => `a${at}`);
  const all = (value: string) => txn(keys.map((of) => put(of, value)));
  const plain = after(all("1"), all("2"));
  const begun = new Segmenter({ count: 1, bytes: 1, mayBegin: () => true }).step(plain) ?? expect.unreachable();
  const rest = [all("3"), del("a", "b"), all("4"), all("5")];
  const { state } = run(begun, ...rest);
  expect([state.deletions.length, state.segments?.count]).toEqual([1, 2 * keys.length]);
  expect(answersOf(state)).toEqual(answersOf(run(plain, ...rest).state));
});
