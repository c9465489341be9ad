/** The configuration follows the list of members, and a removed member stops. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { MemberError } from "./backend.ts";
import { RemovedError } from "./removed.ts";
import { A, B, C, D, ELECTION_MS, founders, member, Rig } from "./testing/membership-rig.ts";

describe("the leader", () => {
  test("puts the founders into the list once, and no other member does", async () => {
    const rig = new Rig(founders);
    expect(await rig.turn({ leader: nodeId(B) })).not.toContain("propose membersInit");
    rig.carryOut = () => new Promise(() => undefined);
    expect(await rig.turn({ leader: nodeId(A) })).toContain("propose membersInit");
    expect(await rig.turn()).toEqual([]);
    // A restored cluster has a list, but no history yet.
    const restored = new Rig(founders, undefined, true).list(...founders);
    expect(await restored.turn()).toContain("propose membersInit");
  });

  test("repeats a failed proposal after a while", async () => {
    const rig = new Rig(founders);
    rig.carryOut = () => Promise.reject(new MemberError("timeout"));
    expect(await rig.turn()).toContain("propose membersInit");
    expect(await rig.turn()).toEqual([]);
    rig.clock.advance(ELECTION_MS);
    expect(await rig.turn()).toEqual(["propose membersInit"]);
  });

  test("makes the configuration follow the list, and asks again as long as it does not", async () => {
    const rig = new Rig(founders).list(...founders, member(D, { isLearner: true }));
    const change = `change to ${A} ${B} ${C} and ${D}`;
    expect(await rig.turn()).toContain(change);
    expect(await rig.turn()).toEqual([]);
    rig.clock.advance(ELECTION_MS / 10);
    expect(await rig.turn({ isSettled: false })).toEqual([]);
    expect(await rig.turn({ isSettled: true })).toEqual([change]);
    rig.clock.advance(ELECTION_MS / 10);
    expect(await rig.turn({ learners: [nodeId(D)] })).toEqual([]);
  });

  test("does not change the configuration back to an older list", async () => {
    const rig = new Rig([member(A)], [A, B, C]).list(member(A));
    rig.committed = founders;
    expect((await rig.turn()).filter((done) => done.startsWith("change"))).toEqual([]);
    rig.committed = [member(A), member(B)];
    expect(await rig.turn()).toContain(`change to ${A} ${B} and `);
  });

  test("leaves that to the leader", async () => {
    const rig = new Rig(founders).list(...founders, member(D));
    expect((await rig.turn({ leader: nodeId(B) })).filter((done) => done.startsWith("change"))).toEqual([]);
  });
});

test("a single member answers an addition before the new member runs, and others wait until it has its vote", async () => {
  for (const [voters, isAnswered] of [
    [[A], true],
    [[A, B], false],
  ] as const) {
    const rig = new Rig(voters.map((id) => member(id))).list(...voters.map((id) => member(id)));
    const answers: unknown[] = [];
    void rig.membership.add(["http://new:1"], false).then((answer) => answers.push(answer));
    await rig.turn();
    const all = rig.store.members.map(({ id }) => nodeId(id));
    await rig.turn({ voters: all, isSettled: false });
    expect(answers.length > 0).toBe(isAnswered);
    await rig.turn({ isSettled: true });
    expect(answers).toEqual([expect.objectContaining({ ok: true })]);
  }
});

test.each<[string, (of: Rig["membership"]) => Promise<unknown>, readonly string[]]>([
  ["an added learner", (of) => of.add(["http://new:1"], true), ["propose memberAdd"]],
  ["an added voter", (of) => of.add(["http://new:1"], false), ["propose memberAdd"]],
  ["a move", (of) => of.update(B, ["http://new:1"]), ["propose memberUpdate"]],
  ["a removal", (of) => of.remove(C), ["propose memberRemove"]],
  ["a promotion", (of) => of.promote(C), ["propose memberPromote"]],
])("in a new cluster, %s waits until the founders are in the list", async (_, change, proposed) => {
  const rig = new Rig(founders);
  rig.clientUrls = null;
  const proposals = async () => (await rig.turn({ leader: nodeId(B) })).filter((done) => done.startsWith("propose"));
  void change(rig.membership);
  expect(await proposals()).toEqual([]);
  rig.list(...founders);
  expect(await proposals()).toEqual(proposed);
});

test("a member publishes its client URLs once they are known", async () => {
  const rig = new Rig(founders).list(...founders);
  rig.clientUrls = null;
  expect(await rig.turn()).not.toContain("propose memberPublish");
  rig.clientUrls = [`http://${A}:4`];
  expect(await rig.turn()).toContain("propose memberPublish");
  expect(rig.store.members.find(({ id }) => id === A)?.clientUrls).toEqual([`http://${A}:4`]);
});

test("a turn without changes reads the list only once, and changes are still noticed", async () => {
  const rig = new Rig(founders).list(...founders);
  await rig.turn();
  await rig.turn();
  rig.looks = 0;
  await rig.turn();
  expect(rig.looks).toBe(1);
  rig.apply({ type: "memberUpdate", id: B, peerUrls: ["http://moved:1"] });
  expect(await rig.turn()).toEqual([`peer ${B} at http://moved:1`]);
  expect(rig.looks).toBeGreaterThan(2);
});

describe("a member that is removed", () => {
  test("stops when the protocol has agreed, and not while it leads", async () => {
    const rig = Object.assign(new Rig(founders).list(...founders), { movesLeadership: false });
    await rig.turn();
    rig.apply({ type: "memberRemove", id: A });
    expect(await rig.turn()).toContain(`change to ${B} ${C} and `);
    await rig.turn({ voters: [nodeId(B), nodeId(C)] });
    expect(rig.failures).toEqual([]);
    await rig.turn({ leader: null });
    expect(rig.failures).toEqual([expect.any(RemovedError)]);
  });

  test("stays as long as the protocol needs it, and stops when another reports that it no longer does", async () => {
    const rig = new Rig(founders).list(...founders);
    rig.applied = 7;
    await rig.turn({ leader: nodeId(B) });
    rig.apply({ type: "memberRemove", id: A });
    await rig.turn();
    rig.clock.advance(1_000 * ELECTION_MS);
    await rig.turn();
    await rig.turn({ voters: [nodeId(B), nodeId(C)], isSettled: false });
    expect(rig.failures).toEqual([]);
    // The reporting member has committed the removal; this one may have applied as much.
    rig.membership.onToldRemoved(C, 7);
    expect(rig.failures).toEqual([expect.any(RemovedError)]);
  });

  test("stops at once if it is started again", async () => {
    const rig = new Rig(founders, [B, C]).list(...founders);
    rig.apply({ type: "memberRemove", id: A });
    await rig.turn({ leader: null, isSettled: false });
    expect(rig.failures).toEqual([]);
    await rig.turn({ isSettled: true });
    expect(rig.failures).toEqual([expect.any(RemovedError)]);
  });

  test("accepts another's report if it has had no leader for long and has applied less", async () => {
    const rig = new Rig(founders).list(...founders);
    rig.applied = 7;
    await rig.turn({ leader: nodeId(B) });
    rig.clock.advance(100 * ELECTION_MS);
    rig.membership.onToldRemoved(C, 8);
    await rig.turn({ leader: null });
    rig.clock.advance(2 * ELECTION_MS - 1);
    rig.membership.onToldRemoved(C, 8);
    // A member that leads or follows in the meantime was not removed.
    await rig.turn({ leader: nodeId(B) });
    await rig.turn({ leader: null });
    rig.clock.advance(2 * ELECTION_MS - 1);
    rig.membership.onToldRemoved(C, 8);
    expect(rig.failures).toEqual([]);
    rig.clock.advance(1);
    rig.membership.onToldRemoved(C, 8);
    expect(rig.failures.map(String)).toEqual([
      `RemovedError: Member ${A} has been removed from the cluster, says the member ${C}. To have it join again, delete ` +
        `its data directory and add it as a new member.`,
    ]);
  });

  test("ignores a report by a member that has applied no more than this one, whose list contains it", async () => {
    const rig = new Rig(founders).list(...founders);
    rig.applied = 7;
    await rig.turn({ leader: null });
    rig.clock.advance(100 * ELECTION_MS);
    await rig.turn();
    rig.membership.onToldRemoved(C, 7);
    expect(await rig.turn()).toContain("Another member reports that this one was removed, which is wrong.");
    expect(rig.failures).toEqual([]);
  });

  test("is not a joining one that reads entries from before it was added", async () => {
    const rig = new Rig([], []).list(member(B), member(C));
    await rig.turn({ leader: nodeId(B), voters: [nodeId(B), nodeId(C)] });
    rig.clock.advance(100 * ELECTION_MS);
    await rig.turn();
    expect(rig.failures).toEqual([]);
  });
});

describe("an operator", () => {
  test("gets the result of a change when the configuration has followed", async () => {
    const rig = new Rig(founders).list(...founders);
    let outcome: unknown = null;
    void rig.membership.remove(C).then((result) => {
      outcome = result;
    });
    await rig.turn();
    rig.clock.advance(ELECTION_MS);
    await rig.turn();
    expect(outcome).toBeNull();
    await rig.turn({ voters: [nodeId(A), nodeId(B)] });
    expect(outcome).toMatchObject({ ok: true, member: null, members: [{ id: A }, { id: B }] });
  });

  test("gets the result from a member that removes itself, and never sees the end of the change", async () => {
    const rig = new Rig(founders).list(...founders);
    rig.applied = 7;
    await rig.turn({ leader: nodeId(B) });
    let outcome: unknown = null;
    void rig.membership.remove(A).then((result) => {
      outcome = result;
    });
    await rig.turn();
    expect(outcome).toBeNull();
    rig.membership.onToldRemoved(B, 7);
    await rig.turn();
    expect(outcome).toMatchObject({ ok: true, members: [{ id: B }, { id: C }] });
    expect(rig.failures).toEqual([expect.any(RemovedError)]);
  });

  test("gets an error if it does not follow in time, or the member stops", async () => {
    const rig = new Rig(founders).list(...founders);
    const late = expect(rig.membership.remove(C)).rejects.toMatchObject({ fault: "timeout" });
    await rig.turn();
    rig.clock.advance(1_000);
    await late;
    const stopped = expect(rig.membership.remove(B)).rejects.toMatchObject({ fault: "stopped" });
    await rig.turn();
    rig.membership.stop();
    await stopped;
  });

  test("gets the store's reason for refusing a change, without waiting for the configuration", async () => {
    const rig = new Rig(founders).list(...founders);
    expect(await rig.membership.remove(D)).toEqual({ ok: false, error: "memberNotFound" });
    expect(await rig.membership.update(B, [`http://${C}:1`])).toEqual({ ok: false, error: "peerUrlExists" });
  });

  test("moves leadership to a voter, from the leader", async () => {
    const rig = new Rig(founders).list(...founders);
    await expect(rig.membership.moveLeader(D)).rejects.toMatchObject({ fault: "badTransferee" });
    await rig.membership.moveLeader(A);
    rig.connected = [C];
    await expect(rig.membership.moveLeader(B)).rejects.toMatchObject({ fault: "transfereeAway" });
    rig.connected = [B, C];
    expect(rig.done).toEqual([]);
    const moved = rig.membership.moveLeader(B);
    expect(await rig.turn()).toContain(`transfer to ${B}`);
    await rig.turn({ leader: nodeId(B) });
    await moved;
    await expect(rig.membership.moveLeader(C)).rejects.toMatchObject({ fault: "notLeader" });
    await rig.turn({ leader: null });
    await expect(rig.membership.moveLeader(C)).rejects.toMatchObject({ fault: "noLeader" });
  });

  test("names the protocol as the reason if that can't move leadership", async () => {
    const rig = new Rig(founders).list(...founders);
    rig.movesLeadership = false;
    await expect(rig.membership.moveLeader(B)).rejects.toMatchObject({ fault: "noTransfer" });
  });

  test("gets an error if leadership was not moved", async () => {
    const rig = new Rig(founders).list(...founders);
    const refused = expect(rig.membership.moveLeader(B)).rejects.toMatchObject({ fault: "leaderChanged" });
    rig.membership.onRefused({ type: "transfer", isTargetWrong: false });
    await refused;
  });
});

test("a retiring leader transfers leadership to the member with the longest log, and waits no longer than an election", async () => {
  const rig = new Rig(founders).list(...founders);
  const retired = rig.membership.retire();
  expect(await rig.turn()).toContain(`transfer to ${C}`);
  rig.clock.advance(ELECTION_MS);
  await retired;
  await rig.turn({ leader: nodeId(C) });
  await rig.membership.retire();
  expect(rig.done).toEqual([]);
});

test("a retiring leader passes over a member that has just gone, and does not wait for one that goes", async () => {
  const rig = Object.assign(new Rig(founders).list(...founders), { connected: [B] });
  const retired = rig.membership.retire();
  expect(await rig.turn()).toContain(`transfer to ${B}`);
  rig.connected = [];
  await rig.turn();
  await retired;
  await rig.membership.retire();
  expect(rig.done).toEqual([]);
});

describe("a leader whose followers count as silent, since it has just checked its quorum", () => {
  test("hands over to one that is connected", async () => {
    const rig = Object.assign(new Rig(founders).list(...founders), { areActive: false, connected: [B] });
    void rig.membership.retire();
    expect(await rig.turn()).toContain(`transfer to ${B}`);
  });

  test("makes a new voter a learner only if they stay silent", async () => {
    const rig = Object.assign(new Rig(founders).list(...founders, member(D)), { areActive: false });
    await rig.turn();
    const changesAfter = (ms: number): number => {
      rig.clock.advance(ms);
      rig.membership.onRefused({ type: "membership", learnersFirst: true });
      return rig.done.length;
    };
    expect([0, ELECTION_MS / 10, ELECTION_MS / 10].map(changesAfter)).toEqual([0, 0, 1]);
  });
});

describe("a removed leader that can't leave the configuration, since a new voter does not answer", () => {
  /** The transfers that it requests after `removed` have left the list. */
  async function transfers(removed: readonly string[], areActive = true): Promise<readonly string[]> {
    const rig = Object.assign(new Rig([...founders, member(D)]).list(...founders, member(D)), { areActive });
    for (const id of removed) rig.apply({ type: "memberRemove", id });
    await rig.turn();
    for (const ms of [0, ELECTION_MS / 5]) {
      rig.clock.advance(ms);
      rig.membership.onRefused({ type: "membership", learnersFirst: true });
    }
    const done = await rig.turn();
    // The quorum still needs it, also as a follower.
    await rig.turn({ leader: nodeId(B) });
    expect(rig.failures).toEqual([]);
    return done.filter((one) => one.startsWith("transfer"));
  }

  test("hands over to a listed voter, and stays", async () => {
    expect(await transfers([A])).toEqual([`transfer to ${C}`]);
    expect(await transfers([A, C])).toEqual([`transfer to ${B}`]);
  });

  test("does not hand over to a removed or silent one", async () => {
    expect(await transfers([A, B, C])).toEqual([]);
    expect(await transfers([A], false)).toEqual([]);
  });

  test("is the only leader that hands over", async () => {
    expect(await transfers([C])).toEqual([]);
  });
});

test.each([
  [[C], B],
  [[B, C], C],
])("a retiring leader prefers a listed voter: without %j it chooses %s", async (removed, next) => {
  const rig = new Rig(founders).list(...founders);
  for (const id of removed) rig.apply({ type: "memberRemove", id });
  void rig.membership.retire();
  expect(await rig.turn()).toContain(`transfer to ${next}`);
});
