/** With `paxos-rounds`, a leader may get a snapshot from the others, and keep its place. */

import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { paxosRoundsRunnable } from "../protocols/paxos-rounds.ts";
import { leaseTtlOf } from "../store/index.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { put } from "./testing/replication-rig.ts";

const HEARD: readonly (Plain | undefined)[] = ["alive", "messages"];

test("a lease ends although the leader has got it in a snapshot", async () => {
  const { trio } = wholeMembers(paxosRoundsRunnable, 10_000);
  onTestFinished(() => trio.stop());
  const [leader, other] = await trio.led();
  await trio.pass(500);
  const { term } = leader.view;

  // The leader misses the end of one round, in the middle of which another member cuts its log.
  const receive = leader.receive.bind(leader);
  leader.receive = (from, message) => (isRecord(message) && !HEARD.includes(message["type"])) || receive(from, message);
  trio.slow = other;
  const granted = other.propose({ type: "leaseGrant", id: "7", ttl: 5 });
  const puts = Array.from({ length: 10 }, () => other.propose({ ...put("key"), value: "v".repeat(5_000) }));
  await trio.pass(200);
  trio.applyOne();
  await trio.pass(50);
  trio.slow = null;
  trio.applyOne();
  await Promise.all([granted, ...puts, trio.pass(50)]);
  leader.receive = receive;
  trio.cutOff = leader;
  trio.heal();

  await trio.pass(4_000);
  expect(leaseTtlOf(leader.store, "7")).toBe(5);
  await trio.pass(6_000);
  expect(leader.view.term).toBe(term);
  expect(leaseTtlOf(leader.store, "7")).toBeNull();
});
