/** Data of one protocol, restored for another; and restores that do not finish. */

import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, onTestFinished, test } from "vitest";
import { newRecord, writeRecord } from "../admission/record.ts";
import { protocolNames } from "../protocols/index.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { openStorage } from "../storage/index.ts";
import { isRemoved, keyCountOf, lessorTermOf, membersOf, storeMachine } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { demandRestored } from "./restore-mark.ts";
import { restoreMember } from "./restore.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-restore-"));
const dataDir = join(directory, "m1");
const initialCluster = [{ name: "m1", peerUrls: ["http://127.0.0.1:1"] }];
const options = { name: "m1", dataDir, initialCluster, token: "t" };

afterEach(() => rmSync(dataDir, { recursive: true, force: true }));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each([
  ["kept", 7, 7],
  ["kept if one message can bring a new member there", 2 ** 20 - 1, 2 ** 20 - 1],
  ["not kept if that would take many", 200_000_000, 1],
  ["not kept if new members could not catch up with it", 3 * 2 ** 32 + 7, 1],
])("the last term is %s", async (_what, term, restored) => {
  const store = after({ type: "lessor", term }, put("a", "1"));
  const { clusterId, memberId } = await restoreMember(store, { ...options, protocol: "raft" });
  const identity = { clusterId, memberId };
  const storage = await openStorage({ directory: dataDir, identity, layout: raftRunnable.layout, sync: false });
  try {
    const { durable } = storage;
    expect(durable?.term).toBe(restored);
    expect(lessorTermOf(storeMachine.fromChunks(durable?.snapshot?.chunks ?? []))).toBe(restored);
  } finally {
    await storage.close();
  }
});

test("the members are those of the new cluster, and the former ones count as removed", async () => {
  const former = { id: "a".repeat(16), name: "a", peerUrls: ["http://a:1"], clientUrls: [], isLearner: false };
  const store = after({ type: "membersInit", members: [former] });
  const { clusterId, memberId, members } = await restoreMember(store, { ...options, protocol: "raft" });
  const identity = { clusterId, memberId };
  const storage = await openStorage({ directory: dataDir, identity, layout: raftRunnable.layout, sync: false });
  try {
    const restored = storeMachine.fromChunks(storage.durable?.snapshot?.chunks ?? []);
    expect([membersOf(restored), isRemoved(restored, former.id)]).toEqual([members, true]);
  } finally {
    await storage.close();
  }
});

test.each(protocolNames)("%s can begin with the data of any other protocol", async (protocol) => {
  const store = after({ type: "lessor", term: 3 * 2 ** 32 + 7 }, put("a", "1"));
  await expect(restoreMember(store, { ...options, protocol })).resolves.toMatchObject({ protocol });
});

const MARK = "quorate-restore.unfinished";
const raft = { ...options, protocol: "raft" };
const contentOf = () => readdirSync(dataDir).map((name) => [name, statSync(join(dataDir, name)).mtimeMs]);

// A folder in the place of a file makes the restore fail when it writes that file.
test.each(["admission.json.new", "member.json.new"])(
  "after a restore that failed at %s, the member starts only when it is restored again",
  async (file) => {
    const cluster = await LocalCluster.plan(1, { recordingFile: null });
    onTestFinished(() => cluster.close());
    const own = cluster.optionsOf("m1");
    mkdirSync(join(own.dataDir, file), { recursive: true });
    await expect(restoreMember(after(put("a", "1")), { ...own, token: "other" })).rejects.toThrow(/restore again\.$/);
    rmSync(join(own.dataDir, file), { recursive: true });
    await expect(cluster.run("m1")).rejects.toThrow(/has not finished.*restore again/);
    await restoreMember(after(put("a", "1"), put("b", "2")), own);
    expect(keyCountOf((await cluster.run("m1")).member.store())).toBe(2);
  },
);

test("a restore that was killed with torn files, or after its last file, can begin again", async () => {
  await restoreMember(after(put("a", "1")), raft);
  writeFileSync(join(dataDir, MARK), "");
  for (const file of ["data.mdb", "journal-1"]) truncateSync(join(dataDir, file), 100);
  await restoreMember(after(put("a", "1")), raft);
  expect(readdirSync(dataDir)).not.toContain(MARK);
});

test.each([
  ["has an identity", () => undefined, "belongs to a member already"],
  ["has data and no identity", () => rmSync(join(dataDir, "member.json")), "has data already"],
  [
    "has taken part in spite of the mark",
    () => {
      writeFileSync(join(dataDir, MARK), "");
      writeRecord(dataDir, newRecord("admitted", ""));
    },
    "belongs to a member already",
  ],
])("a directory that %s is left as it is", async (_what, change, message) => {
  await restoreMember(after(put("a", "1")), raft);
  change();
  const before = contentOf();
  await expect(restoreMember(after(put("b", "2")), raft)).rejects.toThrow(message);
  expect(contentOf()).toEqual(before);
});

test("a user's file named restoring is kept", async () => {
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, "restoring"), "mine");
  await restoreMember(after(put("a", "1")), raft);
  expect(readFileSync(join(dataDir, "restoring"), "utf8")).toBe("mine");
});

test("both refusals of a member's marked directory name the mark, and say when to remove it", async () => {
  await restoreMember(after(put("a", "1")), raft);
  writeRecord(dataDir, newRecord("admitted", ""));
  await expect(restoreMember(after(), raft)).rejects.toThrow(/not there yet\.$/);
  writeFileSync(join(dataDir, MARK), "");
  const advice = `remove ${join(dataDir, MARK)} only if`;
  expect(() => demandRestored(dataDir)).toThrow(advice);
  await expect(restoreMember(after(), raft)).rejects.toThrow(advice);
  rmSync(join(dataDir, MARK));
  expect(() => demandRestored(dataDir)).not.toThrow();
});

test("a directory in use is left as it is", async () => {
  const identity = { clusterId: "c", memberId: "m" };
  const storage = await openStorage({ directory: dataDir, identity, layout: raftRunnable.layout, sync: false });
  try {
    const before = contentOf();
    await expect(restoreMember(after(put("a", "1")), raft)).rejects.toThrow("is in use");
    expect(contentOf()).toEqual(before);
  } finally {
    await storage.close();
  }
});
