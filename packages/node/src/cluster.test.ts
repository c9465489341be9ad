/** A cluster of real nodes with real disks and sockets: one test for each feature. `node.long.test.ts` has the rest. */

import { readFileSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { membersOf, revisionOf } from "./store/index.ts";
import { put } from "./store/testing/requests.ts";
import { LocalCluster, STEADY } from "./testing/local-cluster.ts";
import { read, valueAt } from "./testing/reads.ts";

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

test("every member can read what another has written, whichever leads", async () => {
  cluster = await LocalCluster.start(3);
  await cluster.leader();
  for (const name of cluster.names) {
    const result = await cluster.node(name).member.propose(put("key", name));
    expect(result).toMatchObject({ ok: true, value: { type: "put" } });
    for (const other of cluster.names) expect(await read(cluster.node(other), "key")).toBe(name);
  }
});

test("the first read of a new cluster finds the founders in the list", async () => {
  cluster = await LocalCluster.start(1);
  const { member } = cluster.node("m1");
  await cluster.eventually("a read has passed", () => member.linearize().then(() => true));
  expect(membersOf(member.store())).toMatchObject([{ id: member.memberId }]);
});

test("a stopping leader transfers leadership, and restarts with all data", async () => {
  cluster = await LocalCluster.start(3, STEADY);
  const first = await cluster.leader();
  await cluster.write(first, "before", "1");
  await cluster.stop(first);
  // It has told another member to take over. Otherwise the others would notice only later that it is gone.
  const recorded = readFileSync(cluster.optionsOf(first).recordingFile ?? "", "utf8");
  expect(recorded.includes(`"message":"timeoutNow"`)).toBe(true);
  const second = await cluster.leader();
  await cluster.write(second, "after", "2");
  const again = await cluster.run(first);
  expect(await read(again, "before")).toBe("1");
  expect(await read(again, "after")).toBe("2");
});

test("a learner joins, is promoted, and the cluster continues without a removed member", async () => {
  cluster = await LocalCluster.start(3, STEADY);
  const leader = await cluster.leader();
  const { member } = cluster.node(leader);
  for (let at = 0; at < 50; at++) await member.propose(put(`key${at}`, `${at}`));
  const options = await cluster.prepare("m4");
  const added = await member.addMember(options.advertisePeerUrls, true);
  expect(added).toMatchObject({ ok: true, member: { isLearner: true } });
  const joined = await cluster.run("m4");
  expect(await read(joined, "key49")).toBe("49");
  expect(joined.member.status().isLearner).toBe(true);
  const id = joined.member.memberId;
  // The leader learns slightly later than the learner itself that it has everything.
  await cluster.eventually("the learner is promoted", async () => (await member.promoteMember(id)).ok);
  expect(await member.promoteMember(id)).toEqual({ ok: false, error: "memberNotLearner" });

  const gone = cluster.names.find((name) => name !== leader && name !== "m4") ?? "";
  const { failed } = cluster.node(gone);
  await cluster.remove(leader, cluster.node(gone).member.memberId);
  expect((await failed).message).toContain("has been removed from the cluster");
  await cluster.write(leader, "key", "without it");
  expect(await read(joined, "key")).toBe("without it");
});

test("a member that was down gets a snapshot if the log no longer has the entries that it lacks", async () => {
  cluster = await LocalCluster.start(3, { ...STEADY, snapshotCount: 100 });
  const leader = await cluster.leader();
  const away = cluster.names.find((name) => name !== leader) ?? "";
  await cluster.stop(away);
  const { member } = cluster.node(leader);
  // For a member that was there a moment ago the log is kept for longer.
  for (let at = 0; at < 1_500; at += 50) {
    await Promise.all(Array.from({ length: 50 }, (_, i) => member.propose(put(`key${at + i}`, `${at + i}`))));
  }
  const again = await cluster.run(away);
  expect(await read(again, "key0")).toBe("0");
  expect(await read(again, "key1499")).toBe("1499");
  expect(revisionOf(again.member.store())).toBe(revisionOf(cluster.node(leader).member.store()));
  // The data must also be on its own disk.
  await cluster.stop(away);
  expect(valueAt(await cluster.run(away), "key300")).toBe("300");
});
