/** Elections that take longer than the timers allow at first. */

import { nodeId } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import type { Runnable } from "../protocols/index.ts";
import { TimedMembers } from "../protocols/testing/timed-members.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { FailedElections } from "./failed-elections.ts";
import { put } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

describe("the stretch", () => {
  const voters = ["a", "b", "c", "d", "e"].map(nodeId);
  const [, second, third] = voters as [NodeId, NodeId, NodeId];

  function member() {
    const clock = new FakeClock();
    const elections = new FailedElections(1_000, clock);
    let view = { leader: null as NodeId | null, term: 1, commitIndex: 0, voters };
    /** After `ms`, the view changes. Returns the stretch then. */
    const after = (ms: number, change: Partial<typeof view> = {}): number => {
      clock.advance(ms);
      const before = view;
      view = { ...view, ...change };
      elections.onTurn(before, view);
      return elections.stretch;
    };
    const nextTerm = (ms: number, heard = [second, third]): number => {
      for (const id of heard) elections.onHeard(id);
      return after(ms, { term: view.term + 1, leader: null });
    };
    return { after, nextTerm };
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

  test("only counts terms in which a majority of the voters was heard", () => {
    const { nextTerm } = member();
    const heard = [[], [second, third], [second], [third, nodeId("learner")], [second, third]];
    expect(heard.map((others) => nextTerm(1_000, others))).toEqual([1, 1, 1, 1, 2]);
  });

  test("ends with a commit, and the next election begins anew", () => {
    const { after, nextTerm } = stretchedMember();
    expect([after(0, { commitIndex: 1 }), nextTerm(1_000), nextTerm(1_000), nextTerm(1_000)]).toEqual([1, 1, 1, 2]);
  });

  test("ends once a leader has lasted, if nothing is written", () => {
    const { after } = stretchedMember();
    const led = { leader: second };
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
