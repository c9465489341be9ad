import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { functionOf, model } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { randomGossip } from "../testing/random-gossip.ts";
import { Explorer } from "./explorer.ts";
import { RecentStates } from "./recent-states.ts";

test("only a fingerprint that was added is recent, and the last one always is", async () => {
  // Many of these have the same place.
  const half = fc.constantFrom(0, 1, -1, 1 << 14, 1 << 20, -(2 ** 31));
  const fingerprint = fc.tuple(half, half);
  await fc.assert(
    fc.property(fc.array(fingerprint), fingerprint, (added, [lo, hi]) => {
      const recent = new RecentStates();
      for (const one of added) {
        recent.add(...one);
        expect(recent.has(...one)).toBe(true);
      }
      if (recent.has(lo, hi)) expect(added).toContainEqual([lo, hi]);
    }),
    { examples: [[[], [0, 0]]], numRuns: 1_000 },
  );
});

/** All that a search has found, and how many of its successors were written. */
function searchOf(subject: Cluster | Model, hasRecent: boolean, statesMax: number) {
  const explorer = new Explorer(systemOf(subject), { statesMax });
  // A flat loop knows no constraint, so it must stay off beside one.
  if (hasRecent) explorer.flatFrom = 0;
  else explorer.recent = null;
  let written = 0;
  const emit = explorer.emit.bind(explorer);
  explorer.emit = (...successor) => {
    written++;
    return emit(...successor);
  };
  explorer.advance(Number.POSITIVE_INFINITY);
  const { distinct, generated, passedOver, queued, depth, outdegrees, actionCounts, ending, isConstrained } = explorer;
  const counts = { distinct, generated, passedOver, queued, depth, outdegrees, actionCounts };
  const paths = { reached: explorer.reached, last: explorer.pathTo(distinct - 1), queue: explorer.queueHash };
  return { found: { ...counts, ...paths, ending, isConstrained }, written };
}

test("a search finds the same with recent states as without them, also beside a constraint", async () => {
  const excluded = fc.option(fc.integer({ min: 3, max: 9 }), { freq: 2 });
  await fc.assert(
    fc.property(randomGossip, excluded, fc.integer({ min: 300, max: 1_500 }), ({ subject }, messages, statesMax) => {
      const bounded = (): Cluster => {
        const { kind, options } = subject();
        if (messages === null) return { kind, options };
        return { kind, options: { ...options, constraint: (s) => s.messages.length !== messages } };
      };
      expect(searchOf(bounded(), true, statesMax).found).toEqual(searchOf(bounded(), false, statesMax).found);
    }),
    { numRuns: 100 },
  );
});

test("beside a constraint, successors are looked up together, and few known ones are written for that", () => {
  const keys = ["a", "b", "c"];
  const grid = model(
    { at: functionOf(keys, 0) },
    {
      actions: (action) => ({ move: action({ key: keys }, (s, { key }) => ({ at: { [key]: (s.at[key] ?? 0) + 1 } })) }),
      constraint: (s) => keys.every((key) => (s.at[key] ?? 0) < 30),
    },
  );
  const [recent, plain] = [searchOf(grid, true, Infinity), searchOf(grid, false, Infinity)];
  expect(recent.found).toEqual(plain.found);
  expect(plain.found).toMatchObject({ distinct: 30 ** 3, generated: 3 * 30 ** 3 + 1, isConstrained: true });
  expect(plain.written).toBe(30 ** 3 + 3 * 30 ** 2);
  expect(recent.written).toBeGreaterThan(plain.written);
  expect(recent.written).toBeLessThan(1.1 * plain.written);
});
