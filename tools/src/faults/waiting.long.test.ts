/** Runs over members with bugs, beside those of `faults.long.test.ts`. */

import { expect, test } from "vitest";
import { WAITING_RUNS } from "./testing/bug-runs.ts";
import { areFindable, seed, seekAll } from "./testing/short-run.ts";

for (const names of WAITING_RUNS) {
  test(`members with bugs are found out: ${names.join(", ")}`, async ({ skip }) => {
    skip(!areFindable(names));
    expect(await seekAll(names), `seed ${seed}`).toEqual([]);
  });
}
