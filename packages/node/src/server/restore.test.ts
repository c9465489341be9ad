/** Data of one protocol, restored for another. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test } from "vitest";
import { protocolNames } from "../protocols/index.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { openStorage } from "../storage/index.ts";
import { isRemoved, lessorTermOf, membersOf, storeMachine } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { restoreMember } from "./restore.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-restore-"));
const dataDir = join(directory, "m1");
const initialCluster = [{ name: "m1", peerUrls: ["http://127.0.0.1:1"] }];
const options = { name: "m1", dataDir, initialCluster, token: "t" };

afterEach(() => rmSync(dataDir, { recursive: true, force: true }));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each([
  ["kept", 7, 7],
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
