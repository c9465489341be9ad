/** Hidden versions are removed in steps, between which commands are applied. */

import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { isSwept, Sweeper, sweptOf } from "./compact.ts";
import { eventsSince, hashKv, range, storeMachine } from "./index.ts";
import type { StoreState } from "./index.ts";
import { byVersion } from "./orders.ts";
import { SLICE_KEYS } from "./slices.ts";
import { commands } from "./testing/arbitraries.ts";
import { withEntries } from "./testing/entries.ts";
import { after, run } from "./testing/run.ts";
import { get, put } from "./testing/requests.ts";

/** Everything that clients and other members can learn about a store. */
function visible(state: StoreState) {
  const { revision, compacted } = state;
  const revisions = Array.from({ length: revision - Math.max(0, compacted) + 1 }, (_, at) => revision - at);
  return {
    ranges: revisions.map((at) => range(state, get("", "\0", { revision: at }))),
    hashes: revisions.map((at) => hashKv(state, at)),
    events: [0, compacted, revision].map((from) => [...eventsSince(state, from)]),
  };
}

test("no answer depends on how much is removed", () => {
  const sequences = fc.array(fc.tuple(commands, fc.nat(3)), { maxLength: 40, size: "max" });
  const property = fc.property(sequences, (sequence) => {
    const sweeper = new Sweeper();
    let [state, swept]: [StoreState, StoreState] = [storeMachine.initial, storeMachine.initial];
    for (const [index, [command, steps]] of sequence.entries()) {
      const [some, all] = [state, swept].map((of) => storeMachine.apply(of, command, index));
      expect(some?.result).toEqual(all?.result);
      state = some?.state ?? state;
      swept = sweptOf(all?.state ?? swept);
      for (let at = 0; at < steps; at++) state = sweeper.step(state) ?? state;
      expect(visible(state)).toEqual(visible(swept));
    }
    expect(withEntries(state)).toEqual(withEntries(swept));
  });
  fc.assert(property, { numRuns: 200 });
});

const KEYS = 10 * SLICE_KEYS;

test.each([
  ["new keys", after(...Array.from({ length: KEYS }, (_, at) => put(`${at}`, "v")))],
  ["versions of a key", after(...Array.from({ length: KEYS }, () => put("one", "v")))],
])("many %s are gone through in many steps", (_what, before) => {
  const sweeper = new Sweeper();
  let { state } = run(before, { type: "compact", revision: KEYS });
  let steps = 0;
  for (let next = sweeper.step(state); next !== null; next = sweeper.step(state)) {
    state = next;
    steps += 1;
  }
  expect(isSwept(state)).toBe(true);
  expect(steps).toBeGreaterThanOrEqual(KEYS / SLICE_KEYS - 1);
});

test("no step sorts many versions", () => {
  // The second time, the keys come in an order that is far from theirs.
  const keys = [1, 7_919].flatMap((stride) => Array.from({ length: KEYS }, (_, at) => `${(at * stride) % KEYS}`));
  let { state } = run(after(...keys.map((key) => put(key, "v"))), { type: "compact", revision: keys.length + 1 });
  const sweeper = new Sweeper();
  const compare = vi.spyOn(byVersion, "compare");
  let most = 0;
  for (let next = sweeper.step(state); next !== null; next = sweeper.step(state)) {
    state = next;
    most = Math.max(most, compare.mock.calls.length);
    compare.mockClear();
  }
  compare.mockRestore();
  expect(state.history.count).toBe(0);
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThan(KEYS);
});
