/** How a member determines its identity. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plain } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import type { NodeOptions } from "../config/options.ts";
import type { Member } from "../store/types.ts";
import { BootstrapError, foundCluster, namesOtherFounders, newIdentity } from "./bootstrap.ts";

type Options = Parameters<typeof newIdentity>[0];

const initialCluster = ["m1", "m2", "m3"].map((name, at) => ({ name, peerUrls: [`http://127.0.0.1:${at + 1}`] }));

function optionsOf(change: Partial<NodeOptions> = {}): Options {
  return {
    name: "m1",
    initialCluster,
    initialClusterState: "new",
    token: "token",
    protocol: "raft",
    dataDir: "m1.quorate",
    advertisePeerUrls: ["http://127.0.0.1:1"],
    ...change,
  };
}

const nobody = (): Promise<Plain> => Promise.reject(new Error("no answer"));

const founded = foundCluster(optionsOf());

/** The answer of a cluster's member; the members in `served` have reported their client URLs. */
function answerOf(served: readonly string[], change: { readonly clusterId?: string } = {}): Plain {
  const members = founded.members.map((member): Member => {
    return { ...member, clientUrls: served.includes(member.name) ? ["http://127.0.0.1:99"] : [] };
  });
  return { clusterId: founded.clusterId, protocol: "raft", members, ...change };
}

describe("a new cluster", () => {
  test("has the same ids for all its members, each its own", async () => {
    const second = await newIdentity(optionsOf({ name: "m2" }), nobody);
    expect(second.clusterId).toBe(founded.clusterId);
    expect(second.members).toEqual(founded.members);
    expect(second.bootstrap).toEqual(founded.members.map(({ id }) => id));
    expect(second.memberId).toBe(founded.members[1]?.id);
    expect(second.memberId).not.toBe(founded.memberId);
  });

  test("of another token is another cluster", () => {
    expect(foundCluster(optionsOf({ token: "other" })).clusterId).not.toBe(founded.clusterId);
  });

  test("is not the one of a data directory if the flags have changed since that was made", () => {
    const own = optionsOf().initialCluster.slice(0, 1);
    const moved = [...own, { name: "m2", peerUrls: ["http://127.0.0.1:9"] }];
    expect(namesOtherFounders(optionsOf(), founded)).toBe(false);
    expect(namesOtherFounders(optionsOf({ initialCluster: initialCluster.toReversed() }), founded)).toBe(false);
    expect(namesOtherFounders(optionsOf({ initialCluster: moved }), founded)).toBe(true);
    expect(namesOtherFounders(optionsOf({ token: "other" }), founded)).toBe(true);
    // These flags are not given at later starts, or not used.
    expect(namesOtherFounders(optionsOf({ initialCluster: own }), founded)).toBe(false);
    expect(namesOtherFounders(optionsOf({ token: "other", initialClusterState: "existing" }), founded)).toBe(false);
    expect(namesOtherFounders(optionsOf({ token: "other" }), { ...founded, bootstrap: [] })).toBe(false);
  });

  test("is not begun by a member that it does not name", async () => {
    await expect(newIdentity(optionsOf({ name: "m4" }), nobody)).rejects.toThrow("--name is m4");
  });

  test("is not begun in the directory of an etcd member, whose data would seem to be lost", async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
    expect(await newIdentity(optionsOf({ dataDir }), nobody)).toEqual(founded);
    mkdirSync(join(dataDir, "member", "wal"), { recursive: true });
    await expect(newIdentity(optionsOf({ dataDir }), nobody)).rejects.toThrow("has the data of an etcd member");
    rmSync(dataDir, { recursive: true });
  });

  test("is begun if the others run already, but don't know this member", async () => {
    const ask = (): Promise<Plain> => Promise.resolve(answerOf(["m2", "m3"]));
    expect(await newIdentity(optionsOf(), ask)).toEqual(founded);
  });

  test("refuses a member with another protocol, but only once it has begun", async () => {
    const start = (...served: readonly string[]) =>
      newIdentity(optionsOf({ protocol: "zab" }), () => Promise.resolve(answerOf(served)));
    await expect(start("m2")).rejects.toThrow("give --protocol raft");
    expect(await start()).toMatchObject({ protocol: "zab" });
  });

  test("is not begun again by a member that has lost acknowledged data", async () => {
    const ask = (urls: readonly string[]): Promise<Plain> =>
      urls[0]?.endsWith("3") === true ? Promise.resolve(answerOf(["m1", "m3"])) : nobody();
    await expect(newIdentity(optionsOf(), ask)).rejects.toThrow(BootstrapError);
    await expect(newIdentity(optionsOf(), ask)).rejects.toThrow("has served this cluster before");
  });

  test.each(["new", "existing"] as const)(
    "with the state %s, a database without its identity is to be kept",
    async (initialClusterState) => {
      const dataDir = mkdtempSync(join(tmpdir(), "quorate-"));
      onTestFinished(() => rmSync(dataDir, { recursive: true }));
      const ask = initialClusterState === "new" ? (): Promise<Plain> => Promise.resolve(answerOf(["m1"])) : nobody;
      const refusal = () => newIdentity(optionsOf({ dataDir, initialClusterState }), ask).then(() => "", String);
      expect(await refusal()).not.toContain("member.json");
      writeFileSync(join(dataDir, "data.mdb"), "");
      expect(await refusal()).toContain("has a database, but no member.json");
      expect(await refusal()).not.toMatch(/is empty|delete/);
    },
  );

  test("ignores answers of another cluster's members", async () => {
    const { clusterId, members } = foundCluster(optionsOf({ token: "other" }));
    const served = members.map((member) => ({ ...member, clientUrls: ["http://127.0.0.1:99"] }));
    const ask = (): Promise<Plain> => Promise.resolve({ clusterId, protocol: "raft", members: served });
    expect(await newIdentity(optionsOf(), ask)).toEqual(founded);
  });

  test.each([
    ["has lost its data is told how to be replaced", "http://127.0.0.1:99", "remove the member"],
    ["has not started yet is told how to start", null, "start it with --initial-cluster-state existing"],
  ])("is not begun by one that was added to a cluster later: one that %s", async (_, clientUrl, advice) => {
    const joined = { id: "00000000000000d4", name: "m4", peerUrls: ["http://127.0.0.1:4"], isLearner: false };
    const members = [...founded.members, { ...joined, clientUrls: clientUrl === null ? [] : [clientUrl] }];
    const ask = (): Promise<Plain> => Promise.resolve({ clusterId: founded.clusterId, protocol: "raft", members });
    const flags = {
      name: "m4",
      advertisePeerUrls: joined.peerUrls,
      initialCluster: [...initialCluster, { name: "m4", peerUrls: joined.peerUrls }],
    };
    const started = newIdentity(optionsOf(flags), ask);
    await expect(started).rejects.toThrow(BootstrapError);
    await expect(started).rejects.toThrow(advice);
  });
});

