import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { StateDescription } from "../engine/system.ts";
import { model, value } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { encode } from "../values/encode.ts";
import { traceOfPath } from "./path.ts";
import { Runs } from "./runs.ts";
import { simulate } from "./simulate.ts";

test("a value counts only if a run had it, not if a successor that was not chosen did", async () => {
  const subject = model(
    { a: value<number>(0), b: value<number>(0) },
    { actions: (action) => ({ a: action(({ a }) => ({ a: a + 1 })), b: action(({ b }) => ({ b: b + 1 })) }) },
  );
  const { coverage } = await simulate(subject, { runsMax: 1, stepsMax: 1, seed: 7 });
  expect(coverage.map(({ values }) => values).toSorted((x, y) => x - y)).toEqual([1, 2]);
  expect(coverage.map(({ lastNewRun }) => lastNewRun)).toEqual([7, 7]);
});

function valuesIn(state: StateDescription, part: string): readonly unknown[] {
  const [outer = "", inner] = part.split(".");
  const found = state[outer] as Record<string, unknown>;
  return inner === undefined ? Object.values(found) : [found[inner]];
}

test.each(["none", "fifo"] as const)(
  "random clusters with the order %s: the counts are those of the traces",
  async (order) => {
    let withMessages = 0;
    const property = fc.property(randomCluster({ order, duplication: 1, loss: 1 }), ({ subject }) => {
      const system = systemOf(subject());
      const runs = new Runs(system, 8, 100);
      const expected = system.parts.map(({ name }) => ({ part: name, seen: new Set<string>(), lastNewRun: 0 }));
      while (runs.count < 4 && runs.fault === null) {
        const before = runs.count;
        while (runs.count === before && runs.fault === null) runs.advance();
        for (const one of expected) {
          const { size } = one.seen;
          for (const { state } of traceOfPath(system, runs.path)) {
            for (const found of valuesIn(state, one.part)) one.seen.add(encode(found));
          }
          if (one.seen.size > size) one.lastNewRun = runs.seed;
        }
      }
      const { entries } = runs.coverage;
      expect(entries).toEqual(expected.map(({ seen, ...rest }) => ({ ...rest, values: seen.size })));
      if (entries.some(({ part, values }) => part === "network" && values > 1)) withMessages += 1;
    });
    await assertUntilEnough(property, 60, (samples) => expect(withMessages).toBeGreaterThan(5 * samples));
  },
);
