/**
 * A short run of each protocol besides the first one, which `faults.long.test.ts` has. The leader is lost in every way. The runs
 * mostly wait, so they take place side by side.
 */

import { abilitiesOf, protocolNames } from "@quorate/node";
import { describe, test } from "vitest";
import type { Fault } from "./schedule.ts";
import { runProtocol, seed } from "./testing/short-run.ts";

/** Longer than members need to replace the leader. */
const LOST_MS = 2_000;
/** Longer than an operator needs, also on a busy machine. */
const LONG_LOST_MS = 10_000;

function lostLeaders(replacesLeader: boolean): readonly Fault[] {
  return [
    { type: "kill", whom: "leader", ms: replacesLeader ? LOST_MS : LONG_LOST_MS },
    { type: "asymmetric", whom: "leader", isMute: true, ms: LOST_MS },
    { type: "pause", whom: "leader", ms: LOST_MS },
    { type: "killAll" },
  ];
}

/** Planned, where members can change. */
const REPLACED_LEADER: Fault = { type: "churn", whom: "leader", order: "newFirst", ms: 500 };

describe.concurrent.each(protocolNames.slice(1))("members with %s", (protocol) => {
  test("pass all checks when their leader is lost", async ({ expect }) => {
    const { changesMembers, movesLeadership, replacesLeader } = abilitiesOf(protocol);
    const transfer: readonly Fault[] = movesLeadership ? [{ type: "transfer", places: [0, 1] }] : [];
    const churn: readonly Fault[] = changesMembers ? [REPLACED_LEADER] : [];
    const report = await runProtocol(
      protocol,
      [...lostLeaders(replacesLeader), ...transfer, ...churn],
      ["registers", "sessions", "leases"],
    );
    expect(report.violations.map(({ of, text }) => `${of}: ${text}`).join("\n"), `seed ${seed}`).toBe("");
    expect(report.unknown, `seed ${seed}`).toEqual([]);
    expect(report.missed).toEqual([]);
    for (const { name, answered } of report.clients) expect(answered, name).toBeGreaterThan(0);
    if (!replacesLeader) expect(report.replaced).toBeGreaterThan(0);
  });
});
