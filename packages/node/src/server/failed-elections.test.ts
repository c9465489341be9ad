/** Elections that take longer than the timers allow at first. */

import { nodeId } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import type { Runnable } from "../protocols/index.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { TimedMembers } from "../protocols/testing/timed-members.ts";
import { viewstampedReplicationRunnable } from "../protocols/viewstamped-replication.ts";
import { zabRunnable } from "../protocols/zab.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { FailedElections } from "./failed-elections.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { put } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

describe("the stretch", () => {
  const leader = nodeId("a");

  function member() {
    const clock = new FakeClock();
    const told: number[] = [];
    const elections = new FailedElections(1_000, clock, (stretch) => told.push(stretch));
    let view = { leader: null as NodeId | null, term: 1, commitIndex: 0 };
    /** After `ms`, the view changes. Returns the stretch then. */
    const after = (ms: number, change: Partial<typeof view> = {}): number => {
      clock.advance(ms);
      const before = view;
      view = { ...view, ...change };
      elections.onTurn(before, view);
      return elections.stretch;
    };
    const nextTerm = (ms: number, isHeard = true): number => {
      if (isHeard) elections.onHeard();
      return after(ms, { term: view.term + 1, leader: null });
    };
    return { after, nextTerm, told };
  }

  function stretchedMember() {
    const made = member();
    expect([0, 60_000, 60_000, 60_000, 60_000].map((ms) => made.nextTerm(ms))).toEqual([1, 1, 2, 4, 4]);
    return made;
  }

  test("grows by the time of the failed elections, not by their number", () => {
    const { nextTerm } = member();
    expect(Array.from({ length: 7 }, () => nextTerm(250))).toEqual([1, 1, 1, 1, 1, 1.25, 1.5]);
  });

  test("only counts terms in which another member was heard", () => {
    const { nextTerm } = member();
    expect([false, true, false, false, true].map((isHeard) => nextTerm(1_000, isHeard))).toEqual([1, 1, 1, 1, 2]);
  });

  test("begins again after failures of 24 election timeouts", () => {
    const { nextTerm } = stretchedMember();
    expect(Array.from({ length: 7 }, () => nextTerm(4_000))).toEqual([4, 4, 4, 1, 1, 2, 4]);
  });

  test("ends with a leader's commit, not with one in a fetched log", () => {
    const { after, nextTerm } = stretchedMember();
    expect([after(0, { commitIndex: 1 }), after(0, { leader }), after(0, { commitIndex: 2 })]).toEqual([4, 4, 1]);
    expect([nextTerm(1_000), nextTerm(1_000), nextTerm(1_000)]).toEqual([1, 1, 2]);
  });

  test("is told each time that it changes", () => {
    const { after, nextTerm, told } = stretchedMember();
    for (let term = 0; term < 6; term++) nextTerm(4_000);
    after(0, { leader, commitIndex: 1 });
    expect(told).toEqual([2, 4, 1, 2, 1]);
  });

  test("ends once a leader has lasted, if nothing is written", () => {
    const { after } = stretchedMember();
    const led = { leader };
    expect([after(60_000), after(0, led), after(11_999), after(0, { leader: null })]).toEqual([4, 4, 4, 4]);
    expect([after(60_000, led), after(11_999), after(1)]).toEqual([4, 4, 1]);
  });
});

