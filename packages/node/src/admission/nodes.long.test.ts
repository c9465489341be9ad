/** Whole nodes whose disks are lost, or belong to another history. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { protocolNames } from "../protocols/index.ts";
import { foundCluster } from "../server/bootstrap.ts";
import { restoreMember } from "../server/restore.ts";
import { membersOf } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { read } from "../testing/reads.ts";
import { AdmissionError } from "./error.ts";

/** The disks of these members are lost, which `quorate-check recording` would report. */
const unrecorded = { recordingFile: null };

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

function idOf(name: string): string {
  return foundCluster(cluster.optionsOf(name)).memberId;
}

function lose(name: string): void {
  rmSync(join(cluster.directory, name), { recursive: true });
}

test.each(["new", "existing"] as const)(
  "a member that lost its disk does not take part again, with --initial-cluster-state %s, though the only other one is behind",
  async (initialClusterState) => {
    cluster = await LocalCluster.start(3, unrecorded);
    const leader = await cluster.leader();
    const [behind = "", lost = ""] = cluster.names.filter((name) => name !== leader);
    await cluster.write(leader, "key", "first");
    await cluster.stop(behind);
    await cluster.write(leader, "key", "second");
    await Promise.all([cluster.stop(leader), cluster.stop(lost)]);
    lose(lost);
    await cluster.run(behind);
    await expect(cluster.run(lost, { initialClusterState })).rejects.toThrow(AdmissionError);
    await cluster.run(leader);
    await cluster.leader();
    expect(await read(cluster.node(behind), "key")).toBe("second");
  },
);

test("with --initial-cluster-quorum all, two lost disks of three do not begin an empty cluster", async () => {
  cluster = await LocalCluster.start(3, { ...unrecorded, initialClusterQuorum: "all" });
  await cluster.write("m1", "key", "kept");
  await Promise.all(cluster.names.map((name) => cluster.stop(name)));
  const lost = ["m2", "m3"];
  for (const name of lost) lose(name);
  const logged = cluster.log.length;
  const empty = await Promise.all(lost.map((name) => cluster.run(name)));
  await expect(cluster.node("m2").member.propose(put("key", "other"))).rejects.toThrow();
  const isNamed = (line: string) => /^m2 warn .*waits until these members run.*"missing":"m1"/.test(line);
  await cluster.until("m2 names the missing member", () => cluster.log.slice(logged).some(isNamed));
  await cluster.run("m1");
  for (const { failed } of empty) expect(await failed).toBeInstanceOf(AdmissionError);
  for (const name of lost) cluster.forget(name);
});

test.each(protocolNames)("with %s, a founder that starts late, as if it joined, is a voter", async (protocol) => {
  cluster = await LocalCluster.plan(3, { protocol });
  // A fixed leader is the member with the lowest id.
  const [late = "", ...early] = ["m1", "m2", "m3"].toSorted((a, b) => idOf(b).localeCompare(idOf(a)));
  await Promise.all(early.map((name) => cluster.run(name)));
  await cluster.write(early[0] ?? "", "key", "early");
  const { member } = await cluster.run(late, { initialClusterState: "existing" });
  expect(member.view.voters).toContain(member.memberId);
  await cluster.write(late, "key", "late");
});

test("with fixed members, one that lost its disk is told to restore, whatever its flags and whoever is up", async () => {
  cluster = await LocalCluster.start(3, { ...unrecorded, protocol: "paxos-rounds" });
  await cluster.until("all have told their addresses", () => {
    return cluster.names.every((name) => {
      const members = membersOf(cluster.node(name).member.store());
      return members.length > 0 && members.every(({ clientUrls }) => clientUrls.length > 0);
    });
  });
  await cluster.stop("m3");
  lose("m3");
  const advice = /^(?!.*member remove).*snapshot restore/;
  for (const initialClusterState of ["new", "existing"] as const) {
    await expect(cluster.run("m3", { initialClusterState })).rejects.toThrow(advice);
  }
  await Promise.all(["m1", "m2"].map((name) => cluster.stop(name)));
  const blank = await cluster.run("m3", { initialClusterState: "new" });
  await Promise.all(["m1", "m2"].map((name) => cluster.run(name)));
  expect((await blank.failed).message).toMatch(advice);
  cluster.forget("m3");
});

test("a member that lost its disk can be replaced in the same place after it was refused", async () => {
  cluster = await LocalCluster.start(3, unrecorded);
  await cluster.leader();
  await cluster.write("m1", "key", "kept");
  await cluster.until("all have told their addresses", () => {
    return membersOf(cluster.node("m1").member.store()).every(({ clientUrls }) => clientUrls.length > 0);
  });
  const { memberId } = cluster.node("m3").member;
  await cluster.stop("m3");
  lose("m3");
  await expect(cluster.run("m3", { initialClusterState: "existing" })).rejects.toThrow(AdmissionError);
  const remove = () => cluster.node("m1").member.removeMember(memberId);
  await cluster.eventually("m3 is removed", () => remove().then(({ ok }) => ok));
  await cluster.add("m1", "m3");
  await cluster.run("m3");
  expect(await read(cluster.node("m3"), "key")).toBe("kept");
});

test("a member that lost its disk stops even if it is the first to start", async () => {
  cluster = await LocalCluster.start(3, unrecorded);
  await cluster.leader();
  await cluster.write("m1", "key", "kept");
  await Promise.all(["m1", "m2", "m3"].map((name) => cluster.stop(name)));
  lose("m1");
  const blank = await cluster.run("m1");
  await Promise.all(["m2", "m3"].map((name) => cluster.run(name)));
  expect(await blank.failed).toBeInstanceOf(AdmissionError);
  cluster.forget("m1");
  await cluster.leader();
  expect(await read(cluster.node("m2"), "key")).toBe("kept");
});

