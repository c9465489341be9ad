/** A fixed leader that has lost its majority for a while leads again in the same term, so its earlier expiries still count. */

import { expect, onTestFinished, test } from "vitest";
import { fixedLeaderRunnable } from "../protocols/fixed-leader.ts";
import { leaseTtlOf } from "../store/index.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { nothing, put } from "./testing/replication-rig.ts";

test("a leader that returns in its term does not renew a lease whose end it has proposed", async () => {
  const { trio, memberOf } = wholeMembers(fixedLeaderRunnable);
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  const occupyLine = (seconds: number): void => {
    leader.propose({ ...put("key"), value: "v".repeat(seconds * trio.lines.bytesPerSecond) }).catch(nothing);
  };
  await Promise.all([leader.propose({ type: "leaseGrant", id: "7", ttl: 2 }), trio.pass(300)]);

  // The leader returns a first time. It repeats its claim, since its disk delays the commands.
  trio.slow = leader;
  await Promise.all([leader.propose(put("key")), trio.pass(100)]);
  await trio.mute(leader, 1_200);
  await trio.pass(1_500);
  trio.applyOne();
  await trio.pass(1_500);

  // The lease expires, but that is not committed before the leader has returned again.
  trio.lines.bytesPerSecond = 100_000;
  occupyLine(3);
  await trio.pass(700);
  await trio.mute(leader, 1_200);
  await trio.pass(300);
  trio.slow = null;
  trio.applyOne();

  const renewed = memberOf(leader).keepLeaseAlive("7");
  await trio.pass(1_500);
  expect(leaseTtlOf(leader.store, "7")).toBeNull();
  expect(await renewed).toBeNull();
});
