/** Whole nodes: writes, reads, failing leaders, new members, and snapshots for members that were down for long. */

import { setImmediate as turn } from "node:timers/promises";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { RunningNode } from "./node.ts";
import { ChangeJudge } from "./server/change-judge.ts";
import type { Member } from "./server/member.ts";
import { freePorts } from "./free-ports.ts";
import { RemovedError } from "./server/removed.ts";
import { restoreMember } from "./server/restore.ts";
import { readSnapshotFile, SnapshotFileError } from "./server/snapshot-reader.ts";
import { isSwept, leasesOf, membersOf, revisionOf } from "./store/index.ts";
import { put } from "./store/testing/requests.ts";
import type { StoreResult } from "./store/types.ts";
import { LocalCluster, STEADY } from "./testing/local-cluster.ts";
import { read, valueAt } from "./testing/reads.ts";
import { fileOf } from "./testing/file-bytes.ts";

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

/** Grants a lease, and gives it a key. Both enter the order together, so that a short lease can't end in between. */
async function lend(member: Member, id: string, ttl: number, key: string): Promise<void> {
  const results = await Promise.all([
    member.propose({ type: "leaseGrant", id, ttl }),
    member.propose({ ...put(key, "x"), lease: id }),
  ]);
  expect(results).toMatchObject([{ ok: true }, { ok: true }]);
}

/** A member finds the leader `m4`. On a busy machine another one may be elected at any time, and what is under way then fails. */
async function follows(again: RunningNode, m4: string): Promise<void> {
  const { member } = cluster.node("m4");
  await cluster.eventually("there is a write", async () => (await member.propose(put("key", "1"))).ok);
  await cluster.eventually("it is read", async () => (await read(again, "key")) === "1");
  await cluster.eventually("it follows the one that was added", async () => {
    if (again.member.leader === m4) return true;
    await cluster.node(await cluster.leader()).member.moveLeader(m4);
    return false;
  });
}

// The leader refuses the second removal, and so would the store: each has its own tests.
test("of two members that are removed at once, one stays and takes writes", async () => {
  cluster = await LocalCluster.start(2);
  await cluster.write(await cluster.leader(), "key", "before");
  const members = cluster.names.map((name) => cluster.node(name).member);
  const { member: leader } = cluster.node(await cluster.leader());
  const alone = () => members.find((of) => of.view.voters.join() === of.memberId);
  // On a busy machine both may be refused, since the other member does not answer in time.
  await cluster.eventually("one is left", async () => {
    await Promise.allSettled(members.map(({ memberId }) => leader.removeMember(memberId)));
    return alone() !== undefined;
  });
  const last = alone() as Member;
  await cluster.eventually("it takes a write", async () => (await last.propose(put("key", "after"))).ok);
  expect(membersOf(last.store()).map(({ id }) => id)).toEqual([last.memberId]);
});

