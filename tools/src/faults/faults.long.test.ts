/**
 * Short runs of the harness, and runs over members with bugs, which it must find. `npm run faults` runs longer.
 *
 * They are in one file so that they take turns. Side by side, the clients of one run starve the members of the others.
 */

import { abilitiesOf, protocolNames } from "@quorate/node";
import { expect, test } from "vitest";
import type { Report } from "./report.ts";
import type { Fault, FaultName } from "./schedule.ts";
import { BUG_RUNS } from "./testing/bug-runs.ts";
import { areFindable, possible, runProtocol, runShortly, seed, seekAll } from "./testing/short-run.ts";

function expectPass(report: Report): void {
  expect(report.violations.map(({ of, text }) => `${of}: ${text}`).join("\n"), `seed ${seed}`).toBe("");
  expect(report.unknown, `seed ${seed}`).toEqual([]);
  expect(report.missed).toEqual([]);
  // Otherwise the run would prove little.
  for (const { name, answered } of report.clients) expect(answered, name).toBeGreaterThan(0);
}

/** Those that concern all members, or need something of the machine. */
const FAULTS: readonly FaultName[] = ["transfer", "power", "churn", "full", "clock"];

test("members without a bug pass all checks", async () => {
  const report = await runShortly(FAULTS.filter((name) => possible.includes(name)));
  expectPass(report);
  expect(report.watched).toBeGreaterThan(0);
});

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
const REPLACED_LEADER: Fault = { type: "churn", whom: "leader", order: "newFirst", returns: false, ms: 500 };

test.each(protocolNames.slice(1))("members with %s pass all checks when their leader is lost", async (protocol) => {
  const { changesMembers, movesLeadership, replacesLeader } = abilitiesOf(protocol);
  const transfer: readonly Fault[] = movesLeadership ? [{ type: "transfer", places: [0, 1] }] : [];
  const churn: readonly Fault[] = changesMembers ? [REPLACED_LEADER] : [];
  const script = [...lostLeaders(replacesLeader), ...transfer, ...churn];
  const report = await runProtocol(protocol, script, ["registers", "sessions", "leases"]);
  expectPass(report);
  if (!replacesLeader) expect(report.replaced).toBeGreaterThan(0);
});

const replaced = (whom: number): Fault => ({ type: "churn", whom, order: "oldFirst", returns: false, ms: 0 });

test("a member that outlasted those with which it began is refused without its disk", async () => {
  const lost: Fault = { type: "churn", whom: 0, order: "lost", returns: true, ms: 0 };
  const report = await runProtocol("raft", [replaced(1), replaced(2), lost], ["registers"]);
  expectPass(report);
  expect(report.faults).toContain(lost);
});

for (const names of BUG_RUNS) {
  test(`members with bugs are found out: ${names.join(", ")}`, async ({ skip }) => {
    skip(!areFindable(names));
    expect(await seekAll(names), `seed ${seed}`).toEqual([]);
  });
}
