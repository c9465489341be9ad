/** Deletions of many keys are finished in steps, between which commands are applied. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isSwept, Sweeper, sweptOf } from "./compact.ts";
import { eventsSince, hashKv, isCrowdedFor, range, sizeOf, storeMachine } from "./index.ts";
import { leaseOf } from "./testing/leases.ts";
import type { StoreState } from "./index.ts";
import { SLICE_KEYS } from "./slices.ts";
import { commands } from "./testing/arbitraries.ts";
import { NaiveStore } from "./testing/naive.ts";
import { after, run } from "./testing/run.ts";
import { del, get, put, txn } from "./testing/requests.ts";
import type { StoreCommand } from "./types.ts";

/** So many keys between `b` and `c` that deleting them all leaves work for later. Every other one has a lease. */
const MANY = SLICE_KEYS + 50;
const MANY_PUTS = Array.from({ length: MANY }, (_, at) => put(`b/${at}`, "v", { lease: at % 2 === 0 ? "0" : "7" }));
const FIRST: readonly StoreCommand[] = [{ type: "leaseGrant", id: "7", ttl: 60 }, txn(MANY_PUTS)];

/** Everything that clients and other members can learn about the latest revisions of a store, as text, which compares fast. */
function visible(state: StoreState): string {
  const { revision, compacted } = state;
  const revisions = [revision, revision - 1].filter((at) => at > 0 && at >= compacted);
  return JSON.stringify({
    ranges: revisions.map((at) => range(state, get("", "\0", { revision: at }))),
    single: revisions.map((at) => range(state, get("b/7", "", { revision: at }))),
    hashes: revisions.map((at) => hashKv(state, at)),
    events: [...eventsSince(state, revision - 2)],
    leases: ["7", "10"].map((id) => leaseOf(state, id)),
  });
}

const deletions = fc.constantFrom<StoreCommand>(
  del("b", "c"),
  del("b", "\0", true),
  del("\0", "\0"),
  txn([del("b/1", "b/9"), put("d", "1")]),
  txn([del("b", "\0"), put("b/7", "again", { lease: "7" })]),
);
const again = fc.constantFrom<StoreCommand>(txn(MANY_PUTS), put("b/7", "2", { lease: "7" }), put("b/7", "3"));

test("no answer depends on how far a deletion is", async () => {
  const some: fc.Arbitrary<StoreCommand> = fc.oneof(
    { weight: 3, arbitrary: deletions },
    { weight: 2, arbitrary: again },
    commands,
  );
  const sequences = fc.array(fc.tuple(some, fc.nat(2)), { minLength: 3, maxLength: 8 });
  let unfinished = 0;
  const property = fc.property(sequences, (sequence) => {
    const [sweeper, naive] = [new Sweeper(), new NaiveStore()];
    for (const command of FIRST) naive.apply(command);
    let state = after(...FIRST);
    let finished = state;
    for (const [index, [command, steps]] of sequence.entries()) {
      const expected = naive.apply(command);
      const [late, early] = [state, finished].map((of) => storeMachine.apply(of, command, index));
      expect(late?.result).toEqual(expected);
      expect(early?.result).toEqual(expected);
      state = late?.state ?? state;
      finished = sweptOf(early?.state ?? finished);
      for (let at = 0; at < steps; at++) state = sweeper.step(state) ?? state;
      if (state.deletions.length > 0) unfinished += 1;
      expect(visible(state)).toBe(visible(finished));
    }
    const swept = sweptOf(state);
    expect([isSwept(swept), sizeOf(swept)]).toEqual([true, sizeOf(finished)]);
    expect(visible(swept)).toBe(visible(finished));
  });
  // A sample can have few unfinished deletions by chance. This one has enough.
  await fc.assert(property, { numRuns: 8, seed: 1 });
  expect(unfinished).toBeGreaterThan(5);
  await fc.assert(property, { numRuns: 15 });
});

test("a few large values leave as fast as many small ones, with the same answer and events", () => {
  const [few, value] = [20, "v".repeat(1024 * 1024)];
  const before = after(...Array.from({ length: few }, (_, at) => put(`b/${10 + at}`, value)));
  const { state, results } = run(before, del("b", "c"));
  expect(state.deletions).toHaveLength(1);
  expect(results).toMatchObject([{ ok: true, value: { deleted: few, prevKvs: [] } }]);
  expect(visible(sweptOf(state))).toBe(visible(state));
  const parts = [...eventsSince(state, state.revision)];
  // Other work can run between them.
  expect(parts.map(({ events, isLast }) => [events.length, isLast])).toEqual(
    Array.from({ length: few }, (_, at) => [1, at === few - 1]),
  );
  const events = parts.flatMap((part) => part.events);
  expect(events.map(({ type, kv, prevKv }) => [type, kv.key, prevKv?.value === value])).toEqual(
    Array.from({ length: few }, (_, at) => ["delete", `b/${10 + at}`, true]),
  );
});

test("a put does not wait for the deletion before it", () => {
  const keys = 40 * SLICE_KEYS;
  const before = after(
    ...Array.from({ length: keys / 1_000 }, (_, part) => {
      return txn(Array.from({ length: 1_000 }, (_, at) => put(`${part}/${at}`, "v")));
    }),
  );
  const { state, results } = run(before, del("\0", "\0"), put("a", "1", { prevKv: true }));
  expect(results.map((result) => result.ok && result.value)).toEqual([
    { type: "deleteRange", deleted: keys, prevKvs: [] },
    { type: "put", prevKv: null },
  ]);
  // Each step moves few keys, so that other work has its turn.
  const sweeper = new Sweeper();
  let [last, steps] = [state, 0];
  for (let next = sweeper.step(last); next !== null; next = sweeper.step(last)) {
    expect(next.history.count - last.history.count).toBeLessThanOrEqual(SLICE_KEYS);
    [last, steps] = [next, steps + 1];
  }
  expect([steps, last.history.count]).toEqual([keys / SLICE_KEYS, keys]);
});

test("a command waits while it would have to finish the deletions of others", () => {
  const large = (at: number): string => `${at}/`.padStart(4, "0");
  const puts = Array.from({ length: 12 }, (_, at) => txn(MANY_PUTS.map((of, key) => put(`${large(at)}${key}`, "v"))));
  const deletion = (at: number) => del(large(at), large(at).replace("/", "0"));
  const { state } = run(after(...puts), ...[0, 1, 2].map(deletion));
  expect(state.deletions).toHaveLength(3);
  const others = [3, 4, 5, 6, 7].map(deletion);
  expect(isCrowdedFor(state, txn(others))).toBe(false);
  expect(isCrowdedFor(state, txn([...others, txn([deletion(8)])]))).toBe(true);
  expect(isCrowdedFor(state, txn([...others, deletion(0), put("a", "1")]))).toBe(false);
  // There is nothing to wait for.
  expect(isCrowdedFor(sweptOf(state), txn([...others, deletion(8), deletion(9), deletion(10), deletion(11)]))).toBe(
    false,
  );
});

test("many deletions in a row do not pile up", () => {
  let state = after();
  for (let round = 0; round < 30; round++) {
    state = run(state, txn(MANY_PUTS.map((of) => ({ ...of, lease: "0" }))), del("b", "c")).state;
    expect(state.deletions.length).toBeLessThanOrEqual(8);
  }
  expect(sweptOf(state).history.count).toBe(30 * MANY);
});
