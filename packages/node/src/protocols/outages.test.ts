/** A leader dies at a bad moment, and the others have work to do that takes longer than their timers. */

import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { protocols } from "./index.ts";
import type { Runnable } from "./runnable.ts";
import { TimedMembers } from "./testing/timed-members.ts";
import type { TimedOptions } from "./testing/timed-members.ts";

const SEEDS = [1, 2, 3];
const OUTAGE_MS_MAX = 20_000;
const JOINING = nodeId("new");

const broadcast = (length: number) => ({ type: "broadcast", commands: Array.from({ length }, () => "x") }) as const;

/** A cluster for each seed, with its leader. */
async function* clustersOf<S extends Signature>(runnable: Runnable<S>, options: Omit<TimedOptions, "seed">) {
  for (const seed of SEEDS) {
    const members = new TimedMembers(runnable, { ...options, seed });
    await members.wait(10_000);
    yield { members, leader: await members.leader(0) };
  }
}

function testOutages<S extends Signature>(runnable: Runnable<S>): void {
  const { changeMembership } = runnable;
  if (changeMembership === null) throw new Error(`${runnable.name} can't add a member.`);

  describe.each([
    { roundTripMs: 60, asksBeforeElection: true },
    { roundTripMs: 200, asksBeforeElection: true },
    { roundTripMs: 200, asksBeforeElection: false },
  ])(`${runnable.name} with %o`, (lines) => {
    test.each([
      [0, 3],
      [0, 5],
      [1, 5],
    ])("commits 8,000 commands of a dead leader, which %i of %i lack", async (lacking, size) => {
      for await (const { members, leader } of clustersOf(runnable, { ...lines, size })) {
        const missed = members.running.filter((id) => id !== leader).slice(0, lacking);
        members.isCut = (from, to) => from === leader && missed.includes(to);
        members.request(leader, broadcast(8_000));
        members.kill(leader);
        expect(members.view(await members.leader(OUTAGE_MS_MAX)).commitIndex).toBeGreaterThanOrEqual(8_000);
      }
    });

    test("commits no old command of a replaced leader that has followed the next one", async () => {
      for await (const { members, leader } of clustersOf(runnable, { ...lines, size: 3 })) {
        members.isCut = (from, to) => from === leader || to === leader;
        members.request(leader, broadcast(50));
        expect(members.logged(leader)).toHaveLength(50);
        const next = await members.leader(OUTAGE_MS_MAX);
        members.isCut = () => false;
        members.request(next, runnable.reportLoss(leader));
        await members.wait(5_000);
        const present = await members.leader(OUTAGE_MS_MAX);
        const atRest = members.logged(present);
        // Otherwise the return of the replaced leader is a change of the leader itself.
        if (lines.asksBeforeElection) expect(atRest).toEqual([]);
        members.kill(present);
        expect(members.logged(await members.leader(OUTAGE_MS_MAX))).toEqual(atRest);
      }
    });

    test.each(["log", "snapshot"])("goes on if the leader dies while a needed new member gets the %s", async (what) => {
      for await (const { members, leader } of clustersOf(runnable, { ...lines, size: 3 })) {
        members.request(leader, broadcast(16_000));
        await members.wait(2_000);
        const chunks = Array.from({ length: 3_000 }, () => "chunk");
        for (const id of what === "snapshot" ? members.running : [])
          members.request(id, { type: "compact", index: members.view(id).commitIndex, chunks });
        members.request(leader, changeMembership([...members.running, JOINING], []));
        await members.wait(5_000);
        const source = await members.leader(0);
        members.start(JOINING);
        members.request(source, runnable.reportLoss(JOINING));
        await members.wait(50 + 2 * lines.roundTripMs);
        expect(members.view(JOINING).commitIndex).toBeLessThan(16_000);
        members.kill(source);
        expect(members.view(await members.leader(2 * OUTAGE_MS_MAX)).voters).toContain(JOINING);
      }
    });
  });
}

for (const name of ["raft", "multi-paxos", "viewstamped-replication", "zab"]) protocols.get(name)?.(testOutages);