function testSlowElections<S extends Signature>(runnable: Runnable<S>): void {
  test.each([
    { size: 3, flushMs: 800, roundTripMs: 2, asksBeforeElection: true },
    { size: 5, flushMs: 800, roundTripMs: 200, asksBeforeElection: false },
    { size: 5, flushMs: 0, roundTripMs: 900, asksBeforeElection: false },
  ])(`${runnable.name} replaces its leader with %o, and keeps the new one`, async ({ flushMs, ...options }) => {
    for (const seed of [1, 2, 3]) {
      const members = new TimedMembers(runnable, { ...options, roundTripMs: 2, seed });
      const first = await members.leader(10_000);
      await members.wait(1_000);
      members.flushMs = () => flushMs;
      members.lines.delayMs = options.roundTripMs / 2;
      members.kill(first);
      const leads = (id: NodeId) => members.view(id).leader === id;
      await members.wait(60_000);
      const leader = members.running.find(leads) as NodeId;
      expect(leader, `seed ${seed}`).toBeDefined();
      const { term, lastIndex } = members.view(leader);
      members.request(leader, { type: "broadcast", commands: ["x"] });
      await members.wait(10_000);
      expect(members.view(leader), `seed ${seed}`).toMatchObject({ leader, term, commitIndex: lastIndex + 1 });
    }
  });

  test(`${runnable.name}: members with writes of 800 ms replace a leader that is cut off, and take a put`, async () => {
    const trio = new Trio(runnable, { logBytes: 1_000_000, requestTimeoutMs: 60_000 });
    onTestFinished(() => trio.stop());
    const [leader, second] = await trio.led();
    await trio.pass(1_000);
    [trio.flushMs, trio.cutOff] = [800, leader];
    await trio.pass(2_000);
    let isDone = false;
    second.propose(put("a")).then(
      () => (isDone = true),
      () => undefined,
    );
    await trio.pass(30_000);
    expect(isDone).toBe(true);
  });
}

for (const name of ["raft", "multi-paxos", "viewstamped-replication", "zab"]) protocols.get(name)?.(testSlowElections);

test("a member's events tell of the stretch, and of its end", async () => {
  const told: number[] = [];
  const { trio } = wholeMembers(zabRunnable, Infinity, 2 ** 31, { onStretch: (stretch) => told.push(stretch) });
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  await trio.pass(1_000);
  expect(told).toEqual([]);
  [trio.flushMs, trio.cutOff] = [800, leader];
  await trio.pass(30_000);
  expect(told[0]).toBeGreaterThan(1);
  expect(told.at(-1)).toBe(1);
});

describe("after elections have failed for a while, Raft without pre-votes gets a leader", () => {
  type Cut = (odd: NodeId, from: NodeId, to: NodeId) => boolean;
  test.each<[string, Cut]>([
    ["if only one member reaches the others", (odd, from, to) => from !== odd && to !== odd],
    ["if one member gets no messages", (odd, _, to) => to === odd],
  ])("%s", async (_, isCut) => {
    for (const seed of [1, 2, 3, 4]) {
      const members = new TimedMembers(raftRunnable, { size: 5, roundTripMs: 2, seed, asksBeforeElection: false });
      const first = await members.leader(10_000);
      await members.wait(1_000);
      members.kill(first);
      const odd = members.running[seed % 4] as NodeId;
      members.isCut = (from, to) => isCut(odd, from, to);
      members.flushMs = () => 900;
      await members.wait(10_000);
      members.flushMs = () => 0;
      expect(await members.leader(300_000)).not.toBe(first);
    }
  });
});

test("with slow disks, the next primary of Viewstamped Replication fetches the 20,000 commands that it lacks", async () => {
  const members = new TimedMembers(viewstampedReplicationRunnable, { size: 3, roundTripMs: 2, seed: 1 });
  await members.wait(10_000);
  const first = await members.leader(0);
  const next = members.running[(members.running.indexOf(first) + 1) % 3] as NodeId;
  members.isCut = (from, to) => from === next || to === next;
  for (let lot = 0; lot < 20; lot++) {
    members.request(first, { type: "broadcast", commands: Array.from({ length: 1_000 }, () => "x") });
    await members.wait(100);
  }
  await members.wait(2_000);
  members.kill(first);
  [members.isCut, members.flushMs] = [() => false, () => 800];
  await members.wait(40_000);
  expect(members.view(next).commitIndex).toBeGreaterThanOrEqual(20_000);
});