describe("three members", () => {
  test("many writes at once from all members are each applied once", async () => {
    cluster = await LocalCluster.start(3, STEADY);
    await cluster.leader();
    const before = revisionOf(cluster.node("m1").member.store());
    const writes: Promise<StoreResult>[] = [];
    for (let at = 0; at < 300; at++) {
      writes.push(cluster.node(`m${(at % 3) + 1}`).member.propose(put(`key${at}`, `${at}`)));
    }
    const revisions = (await Promise.all(writes)).map(({ revision }) => revision);
    expect(new Set(revisions).size).toBe(300);
    await cluster.node("m1").member.linearize();
    expect(revisionOf(cluster.node("m1").member.store())).toBe(before + 300);
  });

  test("the operator can choose the new leader", async () => {
    cluster = await LocalCluster.start(3, STEADY);
    const first = await cluster.leader();
    const other = cluster.names.find((name) => name !== first) ?? "";
    const { memberId } = cluster.node(other).member;
    await cluster.node(first).member.moveLeader(memberId);
    expect(await cluster.leader()).toBe(other);
    await expect(cluster.node(first).member.moveLeader(memberId)).rejects.toThrow("notLeader");
    await expect(cluster.node(other).member.moveLeader("00000000000000ff")).rejects.toThrow("badTransferee");
  });

  test("without a quorum writes fail with an error", async () => {
    cluster = await LocalCluster.start(3);
    await cluster.leader();
    await Promise.all([cluster.stop("m2"), cluster.stop("m3")]);
    const { member } = cluster.node("m1");
    await cluster.until("m1 gives up leading", () => member.leader === null);
    await expect(member.propose(put("key", "lost"))).rejects.toThrow(/noLeader|timeout/);
    await cluster.run("m2");
    await cluster.leader();
    await cluster.write("m1", "key", "won");
    expect(await read(cluster.node("m1"), "key")).toBe("won");
  });

  test("after all members have stopped and restarted, all acknowledged data are there", async () => {
    cluster = await LocalCluster.start(3, { sync: true });
    await cluster.leader();
    for (let at = 0; at < 20; at++) await cluster.write("m1", `key${at}`, `${at}`);
    await Promise.all(["m1", "m2", "m3"].map((name) => cluster.stop(name)));
    await Promise.all(["m1", "m2", "m3"].map((name) => cluster.run(name)));
    await cluster.leader();
    for (let at = 0; at < 20; at++) expect(await read(cluster.node("m2"), `key${at}`)).toBe(`${at}`);
  });
});

async function snapshotOf(member: Member): Promise<Buffer> {
  const { size, chunks } = await member.snapshot();
  const pieces: Uint8Array[] = [];
  for await (const piece of chunks) pieces.push(piece);
  const file = Buffer.concat(pieces);
  expect(file).toHaveLength(size);
  return file;
}

describe("a snapshot file", () => {
  test("begins a new cluster with the same data, in which leases end", async () => {
    cluster = await LocalCluster.start(1);
    await cluster.leader();
    const { member } = cluster.node("m1");
    for (let at = 0; at < 200; at++) await member.propose(put(`key${at % 50}`, `${at}`));
    const saved = async () => readSnapshotFile(fileOf(await snapshotOf(member)));
    let { header, store } = await saved();
    expect(header).toMatchObject({ clusterId: member.clusterId, revision: revisionOf(member.store()) });
    // On a busy machine, a short lease may end before the snapshot has it.
    for (let ttl = 1; [...leasesOf(store)].length === 0; ttl *= 2) {
      await lend(member, `${ttl}`, ttl, "leased");
      ({ header, store } = await saved());
    }
    await cluster.close();

    cluster = await LocalCluster.start(3, {}, async (options) => {
      await restoreMember(store, options);
    });
    await cluster.leader();
    for (const name of cluster.names) expect(await read(cluster.node(name), "key49")).toBe("199");
    const restored = cluster.node("m2").member;
    expect(restored.clusterId).not.toBe(header.clusterId);
    await cluster.until("the members are listed", () => membersOf(restored.store()).length === 3);
    await cluster.write("m2", "after", "1");
    expect(revisionOf(restored.store())).toBeGreaterThan(header.revision);
    await cluster.until("the lease is over", () => valueAt(cluster.node("m2"), "leased") === null);
  });

  test("does not wait for a compaction, since the members tell each other that they would finish it", async () => {
    cluster = await LocalCluster.start(2);
    const { member } = cluster.node(await cluster.leader());
    // So many old versions take far more than one turn to remove.
    const success = Array.from({ length: 1_000 }, (_, key) => put(`key${key}`, "v"));
    const write = async () => (await member.propose({ type: "txn", compare: [], success, failure: [] })).ok;
    for (let round = 0; round < 50; round++) await cluster.eventually("there is a write", write);
    const revision = revisionOf(member.store()) - 25;
    const compacting = member.propose({ type: "compact", revision });
    // The answer only comes at the end.
    while (member.store().compacted < revision) await Promise.race([turn(), compacting]);
    const { store } = readSnapshotFile(fileOf(await snapshotOf(member)));
    expect(isSwept(store)).toBe(false);
    await compacting;
  });

  test("that was changed or cut off is refused", async () => {
    cluster = await LocalCluster.start(1);
    await cluster.leader();
    const file = await snapshotOf(cluster.node("m1").member);
    for (let at = 0; at < file.length; at += 7) {
      const changed = Buffer.from(file);
      changed.writeUInt8(changed.readUInt8(at) ^ 1, at);
      expect(() => readSnapshotFile(fileOf(changed))).toThrow(SnapshotFileError);
      expect(() => readSnapshotFile(fileOf(file.subarray(0, at)))).toThrow(SnapshotFileError);
    }
  });
});

