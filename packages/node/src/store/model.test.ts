/**
 * Compares the store with a simple version under random commands. A failure prints a seed and the shortest failing commands.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sweptOf } from "./compact.ts";
import { contentOf, eventsSince, hashKv, leasesOf, range, revisionOf, sizeOf, storeMachine } from "./index.ts";
import { leaseOf } from "./testing/leases.ts";
import type { StoreState } from "./index.ts";
import { Page } from "../pages/page.ts";
import type { Runs } from "../pages/page.ts";
import { decode, encode } from "../codec.ts";
import { commands, rangeOps } from "./testing/arbitraries.ts";
import { withEntries } from "./testing/entries.ts";
import { NaiveStore } from "./testing/naive.ts";
import { get } from "./testing/requests.ts";
import type { StoreCommand, StoreResult } from "./types.ts";

// Long sequences: by default fast-check mostly generates few commands, which show little.
const sequences = fc.array(commands, { maxLength: 40, size: "max" });

/** Skips what is frozen already: the parts that a state shares with the one before. */
function freeze(value: unknown): void {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const part of Object.values(value)) freeze(part);
}

/** Lets memory keep no page of a state: each is read again whenever it is looked at. */
function evict(state: StoreState): void {
  for (const page of storeMachine.toChunks(state)) {
    if (!(page instanceof Page) || page.stored !== null) continue;
    const bytes = encode(page.runs);
    const read = (): Runs<unknown> => {
      const runs = decode(bytes);
      return Array.isArray(runs) ? runs : [];
    };
    page.onStored({ read, encoded: () => bytes, encodedBytes: bytes.length, onReplaced: () => undefined });
  }
}

/** Applies commands to both. States and commands are frozen. */
function run(
  sequence: readonly StoreCommand[],
  afterEach: (state: StoreState) => void = () => undefined,
): { readonly state: StoreState; readonly naive: NaiveStore } {
  const naive = new NaiveStore();
  let state = storeMachine.initial;
  freeze(state);
  for (const [index, command] of sequence.entries()) {
    freeze(command);
    expect(storeMachine.isCommand(command)).toBe(true);
    const { state: after, result } = storeMachine.apply(state, command, index);
    const expected: StoreResult = naive.apply(command);
    expect(result, JSON.stringify(command)).toEqual(expected);
    if (!result.ok) expect(after).toBe(state);
    freeze(after);
    afterEach(after);
    state = after;
  }
  return { state, naive };
}

test("results and all kept revisions are the same", async () => {
  const property = fc.property(sequences, (sequence) => {
    const { state, naive } = run(sequence);
    expect(revisionOf(state)).toBe(naive.revision);
    for (let revision = 0; revision <= naive.revision + 1; revision++) {
      const op = get("", "\0", { revision });
      const answer = range(state, op);
      expect(answer.ok ? answer.value : answer.error).toEqual(naive.range(op));
    }
  });
  await fc.assert(property, { numRuns: 400 });
});

test("nothing changes where memory keeps no page", async () => {
  const property = fc.property(sequences, fc.array(rangeOps, { minLength: 5, maxLength: 5 }), (sequence, ops) => {
    const { state, naive } = run(sequence, evict);
    expect(run(sequence).state).toEqual(state);
    for (const op of [get("", "\0"), ...ops]) {
      const answer = range(state, op);
      expect(answer.ok ? answer.value : answer.error, JSON.stringify(op)).toEqual(naive.range(op));
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test("any range is the same", async () => {
  const property = fc.property(sequences, fc.array(rangeOps, { minLength: 10, maxLength: 10 }), (sequence, ops) => {
    const { state, naive } = run(sequence);
    for (const op of ops) {
      expect(storeMachine.isQuery(op)).toBe(true);
      const answer = range(state, op);
      expect(answer.ok ? answer.value : answer.error, JSON.stringify(op)).toEqual(naive.range(op));
      expect(storeMachine.read(state, op)).toEqual(answer);
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test("events after the compaction are the same", async () => {
  const property = fc.property(sequences, fc.nat(25), (sequence, offset) => {
    const { state, naive } = run(sequence);
    const from = Math.max(2, naive.compacted + 1) + offset;
    const expected = naive.events.map((events, revision) => ({
      revision,
      events: events.map((event) => (revision - 1 < naive.compacted ? { ...event, prevKv: null } : event)),
    }));
    const told = [...eventsSince(state, from)].filter(({ events }) => events.length > 0);
    expect(told).toEqual(expected.slice(from).map((revision) => ({ ...revision, isLast: true })));
  });
  await fc.assert(property, { numRuns: 200 });
});

test("leases have the keys that carry their ids", async () => {
  const property = fc.property(sequences, (sequence) => {
    const { state, naive } = run(sequence);
    const expected = ["7", "10"].filter((id) => naive.leases.has(id));
    expect([...leasesOf(state)]).toEqual(expected);
    for (const id of expected) {
      const keys = naive.keysOf(id);
      expect(leaseOf(state, id)).toEqual({ id, ttl: naive.leases.get(id), keys });
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test("only visible versions are kept, and their size is known", async () => {
  const property = fc.property(sequences, (sequence) => {
    const { state, naive } = run(sequence);
    const kept = Math.max(naive.compacted, 1);
    // A version that a deletion at the same revision removed is only visible in events.
    const versions = new Set(
      naive.contents
        .slice(kept)
        .flatMap((contents) => [...contents.values()].map((kv) => `${kv.key}@${kv.modRevision}`)),
    );
    for (const events of naive.events.slice(kept + 1)) {
      for (const { type, kv } of events) if (type === "put") versions.add(`${kv.key}@${kv.modRevision}`);
    }
    const swept = sweptOf(state);
    expect(swept.current.count + swept.history.count).toBe(versions.size);
    expect(sizeOf(swept)).toBe(sizeOf(sweptOf(storeMachine.fromChunks(storeMachine.toChunks(state)))));
  });
  await fc.assert(property, { numRuns: 200 });
});

test("a snapshot contains the whole store, and the restored store has the same snapshot", async () => {
  const property = fc.property(sequences, sequences, (before, after) => {
    const { state } = run(before);
    const chunks = storeMachine.toChunks(state).map(contentOf);
    const copy = storeMachine.fromChunks(JSON.parse(JSON.stringify(chunks)));
    const swept = sweptOf(state);
    expect(sweptOf(copy)).toEqual(swept);
    expect(storeMachine.fromChunks(storeMachine.toChunks(swept).map(contentOf))).toEqual(swept);
    expect(storeMachine.toChunks(copy).map(contentOf)).toEqual(chunks);
    const resume = (from: StoreState): StoreState =>
      after.reduce((last, command, index) => storeMachine.apply(last, command, index).state, from);
    expect(withEntries(resume(copy))).toEqual(withEntries(resume(state)));
  });
  await fc.assert(property, { numRuns: 200 });
});

test("members with the same compaction have the same hash at the same revision, whatever they have applied since", async () => {
  const property = fc.property(sequences, sequences, (before, after) => {
    const { state } = run(before);
    const later = after
      .filter(({ type }) => type !== "compact")
      .reduce((last, command, index) => storeMachine.apply(last, command, index).state, state);
    expect(hashKv(later, revisionOf(state))).toEqual(hashKv(state, 0));
    if (revisionOf(later) > revisionOf(state)) expect(hashKv(later, 0)).not.toEqual(hashKv(state, 0));
  });
  await fc.assert(property, { numRuns: 200 });
});
