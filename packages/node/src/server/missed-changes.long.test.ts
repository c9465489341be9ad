/** Members that are down while the list of members changes. None of them may keep a majority from working. */

import { afterEach, expect, test } from "vitest";
import { freePorts } from "../free-ports.ts";
import { abilitiesOf, protocolNames } from "../protocols/index.ts";
import { membersOf } from "../store/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { read } from "../testing/reads.ts";

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

/** Adds a learner and starts it. Returns its id. */
async function join(name: string): Promise<string> {
  await cluster.prepare(name);
  await cluster.add(await cluster.leader(), name);
  return (await cluster.run(name)).member.memberId;
}

async function replace(old: string, by: string): Promise<void> {
  const id = await join(by);
  const { member, failed } = cluster.node(old);
  await cluster.eventually(`${by} is promoted`, async () => (await member.promoteMember(id)).ok);
  await cluster.remove(by, member.memberId);
  await failed;
  cluster.forget(old);
}

/** Stops `other`, so that the quorum needs `name`. */
async function expectNeeded(name: string, other: string): Promise<void> {
  await cluster.stop(other);
  await cluster.write(name, "key", "written");
  expect(await read(cluster.node(name), "key")).toBe("written");
}

test("a second voter is admitted while a learner is down", async () => {
  cluster = await LocalCluster.start(1);
  await join("m2");
  await cluster.until("m2 has told its address", () => {
    return membersOf(cluster.node("m1").member.store()).every(({ clientUrls }) => clientUrls.length > 0);
  });
  await cluster.stop("m2");
  await cluster.prepare("m3");
  await cluster.add("m1", "m3", "voter");
  await cluster.run("m3");
  await cluster.write("m3", "key", "written");
  expect(await read(cluster.node("m1"), "key")).toBe("written");
});

test("a founder that starts late is admitted, though another founder has been replaced", async () => {
  cluster = await LocalCluster.plan(3);
  await Promise.all([cluster.run("m1"), cluster.run("m2")]);
  await replace("m2", "m4");
  await cluster.run("m3");
  await cluster.leader();
  await expectNeeded("m3", "m4");
});

/** Starts m3 for the first time, after the members have changed, and checks that it can lead. */
async function expectLateLeader(): Promise<void> {
  const { member } = await cluster.run("m3", { initialClusterState: "existing" });
  await cluster.eventually("m3 leads", async () => {
    await cluster.node(await cluster.leader()).member.moveLeader(member.memberId);
    return (await cluster.leader()) === "m3";
  });
  await expectNeeded("m3", "m1");
}

test.each(protocolNames.filter((name) => abilitiesOf(name).hasLearners))(
  "with %s, a founder that starts late can lead after a learner has been added",
  async (protocol) => {
    cluster = await LocalCluster.plan(3, { protocol });
    await Promise.all([cluster.run("m1"), cluster.run("m2")]);
    await cluster.prepare("m4");
    await cluster.add(await cluster.leader(), "m4");
    await cluster.run("m4", { protocol });
    await expectLateLeader();
  },
);

test.each(protocolNames.filter((name) => abilitiesOf(name).changesMembers))(
  "with %s, a founder that starts late can lead after another one has been removed",
  async (protocol) => {
    cluster = await LocalCluster.plan(4, { protocol });
    const [{ member, failed }] = await Promise.all([cluster.run("m4"), cluster.run("m1"), cluster.run("m2")]);
    await cluster.remove("m1", member.memberId);
    await failed;
    cluster.forget("m4");
    await expectLateLeader();
  },
);

test("a member comes back after all others have been replaced, if its flags name one of the new ones", async () => {
  cluster = await LocalCluster.start(3);
  await cluster.write("m3", "key", "first");
  await cluster.stop("m3");
  await replace("m1", "m4");
  await replace("m2", "m5");
  const initialCluster = cluster.optionsOf("m4").initialCluster.filter(({ name }) => ["m3", "m4"].includes(name));
  await cluster.run("m3", { initialCluster, initialClusterState: "existing" });
  await expectNeeded("m3", "m5");
});

test("a member comes back after all others have moved", async () => {
  cluster = await LocalCluster.start(3);
  await cluster.write("m3", "key", "first");
  await cluster.stop("m3");
  for (const name of ["m1", "m2"]) {
    const urls = (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`);
    const { memberId } = cluster.node(name).member;
    await cluster.eventually(`${name} has moved`, async () => {
      return (await cluster.node(await cluster.leader()).member.updateMember(memberId, urls)).ok;
    });
    await cluster.stop(name);
    await cluster.run(name, { listenPeerUrls: urls, advertisePeerUrls: urls });
    await cluster.write(name, "key", name);
  }
  await cluster.run("m3");
  await expectNeeded("m3", "m2");
});

test("a wrong address can be corrected, though the quorum needs its member", async () => {
  cluster = await LocalCluster.start(2);
  const leader = await cluster.leader();
  const moved = leader === "m1" ? "m2" : "m1";
  const { member } = cluster.node(moved);
  const wrong = (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`);
  for (const urls of [wrong, cluster.optionsOf(moved).advertisePeerUrls]) {
    await cluster.eventually(
      "the address is changed",
      async () => (await member.updateMember(member.memberId, urls)).ok,
    );
    await cluster.write(moved, "key", urls.join());
  }
  expect(cluster.log.filter((line) => line.includes("lost the connection"))).toEqual([]);
});

test("a move that was refused does not keep members apart after a restart", async () => {
  cluster = await LocalCluster.start(2);
  const { member } = cluster.node("m1");
  for (const [name, other] of [
    ["m1", "m2"],
    ["m2", "m1"],
  ] as const) {
    const moved = await member.updateMember(
      cluster.node(name).member.memberId,
      cluster.optionsOf(other).advertisePeerUrls,
    );
    expect(moved).toMatchObject({ ok: false, error: "peerUrlExists" });
  }
  for (const name of ["m1", "m2"]) await cluster.stop(name);
  await Promise.all([cluster.run("m1"), cluster.run("m2")]);
  await cluster.write("m1", "key", "written");
  expect(await read(cluster.node("m2"), "key")).toBe("written");
});
