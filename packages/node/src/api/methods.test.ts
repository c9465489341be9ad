import { expect, onTestFinished, test, vi } from "vitest";
import { ApiClient } from "./testing/client.ts";
import { serve } from "./testing/serve.ts";

/** Each linearizable read waits until its function in `waiting` is called. */
async function withWaitingReads(longRequestBytes: number) {
  const served = await serve({ longRequestBytes });
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  const waiting: (() => void)[] = [];
  const linearize = vi.spyOn(served.backend, "linearize");
  linearize.mockImplementation(() => new Promise((resolve) => void waiting.push(resolve)));
  return { served, client, waiting, linearize };
}

test("long requests that wait have a limit together, which keeps no short one out", async () => {
  const { served, client, waiting } = await withWaitingReads(25_000);
  const read = (bytes: number, serializable = false) =>
    client.call("KV", "Range", { key: Buffer.alloc(bytes, "k"), serializable }).then(() => "ok", String);

  const reads = [read(10_000), read(10_000), read(4_000), read(4_000)];
  await expect.poll(() => waiting.length).toBe(reads.length);
  expect(await read(10_000, true)).toBe("Error: RESOURCE_EXHAUSTED etcdserver: too many requests");

  for (const resume of waiting) resume();
  expect(await Promise.all(reads)).toEqual(["ok", "ok", "ok", "ok"]);
  expect(await read(10_000, true)).toBe("ok");
  expect(served.faults).toEqual([]);
});

test("transactions with many operations count by these, also if they are short", async () => {
  const { served, client, waiting, linearize } = await withWaitingReads(100_000);
  const key = Buffer.from("k");
  const ranges = (length: number) => Array.from({ length }, () => ({ request_range: { key } }));
  const txn = (request: object) => client.call("KV", "Txn", request).then(() => "ok", String);

  const reads = [txn({ success: ranges(128) }), txn({ success: ranges(64) }), txn({ success: ranges(15) })];
  await expect.poll(() => waiting.length).toBe(reads.length);
  linearize.mockResolvedValue();
  expect(await txn({ success: ranges(16) })).toBe("Error: RESOURCE_EXHAUSTED etcdserver: too many requests");

  for (const resume of waiting) resume();
  expect(await Promise.all(reads)).toEqual(["ok", "ok", "ok"]);
  // It would have no room even alone. Conditions and both branches count.
  const inner = { compare: Array.from({ length: 70 }, () => ({ key })), success: ranges(70), failure: ranges(70) };
  expect(await txn({ failure: [{ request_txn: inner }] })).toBe(
    "Error: INVALID_ARGUMENT etcdserver: too many operations in txn request",
  );
  expect(served.faults).toEqual([]);
});
