/** The transport follows the list of members, and what others report. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { A, B, C, D, ELECTION_MS, founders, member, Rig } from "./testing/membership-rig.ts";

describe("the transport", () => {
  test("knows the founders before there is a list, and then the list", async () => {
    const rig = new Rig(founders);
    const known = [B, C].map((id) => `peer ${id} at http://${id}:1`);
    expect(await rig.turn({ leader: null })).toEqual(known);
    rig.list(...founders);
    rig.apply({ type: "memberUpdate", id: B, peerUrls: ["http://elsewhere:1"] });
    expect(await rig.turn()).toEqual([`peer ${B} at http://elsewhere:1`]);
  });

  test("communicates with a removed member until the protocol has committed the removal", async () => {
    const rig = new Rig(founders).list(...founders);
    await rig.turn({ leader: nodeId(B) });
    rig.apply({ type: "memberRemove", id: C });
    expect(await rig.turn()).toEqual([]);
    expect(await rig.turn({ voters: [nodeId(A), nodeId(B)], isSettled: false })).toEqual([]);
    expect(await rig.turn({ isSettled: true })).toEqual([`no peer ${C}`]);
  });

  test("keeps a removed member until its verdict on forwarded commands has come", async () => {
    const rig = new Rig(founders).list(...founders);
    await rig.turn({ leader: nodeId(B) });
    rig.awaited = C;
    rig.apply({ type: "memberRemove", id: C });
    expect(await rig.turn({ voters: [nodeId(A), nodeId(B)] })).toEqual([]);
    rig.awaited = null;
    expect(await rig.turn()).toEqual([`no peer ${C}`]);
  });

  test("knows members that are in the log but not yet in the list, if they take part", async () => {
    const rig = new Rig([member(A), member(B)], [A, B, D]);
    rig.logged = new Map([
      [B, ["http://moved:1"]],
      [C, ["http://gone:1"]],
      [D, ["http://new:1"]],
    ]);
    // The move may yet be refused.
    expect(await rig.turn({ leader: null })).toEqual([
      `peer ${B} at http://moved:1 http://${B}:1`,
      `peer ${D} at http://new:1`,
    ]);
    // Between two memberships, even removed members may still count.
    expect(await rig.turn({ isSettled: false })).toEqual([`peer ${C} at http://gone:1`]);
  });
});

describe("a member without a leader", () => {
  test("asks the others for addresses, and uses all known ones until the list has the leader's", async () => {
    const moved = member(C, { peerUrls: ["http://moved:1"] });
    const rig = new Rig(founders).list(...founders);
    await rig.turn({ leader: null });
    rig.askMembers = () => Promise.resolve([member(A), member(B), moved]);
    rig.clock.advance(3 * ELECTION_MS);
    await rig.turn();
    expect(await rig.turn()).toEqual([`peer ${C} at http://${C}:1 http://moved:1`]);
    // It now has a leader, but has not yet received the leader's log.
    expect(await rig.turn({ leader: nodeId(C) })).toEqual([]);
    rig.apply({ type: "memberUpdate", id: C, peerUrls: moved.peerUrls });
    expect(await rig.turn()).toEqual([`peer ${C} at http://moved:1`]);
  });

  test("asks the others for unknown members, and communicates with them until the list has them", async () => {
    const rig = new Rig(founders).list(...founders);
    await rig.turn({ leader: null });
    rig.clock.advance(3 * ELECTION_MS - 1);
    expect(await rig.turn()).toEqual([]);
    rig.askMembers = (of) => (of === B ? Promise.reject(new Error("down")) : Promise.resolve([...founders, member(D)]));
    rig.clock.advance(1);
    expect(await rig.turn()).toEqual([`ask ${B}`, `ask ${C}`]);
    expect(await rig.turn()).toEqual([`peer ${D} at http://${D}:1`]);
    // Its leader is not in its list, which is still very old.
    expect(await rig.turn({ leader: nodeId(D) })).toEqual([]);
    rig.apply({ type: "memberAdd", member: member(D) });
    expect(await rig.turn()).toEqual([]);
    rig.apply({ type: "memberRemove", id: D });
    expect(await rig.turn()).toEqual([`no peer ${D}`]);
  });

  test("forgets a reported member that it knows to be removed", async () => {
    const rig = new Rig(founders).list(...founders, member(D));
    rig.apply({ type: "memberRemove", id: D });
    await rig.turn({ leader: null });
    rig.askMembers = () => Promise.resolve([...founders, member(D)]);
    rig.clock.advance(3 * ELECTION_MS);
    await rig.turn();
    expect(await rig.turn()).toEqual([]);
  });

  test("repeats the question until there is one, and not afterwards", async () => {
    const rig = new Rig(founders).list(...founders);
    await rig.turn({ leader: null });
    for (let times = 0; times < 2; times++) {
      rig.clock.advance(3 * ELECTION_MS);
      expect(await rig.turn()).toEqual([`ask ${B}`, `ask ${C}`]);
    }
    rig.clock.advance(3 * ELECTION_MS);
    expect(await rig.turn({ leader: nodeId(B) })).toEqual([]);
    expect(await rig.turn({ leader: null })).toEqual([]);
  });
});

test("a member that learns of its own move tells the others, since it has told them its old address", async () => {
  const rig = new Rig(founders).list(...founders);
  await rig.turn();
  rig.told.length = 0;
  rig.apply({ type: "memberUpdate", id: A, peerUrls: ["http://moved:1"] });
  await rig.turn();
  await rig.turn();
  expect(rig.told).toEqual([`${B} http://moved:1`, `${C} http://moved:1`]);
});
