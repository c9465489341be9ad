/** Clusters of which only some founders were restored from a snapshot. The others start empty, as if they joined. */

import { rmSync } from "node:fs";
import { afterEach, beforeAll, expect, test } from "vitest";
import { abilitiesOf, protocolNames } from "../protocols/index.ts";
import { foundCluster } from "../server/bootstrap.ts";
import { restoreMember } from "../server/restore.ts";
import type { StoreState } from "../store/state.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { read } from "../testing/reads.ts";
import { readRecord } from "./record.ts";

const joining = { initialClusterState: "existing" } as const;

let saved: StoreState;
let cluster: LocalCluster;

beforeAll(async () => {
  const first = await LocalCluster.start(1);
  await first.write("m1", "key", "saved");
  saved = first.node("m1").member.store();
  return () => first.close();
});

afterEach(async () => {
  await cluster.close();
});

async function restore(name: string): Promise<void> {
  await restoreMember(saved, cluster.optionsOf(name));
  await cluster.run(name);
}

async function expectSaved(): Promise<void> {
  for (const name of ["m1", "m2", "m3"]) {
    await cluster.write(name, name, "written");
    expect(await read(cluster.node(name), "key"), name).toBe("saved");
  }
}

test("an empty founder is refused while too few are restored, and can be restored then", async () => {
  cluster = await LocalCluster.plan(3);
  await restore("m1");
  for (const name of ["m2", "m3"]) {
    await expect(cluster.run(name, joining)).rejects.toThrow("restore it from the same file");
  }
  for (const name of ["m2", "m3"]) {
    rmSync(cluster.optionsOf(name).dataDir, { recursive: true });
    await restore(name);
  }
  await expectSaved();
});

test("of two founders one may be empty, since it can't lead without the other", async () => {
  cluster = await LocalCluster.plan(2);
  await restore("m1");
  await cluster.run("m2", joining);
  expect(await read(cluster.node("m2"), "key")).toBe("saved");
});

/** Restores two of three members, and starts them. Returns the third. Its id is the lowest, so in most protocols it would lead first. */
async function restoreOthers(protocol: string): Promise<string> {
  cluster = await LocalCluster.plan(3, { protocol });
  const idOf = (name: string): string => foundCluster(cluster.optionsOf(name)).memberId;
  const [late = "", one = "", other = ""] = ["m1", "m2", "m3"].toSorted((a, b) => idOf(a).localeCompare(idOf(b)));
  await Promise.all([restore(one), restore(other)]);
  if (!abilitiesOf(protocol).replacesLeader) {
    await cluster.eventually("a restored member leads", () =>
      cluster
        .node(one)
        .member.failover()
        .then(() => true),
    );
  }
  await cluster.until("the history has begun", () => readRecord(cluster.optionsOf(one).dataDir)?.mark !== null);
  return late;
}

test.each(protocolNames.filter((name) => name !== "fixed-leader"))(
  "with %s, an empty founder gets the data from restored ones",
  async (protocol) => {
    const late = await restoreOthers(protocol);
    await expect(cluster.run(late)).rejects.toThrow("another history");
    const { member } = await cluster.run(late, joining);
    await expectSaved();
    expect(member.view.voters).toContain(member.memberId);
  },
);

test("a fixed leader has to be restored, also after a failover, and whatever flags it tries", async () => {
  const late = await restoreOthers("fixed-leader");
  await expect(cluster.run(late, joining)).rejects.toThrow(/\(snapshot restore\)\.$/);
  await expect(cluster.run(late, { initialClusterState: "new" })).rejects.toThrow("another history");
  rmSync(cluster.optionsOf(late).dataDir, { recursive: true });
  await restore(late);
  await expectSaved();
});
