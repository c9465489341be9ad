/** An alarm stops the writes of all members until an operator clears it, so an old store is not a reason for one. */

import { expect, onTestFinished, test } from "vitest";
import { raftRunnable } from "../protocols/raft.ts";
import { alarmsOf, revisionOf } from "../store/index.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { put } from "./testing/replication-rig.ts";

test("a member that has missed a compaction raises no alarm for the space that it has freed", async () => {
  const { trio, memberOf } = wholeMembers(raftRunnable, Infinity, 50_000);
  onTestFinished(() => trio.stop());
  const [leader, behind] = await trio.led();
  const large = { ...put("key"), value: "v".repeat(30_000) };
  await Promise.all([memberOf(leader).propose(large), trio.pass(500)]);
  trio.cutOff = behind;
  await Promise.all([leader.propose(put("key")), trio.pass(100)]);
  await Promise.all([leader.propose({ type: "compact", revision: revisionOf(leader.store) }), trio.pass(100)]);

  const written = memberOf(behind).propose(large);
  trio.heal();
  await trio.pass(1_000);
  expect(alarmsOf(leader.store)).toEqual([]);
  expect(await written).toMatchObject({ ok: true });

  const [refused] = await Promise.all([memberOf(behind).propose(large), trio.pass(500)]);
  expect(refused).toMatchObject({ error: "noSpace" });
  expect(alarmsOf(leader.store)).toHaveLength(1);
});
