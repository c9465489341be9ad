/** A member comes back with an empty disk, after all members that its flags name were replaced. */

import { test } from "vitest";
import type { Fault } from "./schedule.ts";
import { runProtocol, seed } from "./testing/short-run.ts";

const replaced = (whom: number): Fault => ({ type: "churn", whom, order: "oldFirst", ms: 0 });
const lost: Fault = { type: "lostDisk", whom: 0, returns: true, ms: 0 };

test("a member that outlasted those with which it began is refused without its disk", async ({ expect }) => {
  const { violations, unknown, faults } = await runProtocol("raft", [replaced(1), replaced(2), lost], ["registers"]);
  expect(violations.map(({ of, text }) => `${of}: ${text}`).join("\n"), `seed ${seed}`).toBe("");
  expect(unknown, `seed ${seed}`).toEqual([]);
  expect(faults).toContain(lost);
});