describe("members", () => {
  test.each(["itself", "another"])(
    "the leader can be removed like any other member, by a request to %s",
    async (asked) => {
      cluster = await LocalCluster.start(3);
      const leader = await cluster.leader();
      const other = cluster.names.find((name) => name !== leader) ?? "";
      const { member, failed } = cluster.node(leader);
      await cluster.remove(asked === "itself" ? leader : other, member.memberId);
      expect(await failed).toBeInstanceOf(RemovedError);
      await cluster.stop(leader);
      await cluster.leader();
      await cluster.write(other, "key", "without it");
      expect(await read(cluster.node(other), "key")).toBe("without it");
    },
  );

  test("a member that was removed while it was down is told so and stops; one that was not removed continues", async () => {
    cluster = await LocalCluster.start(3);
    const leader = await cluster.leader();
    const { member } = cluster.node(leader);
    const [gone = "", other = ""] = cluster.names.filter((name) => name !== leader);
    const { memberId } = cluster.node(gone).member;
    await cluster.stop(gone);
    await cluster.remove(leader, memberId);
    await cluster.stop(other);
    const { failed } = await cluster.run(gone);
    const error = await failed;
    expect(error).toBeInstanceOf(RemovedError);
    expect(error.message).toContain(
      `Member ${memberId} has been removed from the cluster, says the member ${member.memberId}.`,
    );
    await cluster.run(other);
    await cluster.write(leader, "key", "without it");
    expect(await read(cluster.node(other), "key")).toBe("without it");
  });

  test("a restarted member finds a leader that was added after the cluster began", async () => {
    cluster = await LocalCluster.start(3);
    const first = await cluster.leader();
    const { member } = cluster.node(first);
    await cluster.prepare("m4");
    await cluster.add(first, "m4");
    const { memberId } = (await cluster.run("m4")).member;
    await cluster.eventually("the learner is promoted", async () => (await member.promoteMember(memberId)).ok);
    await cluster.eventually("it leads", async () => {
      await cluster.node(await cluster.leader()).member.moveLeader(memberId);
      return true;
    });
    // It learns the commit index only from the leader, which it finds through its log.
    await cluster.stop("m1");
    await follows(await cluster.run("m1"), memberId);
  });

  test("a member that was down finds a leader that was added in the meantime", async () => {
    cluster = await LocalCluster.start(3);
    const first = await cluster.leader();
    const away = cluster.names.find((name) => name !== first) ?? "";
    await cluster.stop(away);
    const { member } = cluster.node(first);
    await cluster.prepare("m4");
    await cluster.add(first, "m4");
    const { memberId } = (await cluster.run("m4")).member;
    await cluster.eventually("the learner is promoted", async () => (await member.promoteMember(memberId)).ok);
    await cluster.eventually("it leads", async () => {
      await cluster.node(await cluster.leader()).member.moveLeader(memberId);
      return true;
    });
    await follows(await cluster.run(away), memberId);
  });

  test("two members that get into the list of a single one together are first learners, and then all three vote", async () => {
    cluster = await LocalCluster.start(1);
    const { member } = cluster.node(await cluster.leader());
    await cluster.prepare("m2");
    const { initialCluster } = await cluster.prepare("m3");
    // Leaders of earlier versions put a late addition into the log without judging it again.
    const judged = vi.spyOn(ChangeJudge.prototype, "mayLog").mockReturnValue(true);
    onTestFinished(() => judged.mockRestore());
    const added = initialCluster.slice(1).map(({ peerUrls }, at) => {
      const id = String(at + 2).repeat(16);
      return member.propose({
        type: "memberAdd",
        member: { id, name: "", peerUrls, clientUrls: [], isLearner: false },
      });
    });
    await cluster.until("both are in the list", () => membersOf(member.store()).length === 3);
    await Promise.all(["m2", "m3"].map((name) => cluster.run(name, { initialCluster })));
    expect(await Promise.all(added)).toMatchObject([{ ok: true }, { ok: true }]);
    await cluster.until("all three vote", () => member.view.voters.length === 3 && member.view.isSettled);
    // The change of the voters is an entry too, and the last one.
    await cluster.until("it counts as applied", () => member.status().appliedIndex === member.status().index);
    await cluster.stop("m1");
    await cluster.write(await cluster.leader(), "key", "without the first");
  });

  test("of two additions at once that would lose the quorum together, one is refused", async () => {
    cluster = await LocalCluster.start(2);
    const { member } = cluster.node(await cluster.leader());
    await cluster.eventually("one is added", async () => {
      const urls = (await freePorts(2)).map((port) => [`http://127.0.0.1:${port}`]);
      await Promise.allSettled(urls.map((peerUrls) => member.addMember(peerUrls, false)));
      return membersOf(member.store()).length > 2;
    });
    expect(membersOf(member.store())).toHaveLength(3);
  });

  test("a change that would leave the cluster without a quorum is refused", async () => {
    cluster = await LocalCluster.start(3, STEADY);
    const leader = await cluster.leader();
    const { member } = cluster.node(leader);
    const [down, up] = cluster.names.filter((name) => name !== leader);
    const upId = cluster.node(up ?? "").member.memberId;
    await cluster.stop(down ?? "");
    await cluster.until("the leader has noticed", () =>
      cluster
        .node(leader)
        .peers()
        .some((peer) => !peer.isConnected),
    );
    await expect(member.addMember(["http://127.0.0.1:1"], false)).rejects.toThrow("unhealthyCluster");
    await expect(member.removeMember(upId)).rejects.toThrow("unhealthyCluster");
  });
});

describe("leases", () => {
  test("end by themselves, continue when renewed, and get their full time from a new leader", async () => {
    cluster = await LocalCluster.start(3, STEADY);
    const leader = await cluster.leader();
    const { member } = cluster.node(leader);
    const follower = cluster.node(cluster.names.find((name) => name !== leader) ?? "");
    const isOver = async (key: string): Promise<void> => {
      await follower.member.linearize();
      await cluster.until("the lease is over", () => valueAt(follower, key) === null);
    };
    await lend(member, "7", 600, "long");
    expect(await follower.member.keepLeaseAlive("7")).toEqual({ ttl: 600, grantedTtl: 600 });
    expect(await follower.member.keepLeaseAlive("8")).toBeNull();
    await lend(member, "9", 2, "short");
    await isOver("short");
    expect(await member.leaseLife("9")).toBeNull();
    // Two seconds of the long one have passed as well.
    const lost = performance.now();
    await lend(member, "10", 2, "inherited");
    await cluster.stop(leader);
    await cluster.leader();
    const life = await follower.member.leaseLife("7");
    expect(life?.ttl).toBeGreaterThan(599 - (performance.now() - lost) / 1000);
    await isOver("inherited");
    expect(valueAt(follower, "long")).toBe("x");
  });
});
