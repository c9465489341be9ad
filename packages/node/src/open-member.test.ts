/** The member of a real node gets the node's options and the state of its heap. */

import { expect, onTestFinished, test, vi } from "vitest";
import * as heap from "./server/heap.ts";
import { compactedOf } from "./store/index.ts";
import { put } from "./store/testing/requests.ts";
import { LocalCluster } from "./testing/local-cluster.ts";

test("a node with automatic compaction removes old history", async () => {
  const cluster = await LocalCluster.start(1, { autoCompaction: { mode: "periodic", everyMs: 100 } });
  onTestFinished(() => cluster.close());
  await cluster.write("m1", "key", "value");
  const { member } = cluster.node("m1");
  const { revision } = member.store();
  await expect.poll(() => compactedOf(member.store())).toBeGreaterThanOrEqual(revision);
});

test("a node refuses writes while its heap is full", async () => {
  const fullMs = vi.spyOn(heap, "heapFullMs").mockReturnValue(0);
  onTestFinished(() => fullMs.mockRestore());
  const cluster = await LocalCluster.start(1);
  onTestFinished(() => cluster.close());
  await cluster.write("m1", "key", "1");
  fullMs.mockReturnValue(1);
  expect(await cluster.node("m1").member.propose(put("key", "2"))).toMatchObject({ ok: false, error: "noSpace" });
});