describe("a member that joins", () => {
  const joining = optionsOf({ initialClusterState: "existing" });

  test("takes its id and the members from the first member that knows it", async () => {
    const asked: string[] = [];
    const ask = (urls: readonly string[]): Promise<Plain> => {
      asked.push(...urls);
      return urls[0]?.endsWith("2") === true ? nobody() : Promise.resolve(answerOf(["m3"]));
    };
    expect(await newIdentity(joining, ask)).toMatchObject({ memberId: founded.memberId, bootstrap: [] });
    expect(asked).toEqual(["http://127.0.0.1:2", "http://127.0.0.1:3"]);
  });

  test("is the one that was added last, though a member that is behind still lists its predecessor", async () => {
    const again = "00000000000000d1";
    const ask = (urls: readonly string[]): Promise<Plain> => {
      if (urls[0]?.endsWith("2") === true) return Promise.resolve(answerOf(["m1", "m2", "m3"]));
      const members = founded.members.map((member) => (member.name === "m1" ? { ...member, id: again } : member));
      return Promise.resolve({ clusterId: founded.clusterId, protocol: "raft", members });
    };
    expect(await newIdentity(joining, ask)).toMatchObject({ memberId: again });
  });

  test("stays the one that has served before if no member knows a later one", async () => {
    const ask = (urls: readonly string[]): Promise<Plain> =>
      Promise.resolve(answerOf(urls[0]?.endsWith("2") === true ? ["m1"] : []));
    const { memberId, members } = await newIdentity(joining, ask);
    expect(members.find(({ id }) => id === memberId)).toMatchObject({
      name: "m1",
      clientUrls: ["http://127.0.0.1:99"],
    });
  });

  test.each([
    ["http://Node4:2380", "http://node4:2380"],
    ["http://[0:0:0:0:0:0:0:1]:2380", "http://[::1]:2380"],
  ])("finds itself if it was added as %s, which its flags turn into %s", async (added, advertised) => {
    const own = { id: "00000000000000d4", name: "", peerUrls: [added], clientUrls: [], isLearner: false };
    const members = [...founded.members, own];
    const ask = (): Promise<Plain> => Promise.resolve({ clusterId: founded.clusterId, protocol: "raft", members });
    const flags = { name: "m4", advertisePeerUrls: [advertised] };
    expect(await newIdentity({ ...joining, ...flags }, ask)).toMatchObject({ memberId: own.id });
    const cluster = [...initialCluster, { name: "m4", peerUrls: [advertised] }];
    const asNew = newIdentity(optionsOf({ ...flags, initialCluster: cluster }), ask);
    await expect(asNew).rejects.toThrow("start it with --initial-cluster-state existing");
  });

  test("gets the reason of each other member", async () => {
    const ask = (urls: readonly string[]): Promise<Plain> =>
      urls[0]?.endsWith("2") === true ? nobody() : Promise.resolve(answerOf([]));
    const stranger = { ...joining, advertisePeerUrls: ["http://127.0.0.1:4"] };
    const joined = newIdentity(stranger, ask);
    await expect(joined).rejects.toThrow("m2: no answer; m3 knows of no member at http://127.0.0.1:4");
  });

  test("needs a member to join, with the same protocol", async () => {
    await expect(newIdentity({ ...joining, initialCluster: [] }, nobody)).rejects.toThrow("names no other member");
    const ask = (): Promise<Plain> => Promise.resolve(answerOf([]));
    await expect(newIdentity({ ...joining, protocol: "zab" }, ask)).rejects.toThrow("--protocol raft");
  });
});
