import * as fc from "fast-check";
import { expect, test } from "vitest";
import { assertUntilEnough } from "../testing/enough.ts";
import { atTimesUnsent, randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { RunsSample, runsTable, withRuns } from "../testing/random-runs.ts";
import { randomTimers } from "../testing/random-timers.ts";

const STATES_MAX = 50;

test("the engine and the naive explorer judge runs of random models alike", async () => {
  const sample = new RunsSample();
  const property = fc.property(randomModel, runsTable, async ({ subject }, table) => {
    await sample.compare(withRuns(subject(), table), STATES_MAX);
  });
  await assertUntilEnough(property, 200, (samples) => {
    expect(sample.verdicts("holds")).toBeGreaterThan(50 * samples);
    expect(sample.verdicts("violated")).toBeGreaterThan(50 * samples);
    expect(sample.loops).toBeGreaterThanOrEqual(samples);
    expect(sample.ends).toBeGreaterThan(20 * samples);
  });
});

test("the engine and the naive explorer judge runs of random clusters alike", async () => {
  const sample = new RunsSample();
  const property = fc.property(
    fc
      .record({
        order: fc.constantFrom("none" as const, "fifo" as const),
        loss: fc.constantFrom(0, 1, "unlimited" as const),
        duplication: fc.constantFrom(0, 0, "unlimited" as const),
        consumes: fc.boolean(),
      })
      .chain(randomCluster),
    runsTable,
    fc.constantFrom({}, {}, { unwrittenMax: 1 }, { unwrittenMax: 2 }),
    atTimesUnsent,
    async ({ subject }, table, bound, varied) => {
      const made = varied(subject());
      await sample.compare(withRuns({ ...made, options: { ...made.options, ...bound } }, table), STATES_MAX);
    },
  );
  await assertUntilEnough(property, 200, (samples) => {
    expect(sample.verdicts("holds")).toBeGreaterThan(5 * samples);
    expect(sample.verdicts("violated")).toBeGreaterThan(5 * samples);
  });
});

test("they do so too if the cluster is synchronous", async () => {
  const sample = new RunsSample();
  const property = fc.property(
    randomCluster({ order: "fifo", loss: 0, duplication: 0 }).filter(({ table }) => table.synchrony !== null),
    runsTable,
    atTimesUnsent,
    async ({ subject }, table, varied) => {
      await sample.compare(withRuns(varied(subject()), table), 2 * STATES_MAX);
    },
  );
  await assertUntilEnough(property, 200, (samples) => {
    expect(sample.verdicts("holds")).toBeGreaterThan(5 * samples);
    expect(sample.verdicts("violated")).toBeGreaterThan(5 * samples);
  });
});

test("and if its timers are often due together, and may fire before the messages in flight", async () => {
  const sample = new RunsSample();
  const property = fc.property(randomTimers, async (subject) => {
    await sample.compare(subject, STATES_MAX);
  });
  await assertUntilEnough(property, 150, (samples) => {
    expect(sample.verdicts("holds")).toBeGreaterThan(5 * samples);
    expect(sample.verdicts("violated")).toBeGreaterThan(5 * samples);
  });
});
