import * as fc from "fast-check";
import { expect, test } from "vitest";
import { demandNoFailure, triesIn } from "./random-runs.ts";

const schedules = fc.array(fc.nat(20), { minLength: 20, maxLength: 40 });

function demandNoSeven(events: readonly number[]): void {
  if (events.includes(7)) throw new Error(`noSeven does not hold: ${events.length} events`);
}

test("a failure has its seed and the shortest schedule, and the seed repeats it", async () => {
  const failing = () => demandNoFailure(schedules, demandNoSeven, triesIn({ QUORATE_RANDOM_SEED: "3" }, 100));
  await expect(failing).rejects.toThrow("noSeven does not hold: 1 events Seed 3, 1 events: [7]");
  await expect(failing).rejects.toThrow("Seed 3, 1 events: [7]");
});

test("runs without a failure pass, as many as the environment asks for", async () => {
  let runs = 0;
  await demandNoFailure(schedules, () => (runs += 1), triesIn({ QUORATE_RANDOM_RUNS: "12" }, 100));
  expect(runs).toBe(12);
});
