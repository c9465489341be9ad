import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { Page } from "../pages/page.ts";
import { Sweeper } from "./compact.ts";
import { eventsSince } from "./events.ts";
import { quietUntil } from "./first-change.ts";
import { storeMachine } from "./machine.ts";
import { Segmenter } from "./segments/segmenter.ts";
import { SLICE_KEYS, whole } from "./slices.ts";
import type { StoreState } from "./state.ts";
import { del, put, txn } from "./testing/requests.ts";
import { after, run } from "./testing/run.ts";
import type { KeyRange } from "./types.ts";

const others = txn(Array.from({ length: 60 }, (_, at) => put(`other/${at}`, "v")));
const only = (key: string): KeyRange => ({ key, rangeEnd: "" });

function firstEventIn(state: StoreState, ranges: readonly KeyRange[], from: number): number {
  const isWanted = (key: string): boolean =>
    ranges.some((range) => (range.rangeEnd === "" ? key === range.key : range.key <= key && key < range.rangeEnd));
  return eventsSince(state, from, isWanted).find(({ events }) => events.length > 0)?.revision ?? state.revision + 1;
}

test("it is the revision of the first event, whatever is in segments or swept", async () => {
  const key = fc.constantFrom("a", "b", "c");
  const writes = fc.oneof(
    { weight: 8, arbitrary: key.map((of) => put(of, "v")) },
    { weight: 3, arbitrary: key.map((of) => del(of)) },
    { weight: 1, arbitrary: key.map((of) => txn([put(of, "v"), del(of, "\0")])) },
    { weight: 1, arbitrary: key.map((of) => txn([del(of, "\0"), put(of, "v")])) },
    { weight: 4, arbitrary: fc.constant(put("other", "v")) },
    { weight: 6, arbitrary: fc.constantFrom("segment", "segment", "sweep") },
    { weight: 1, arbitrary: fc.nat(10) },
  );
  const choices = [[only("a")], [only("c"), only("b")], [{ key: "a", rangeEnd: "c" }], [only("never")]];
  const property = fc.property(fc.array(writes, { maxLength: 50, size: "max" }), (sequence) => {
    const [segmenter, sweeper] = [new Segmenter({ count: 3, bytes: Infinity, mayBegin: () => true }), new Sweeper()];
    let state = storeMachine.initial;
    for (const what of [...sequence, others]) {
      if (typeof what === "string") state = (what === "sweep" ? sweeper : segmenter).step(state) ?? state;
      else if (typeof what !== "number") state = run(state, what).state;
      else state = run(state, { type: "compact", revision: Math.max(1, state.revision - what) }).state;
    }
    for (let from = Math.max(1, state.compacted); from <= state.revision; from++) {
      for (const ranges of choices) {
        const expected = from === state.compacted ? from : firstEventIn(state, ranges, from);
        expect(whole(quietUntil(state, ranges, from)), `${JSON.stringify(ranges)} from ${from}`).toBe(expected);
      }
    }
  });
  await fc.assert(property, { numRuns: 150 });
});

const many = txn(Array.from({ length: SLICE_KEYS + 1 }, (_, at) => put(`many/${at}`, "v")));

test.each([
  ["many keys", [many], [{ key: "many/", rangeEnd: "many0" }]],
  ["an unfinished deletion", [many, del("many/", "many0")], [only("many/7")]],
  ["many versions", Array.from({ length: 60 }, () => put("a", "v")), [only("a")]],
  ["many ranges", [], Array.from({ length: 200 }, (_, at) => only(`${at}`))],
  ["a large value", [put("large", "v".repeat(300_000))], [only("large")]],
])("it gives up on %s", (_, commands, ranges) => {
  const state = after(...commands, others);
  expect(whole(quietUntil(state, ranges, state.revision))).toBe(state.revision);
});

test("it reads no large value beside a range, and pauses after each range", () => {
  const large = ["a", "c", "e", "a", "c", "e"].map((key) => put(key, "v".repeat(300_000)));
  const state = after(...large, put("d1", "v"), others);
  const reads = vi.spyOn(Page.prototype, "parts", "get");
  onTestFinished(() => reads.mockRestore());
  const absent = [only("b"), { key: "a0", rangeEnd: "c" }, only("f")];
  expect(whole(quietUntil(state, absent, state.revision))).toBe(state.revision + 1);
  expect([...quietUntil(state, absent, state.revision)]).toHaveLength(3);
  whole(quietUntil(state, [{ key: "d", rangeEnd: "e" }], state.revision));
  expect(reads.mock.contexts.filter((page) => page instanceof Page && page.bytes > 300_000)).toEqual([]);
});
