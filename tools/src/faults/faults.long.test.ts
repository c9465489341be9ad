/** A short run of the harness, and runs over members with bugs, which the harness must find. `npm run faults` runs longer. */

import { expect, test } from "vitest";
import type { FaultName } from "./schedule.ts";
import { BUG_RUNS } from "./testing/bug-runs.ts";
import { areFindable, possible, runShortly, seed, seekAll } from "./testing/short-run.ts";

/** Those that concern all members, or need something of the machine. */
const FAULTS: readonly FaultName[] = ["transfer", "power", "churn", "lostDisk", "full", "clock"];

test("members without a bug pass all checks", async () => {
  const report = await runShortly(FAULTS.filter((name) => possible.includes(name)));
  expect(report.violations.map(({ of, text }) => `${of}: ${text}`).join("\n"), `seed ${seed}`).toBe("");
  expect(report.unknown, `seed ${seed}`).toEqual([]);
  expect(report.missed).toEqual([]);
  // Otherwise the run would prove little.
  for (const { name, answered } of report.clients) expect(answered, name).toBeGreaterThan(0);
  expect(report.watched).toBeGreaterThan(0);
});

for (const names of BUG_RUNS) {
  test(`members with bugs are found out: ${names.join(", ")}`, async ({ skip }) => {
    skip(!areFindable(names));
    const { missing, story } = await seekAll(names);
    expect(missing, story).toEqual([]);
  });
}