/** m3 loses its disk, and m4 and m5 take the places of all that have met it. Returns flags that name today's members. */
async function loseAndReplaceOthers(hasToldUrls = true) {
  cluster = await LocalCluster.plan(3, unrecorded);
  const silent = hasToldUrls ? {} : { advertiseClientUrls: [] };
  await Promise.all([cluster.run("m1"), cluster.run("m2"), cluster.run("m3", silent)]);
  await cluster.leader();
  await cluster.write("m1", "key", "kept");
  await cluster.until("the addresses are told", () => {
    const told = membersOf(cluster.node("m1").member.store()).filter(({ clientUrls }) => clientUrls.length > 0);
    return told.length === (hasToldUrls ? 3 : 2);
  });
  await cluster.stop("m3");
  lose("m3");
  for (const name of ["m4", "m5"]) {
    await cluster.prepare(name);
    const leader = await cluster.leader();
    const { member } = cluster.node(leader);
    await cluster.add(leader, name);
    const { memberId } = (await cluster.run(name, unrecorded)).member;
    await cluster.eventually(`${name} is promoted`, async () => (await member.promoteMember(memberId)).ok);
  }
  for (const name of ["m1", "m2"]) {
    const { member, failed } = cluster.node(name);
    const remove = () => cluster.node("m4").member.removeMember(member.memberId);
    await cluster.eventually(`${name} is removed`, () => remove().then(() => true));
    await failed;
    cluster.forget(name);
  }
  return cluster.optionsOf("m5").initialCluster.filter(({ name }) => !["m1", "m2"].includes(name));
}

test("a member that lost its disk does not take part again, though all others have joined since", async () => {
  const initialCluster = await loseAndReplaceOthers();
  const back = cluster.run("m3", { initialClusterState: "existing", initialCluster });
  await expect(back).rejects.toThrow(AdmissionError);
  expect(await read(cluster.node("m5"), "key")).toBe("kept");
});

test("nor does it if the log lacks its client URLs, and the others have restarted", async () => {
  const initialCluster = await loseAndReplaceOthers(false);
  await Promise.all(["m4", "m5"].map((name) => cluster.stop(name)));
  await Promise.all(["m4", "m5"].map((name) => cluster.run(name)));
  const back = cluster.run("m3", { initialClusterState: "existing", initialCluster });
  await expect(back).rejects.toThrow(AdmissionError);
});

test("a founder that lost its disk, and whose flags name only replaced members, logs once how to continue", async () => {
  const initialCluster = await loseAndReplaceOthers();
  const warnings = (text: string) => cluster.log.filter((line) => line.includes(" warn ") && line.includes(text));
  await cluster.run("m3");
  await cluster.until("m3 has turned away m4 and m5", () =>
    ["m4", "m5"].every((name) =>
      warnings(`${cluster.node(name).member.memberId} is not a member here`).some((line) => line.startsWith("m3 ")),
    ),
  );
  expect(warnings("name the present members")).toEqual([expect.stringMatching(/^m3 .*has lost its disk/)]);

  await cluster.stop("m3");
  const advised = await cluster.run("m3", { initialCluster });
  expect(await advised.failed).toBeInstanceOf(AdmissionError);
  cluster.forget("m3");
});

test("an old directory is refused by a cluster that was created again with the same flags, and its member stops", async () => {
  cluster = await LocalCluster.start(3, unrecorded);
  await cluster.leader();
  for (let at = 0; at < 5; at++) await cluster.write("m1", `old${at}`, "1");
  await Promise.all(["m1", "m2", "m3"].map((name) => cluster.stop(name)));
  for (const name of ["m1", "m2"]) lose(name);
  await Promise.all(["m1", "m2"].map((name) => cluster.run(name)));
  await cluster.leader();
  await cluster.write("m1", "new", "1");
  const old = await cluster.run("m3");
  expect(await old.failed).toBeInstanceOf(AdmissionError);
  cluster.forget("m3");
  expect(await read(cluster.node("m1"), "old0")).toBeNull();
  expect(await read(cluster.node("m2"), "new")).toBe("1");
});

test.each(["before", "after"])("an old directory that starts %s restored ones is refused by them", async (when) => {
  cluster = await LocalCluster.start(3, unrecorded);
  await cluster.leader();
  await cluster.write("m1", "key", "saved");
  const store = cluster.node("m1").member.store();
  await cluster.write("m1", "key", "later");
  await Promise.all(["m1", "m2", "m3"].map((name) => cluster.stop(name)));
  for (const name of ["m1", "m2"]) {
    lose(name);
    await restoreMember(store, cluster.optionsOf(name));
  }
  const early = when === "before" ? await cluster.run("m3") : null;
  await Promise.all(["m1", "m2"].map((name) => cluster.run(name)));
  if (early === null) await cluster.leader();
  const old = early ?? (await cluster.run("m3"));
  expect(await old.failed).toBeInstanceOf(AdmissionError);
  cluster.forget("m3");
  await cluster.leader();
  expect(await read(cluster.node("m1"), "key")).toBe("saved");
  expect(await read(cluster.node("m2"), "key")).toBe("saved");
});

test("a restored member does not start while a majority of the old ones runs", async () => {
  cluster = await LocalCluster.start(3, unrecorded);
  await cluster.leader();
  for (const name of ["m1", "m2", "m3"]) await cluster.write(name, "key", "saved");
  const store = cluster.node("m1").member.store();
  await cluster.stop("m1");
  lose("m1");
  await restoreMember(store, cluster.optionsOf("m1"));
  await expect(cluster.run("m1")).rejects.toThrow("another history");
});
