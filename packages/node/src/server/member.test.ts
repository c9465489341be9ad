/** A member that does not lead, and the results of its questions to the leader. */

import { setImmediate } from "node:timers/promises";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test, vi } from "vitest";
import { memoryShares } from "../memory.ts";
import { PeerError, peerLimits } from "../peers/index.ts";
import type { PeerStatus } from "../peers/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { storeMachine } from "../store/index.ts";
import { del, put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import type { Member } from "./member.ts";
import { OlderCopyError } from "./older-copy.ts";
import type { Replication } from "./replication-types.ts";
import { follower, founded, leader } from "./testing/follower-rig.ts";

const never = (): Promise<never> => new Promise(() => undefined);
const done: Replication["propose"] = () => Promise.resolve({ ok: true, value: { type: "done" }, revision: 1 });

test("a member that has dropped messages tells their sender", () => {
  const ask = vi.fn(never);
  follower(ask).listener?.onDropped(leader);
  expect(ask).toHaveBeenCalledWith(leader, { type: "dropped" }, expect.any(Number));
});

test("a slow ballot at one member is told to the replication of another", async () => {
  const [ask, onToldSlowBallot] = [vi.fn(never), vi.fn()];
  follower(ask).listener?.onSlowBallot(leader);
  expect(ask).toHaveBeenCalledWith(leader, { type: "slowBallot" }, expect.any(Number));
  await follower(never, { onToldSlowBallot }).member.answer(leader, { type: "slowBallot" });
  expect(onToldSlowBallot).toHaveBeenCalledOnce();
});

test("each question of a lot about leases gets an answer", async () => {
  const questions = ["renewLease", "leaseLife"].map((type) => ({ type, id: "7" }));
  const told = await follower(never).member.answer(leader, { type: "leases", questions });
  expect(told).toEqual([{ type: "notLeader" }, { type: "notLeader" }]);
});

test("a former leader is told to stay while commands are on their way to it", async () => {
  const [former, other] = [nodeId("00000000000000f1"), nodeId("00000000000000f2")];
  const { member } = follower(never, { awaitsVerdictOf: (of) => of === former });
  expect(await member.answer(former, { type: "leader" })).toBe(former);
  expect(await member.answer(other, { type: "leader" })).toBe(leader);
});

test("a stopping member asks the others for their leader only if it has handed leadership over", async () => {
  const self = nodeId("00000000000000a1");
  const view = {
    leader: self,
    term: 1,
    commitIndex: 0,
    lastIndex: 0,
    voters: [self, leader],
    learners: [],
    isSettled: true,
  };
  const ask = vi.fn(() => Promise.resolve(leader));
  let canHandOver = false;
  const { member } = follower(ask, {
    view,
    status: () => [{ peer: leader, isConnected: true } as PeerStatus],
    followers: () => [{ node: leader, match: 0, isActive: true }],
    transferLeadership: (to) => {
      if (canHandOver) view.leader = to;
      return canHandOver;
    },
  });
  await member.retire();
  expect(ask).not.toHaveBeenCalled();
  canHandOver = true;
  await member.retire();
  await member.retire();
  expect(ask.mock.calls).toEqual([[leader, { type: "leader" }, 100]]);
});

test("a removed member asks the others for their leader only if it has led", async () => {
  const ask = vi.fn(() => Promise.resolve(leader));
  const status = () => [{ peer: leader, isConnected: true } as PeerStatus];
  const { member, listener } = follower(ask, { status, propose: done });
  await member.afterRemoval();
  expect(ask).not.toHaveBeenCalled();
  listener?.onTurn({ ...member.view, leader: nodeId(member.memberId) }, false);
  listener?.onTurn(member.view, false);
  await member.afterRemoval();
  expect(ask).toHaveBeenLastCalledWith(leader, { type: "leader" }, 100);
});

test("a program of the first release need not handle commands that can't be applied", () => {
  const { listener } = follower(() => Promise.reject(new Error("No member is asked.")));
  expect(listener).not.toBeNull();
  listener?.onApplyFailed(1, { type: "compact", revision: 1 }, new Error("It can't be applied."));
});

test.each([
  ["unreachable", true],
  ["noRoom", true],
  ["unknownPeer", true],
  ["notMember", true],
  ["removed", true],
  ["clusterMismatch", true],
  ["wrongMember", true],
  ["versionMismatch", true],
  ["notAllowed", true],
  ["timeout", false],
  ["closed", false],
  ["stopped", false],
  ["refused", false],
] as const)("after the error %s commands were certainly not sent: %s", async (code, isCertain) => {
  const { forward } = follower(() => Promise.reject(new PeerError(code, "")));
  if (isCertain) expect(await forward(leader, [])).toEqual({ type: "unsent" });
  else await expect(forward(leader, [])).rejects.toMatchObject({ code });
});

test.each([
  ["unreachable", "leaderChanged"],
  ["closed", "leaderChanged"],
  ["timeout", "timeout"],
] as const)("if the leader can't be asked (%s), the operator gets %s", async (code, fault) => {
  const { member } = follower(() => Promise.reject(new PeerError(code, "")));
  await expect(member.addMember(["http://127.0.0.1:1"], false)).rejects.toMatchObject({ name: "MemberError", fault });
});

test("the operator gets the leader's reason for refusing a change", async () => {
  const advised = follower(() => Promise.resolve({ type: "no", fault: "unhealthyCluster" }));
  const asked = advised.member.addMember(["http://127.0.0.1:1"], false);
  await expect(asked).rejects.toMatchObject({ fault: "unhealthyCluster" });
  const late = follower(() => Promise.resolve({ type: "notLeader" }));
  await expect(late.member.addMember([], false)).rejects.toMatchObject({ fault: "leaderChanged" });
});

test("a member that runs out of memory refuses what needs more, raises the alarm if that lasts, and takes what makes room", async () => {
  const proposed: string[] = [];
  const propose: Replication["propose"] = (command) => {
    proposed.push(command.type);
    return Promise.resolve({ ok: true, value: { type: "done" }, revision: 1 });
  };
  let fullMs = 1;
  const { member } = follower(() => Promise.reject(new Error("No member is asked.")), {
    propose,
    memoryFullMs: () => fullMs,
  });
  expect(await member.propose(put("key", "value"))).toMatchObject({ ok: false, error: "noSpace" });
  expect(proposed).toEqual([]);
  fullMs = 60_000;
  expect(await member.propose(put("key", "value"))).toMatchObject({ ok: false, error: "noSpace" });
  expect(await member.propose({ type: "compact", revision: 1 })).toMatchObject({ ok: true });
  expect(proposed).toEqual(["alarmRaise", "compact"]);
});

test("a session's request reaches the store of a member that runs out of memory only if the store refuses what is new", async () => {
  const request = {
    type: "sessionRequest",
    client: "1",
    sequence: 1,
    acknowledged: 1,
    command: put("a", "1"),
  } as const;
  const answerWith = (store: Replication["store"]) =>
    follower(never, { store, propose: done, memoryFullMs: () => 1 }).member.propose(request);
  await expect(answerWith(storeMachine.initial)).rejects.toMatchObject({ fault: "tooManyRequests" });
  const alarm = { type: "alarmRaise", member: "00000000000000a1", alarm: "noSpace" } as const;
  expect(await answerWith(after(alarm))).toMatchObject({ ok: true });

  const first = { ok: true, value: { type: "done" }, revision: 7 } as const;
  const { member } = follower(never, { repeatedAnswerTo: () => first, memoryFullMs: () => 1 });
  expect(await member.propose(request)).toBe(first);
});

test("a command that does not fit into a message is refused before it reaches the log", async () => {
  const propose = vi.fn(done);
  const answer = follower(never, { propose }).member.propose(put("key", "v".repeat(peerLimits.frameMax)));
  await expect(answer).rejects.toMatchObject({ fault: "tooLarge" });
  expect(propose.mock.calls.length).toBe(0);
});

test("a leader looks again before it refuses a change, since followers count as silent for a moment", async () => {
  const clock = new FakeClock();
  const followers = vi.fn<Replication["followers"]>(() => []);
  followers.mockReturnValueOnce([{ node: leader, match: 0, isActive: false }]);
  const { member } = follower(never, { clock, followers });
  const answer = member.answer(leader, { type: "mayChange", change: { type: "promote", id: leader } });
  await setImmediate();
  clock.advance(20);
  expect([await answer, followers.mock.calls.length]).toEqual([{ type: "yes" }, 2]);
});

test("a change that a leader has allowed holds up the next one also in a later term", async () => {
  const clock = new FakeClock();
  const { member, listener } = follower(never, { clock, followers: () => [] });
  const ask = () => member.answer(leader, { type: "mayChange", change: { type: "addVoter" } });
  expect(await ask()).toEqual({ type: "yes" });
  listener?.onTurn({ ...member.view, term: 2 }, false);
  const second = ask();
  clock.advance(500);
  expect(await second).toEqual({ type: "no", fault: "memberChanging" });
});

test.each<[string, (member: Member) => Promise<unknown>]>([
  ["add a voter", (member) => member.addMember(["http://127.0.0.1:1"], false)],
  ["add a learner", (member) => member.addMember(["http://127.0.0.1:1"], true)],
  ["remove a member", (member) => member.removeMember(leader)],
  ["promote a learner", (member) => member.promoteMember(leader)],
])("no leader is needed to say that the protocol can't %s", async (_, change) => {
  const ask = vi.fn(() => Promise.resolve({ type: "yes" }));
  const linearize = () => Promise.reject(new Error("No leader is known."));
  const { member } = follower(ask, { hasFixedMembers: true, linearize });
  await expect(change(member)).rejects.toMatchObject({ fault: "fixedMembers" });
  expect(ask).not.toHaveBeenCalled();
});

test("a member sends a snapshot without a leader, but not an empty one of a store that has not begun", async () => {
  const linearize = () => Promise.reject(new Error("No leader is known."));
  const snapshotOf = (store: Replication["store"]) => follower(never, { linearize, store }).member.snapshot();
  await expect(snapshotOf(storeMachine.initial)).rejects.toThrow("No leader is known.");
  await expect(snapshotOf(founded)).rejects.toThrow("Nothing is stored here.");
});

const LONG_KEY = "k".repeat(1024 * 1024);

test.each([
  ["for it to catch up", del(LONG_KEY, "z", true), memoryShares().catchUpBytes],
  ["with long keys", put(LONG_KEY, ""), memoryShares().indexBytes / 4],
])("a member limits the requests that wait %s", async (_, command, bytesMax) => {
  const { member } = follower(never, { propose: never, linearize: never });
  const refused: unknown[] = [];
  const fitting = Math.floor(bytesMax / LONG_KEY.length);
  const ask = async (count: number): Promise<number> => {
    for (let at = 0; at < count; at++) member.propose(command).catch((error: unknown) => refused.push(error));
    await setImmediate();
    return refused.length;
  };
  expect(await ask(fitting - 1)).toBe(0);
  expect(await ask(2)).toBeGreaterThan(0);
  expect(refused[0]).toMatchObject({ fault: "tooManyRequests" });
});

test("a member catches up before it judges a request that may read too much, and not before others", async () => {
  const { member } = follower(() => Promise.reject(new Error("No member is asked.")), {
    propose: done,
    linearize: () => Promise.reject(new Error("It lags behind.")),
  });
  await expect(member.propose(del("a", "z", true))).rejects.toThrow("It lags behind.");
  expect(await member.propose(del("a", "z"))).toMatchObject({ ok: true });
});

test("a member ends if its leader knows that its data directory is an older copy", async () => {
  const failures: unknown[] = [];
  const onFailure = (error: unknown): void => void failures.push(error);
  const { member, listener } = follower(() => Promise.resolve({ term: 1, index: 5 }), { onFailure });
  listener?.onTurn(
    { leader, term: 1, commitIndex: 0, lastIndex: 0, voters: [leader], learners: [], isSettled: true },
    false,
  );
  await setImmediate();
  expect(failures).toEqual([expect.any(OlderCopyError)]);
  member.stop();
});

test("renewals that fail together are logged once a second", async () => {
  const clock = new FakeClock();
  const onSetback = vi.fn();
  const { member } = follower(() => Promise.reject(new PeerError("unreachable", "")), { clock, onSetback });
  const linesAfter = async (ms: number): Promise<number> => {
    clock.advance(ms);
    for (const id of ["1", "2", "3"]) member.keepLeaseAlive(id).catch(() => undefined);
    await setImmediate();
    return onSetback.mock.calls.length;
  };
  expect([await linesAfter(0), await linesAfter(999), await linesAfter(1)]).toEqual([1, 1, 2]);
});

test("renewals end when the member stops, whether they wait for an answer or for their next attempt", async () => {
  const answers: (() => void)[] = [];
  const ask = () => new Promise<Plain>((_, reject) => answers.push(() => reject(new PeerError("closed", ""))));
  const { member } = follower(ask);
  const renewals = Promise.allSettled(["1", "2"].map((id) => member.keepLeaseAlive(id)));
  await setImmediate();
  answers[0]?.();
  await setImmediate();
  member.stop();
  answers[1]?.();
  const stopped = { status: "rejected", reason: { fault: "stopped" } };
  expect(await renewals).toMatchObject([stopped, stopped]);
});
