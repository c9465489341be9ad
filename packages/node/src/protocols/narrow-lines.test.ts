/** A bare majority has megabytes to exchange over lines of 1 Mbit/s. That must not take much longer than the lines need. */

import type { NodeId, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { protocols } from "./index.ts";
import type { Runnable } from "./runnable.ts";
import { TimedMembers } from "./testing/timed-members.ts";
import type { TimedOptions } from "./testing/timed-members.ts";

const SEEDS = [1, 2, 3];
const BYTES_PER_SECOND = 125_000;
const MB = 1_000_000;

const values = (length: number, bytes: number) => Array.from({ length }, () => "v".repeat(bytes));
const allowedMs = (bytes: number) => 20_000 + (4_000 * bytes) / BYTES_PER_SECOND;

function testLines<S extends Signature>(runnable: Runnable<S>): void {
  async function started(options: TimedOptions) {
    const members = new TimedMembers(runnable, options);
    await members.wait(10_000);
    const leader = await members.leader(0);
    const others = members.running.filter((id) => id !== leader) as [NodeId, NodeId, ...NodeId[]];
    /** From now on all links work, and are slow. */
    const narrow = () => {
      members.lines.bytesPerSecond = BYTES_PER_SECOND;
      members.isCut = () => false;
      for (const from of members.running)
        for (const to of members.running) if (to !== from) members.request(from, runnable.reportLoss(to));
    };
    return { members, leader, others, narrow };
  }

  async function sendingSnapshot(seed: number, chunks: readonly string[], size = 3) {
    const { members, leader, others, narrow } = await started({ roundTripMs: 300, size, seed });
    const [behind, third] = others;
    members.isCut = (...ends) => ends.includes(behind);
    members.request(leader, { type: "broadcast", commands: values(10, 1) });
    await members.wait(10_000);
    const index = members.view(leader).commitIndex;
    for (const id of [leader, ...others.slice(1)]) members.request(id, { type: "compact", index, chunks });
    narrow();
    const hasCaughtUp = () => members.view(behind).commitIndex >= index;
    expect(hasCaughtUp()).toBe(false);
    return { members, behind, third, hasCaughtUp };
  }

  test.each(["read", "broadcast"] as const)(
    `${runnable.name}: a member that lags gets no message for each %s`,
    async (type) => {
      const {
        members,
        leader,
        others: [slow],
      } = await started({ roundTripMs: 0, size: 3, seed: 1 });
      const { commitIndex } = members.view(leader);
      members.lines.far = { member: slow, delayMs: 400 };
      const before = members.sentTo(slow);
      for (let id = 0; id < 500; id++) {
        members.request(leader, type === "read" ? { type, id } : { type, commands: [id] });
        await members.wait(1);
      }
      expect(members.sentTo(slow) - before).toBeLessThan(100);
      await members.wait(2_000);
      expect(members.view(slow).commitIndex).toBe(commitIndex + (type === "read" ? 0 : 500));
    },
  );

  test.runIf(runnable.failover === null).each([
    { size: 3, haveValues: true, ms: allowedMs(2 * MB) },
    { size: 5, haveValues: true, ms: allowedMs(2 * MB) },
    { size: 3, haveValues: false, ms: 4_000 },
  ])(
    `${runnable.name}: a new leader commits although heartbeats wait behind values: %o`,
    async ({ size, haveValues, ms }) => {
      const { members, leader, narrow } = await started({ roundTripMs: 40, size, seed: 1 });
      members.lines.hasOneQueue = true;
      if (!haveValues) narrow();
      members.request(leader, { type: "broadcast", commands: values(2, MB) });
      members.kill(leader);
      narrow();
      expect(await members.leader(ms)).not.toBe(leader);
    },
  );

  describe.each(SEEDS)(`${runnable.name} with seed %i`, (seed) => {
    test.runIf(runnable.failover === null).each([
      { count: 6, bytes: MB, roundTripMs: 40, asksBeforeElection: false },
      { count: 6, bytes: MB, roundTripMs: 200, asksBeforeElection: true },
      { count: 4_000, bytes: 170, roundTripMs: 300, asksBeforeElection: true },
    ])("three of five find a leader if only one has its last commands: %o", async ({ count, bytes, ...options }) => {
      const { members, leader, others, narrow } = await started({ ...options, size: 5, seed });
      members.isCut = (from, to) => from === leader && others.slice(2).includes(to);
      members.request(leader, { type: "broadcast", commands: values(count, bytes) });
      for (const id of [leader, others[0]]) members.kill(id);
      narrow();
      const next = await members.leader(allowedMs(count * (bytes + 60)));
      expect(members.view(next).commitIndex).toBeGreaterThanOrEqual(count);
    });

    test("a member gets a snapshot of which each chunk takes eight election timeouts", async () => {
      const { members, third, hasCaughtUp } = await sendingSnapshot(seed, values(10, MB));
      members.kill(third);
      await members.until("it has caught up", allowedMs(10 * MB), hasCaughtUp);
    });

    test.each([
      [1, 3_000],
      [2, 5_000],
    ])(
      "a member gets a snapshot although its site of %i is cut off for %i ms again and again",
      async (count, breakMs) => {
        const { members, behind, third, hasCaughtUp } = await sendingSnapshot(
          seed,
          values(200, MB / 10),
          2 * count + 1,
        );
        for (let ms = 0; ms < allowedMs(20 * MB) && !hasCaughtUp(); ms += 20_000 + breakMs) {
          await members.wait(20_000);
          await members.stall([behind, third].slice(0, count), breakMs);
        }
        expect(hasCaughtUp()).toBe(true);
      },
    );
  });
}

for (const name of ["raft", "multi-paxos", "viewstamped-replication", "zab", "fixed-leader"])
  protocols.get(name)?.(testLines);
