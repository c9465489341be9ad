/** Runs over members with bugs, beside those of `faults.long.test.ts`. */

import { test } from "vitest";
import { WAITING_RUNS } from "./testing/bug-runs.ts";
import { areFindable, seekAll } from "./testing/short-run.ts";

for (const names of WAITING_RUNS) {
  const title = `members with bugs are found out: ${names.join(", ")}`;
  test(title, { concurrent: true }, async ({ skip, expect }) => {
    skip(!areFindable(names));
    const { missing, story } = await seekAll(names);
    expect(missing, story).toEqual([]);
  });
}
