import { expect, onTestFinished, test, vi } from "vitest";
import { ApiClient } from "./testing/client.ts";
import { serve } from "./testing/serve.ts";

test("long requests that wait have a limit together, which keeps no short one out", async () => {
  const served = await serve({ longRequestBytes: 25_000 });
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  const waiting: (() => void)[] = [];
  const linearize = vi.spyOn(served.backend, "linearize");
  linearize.mockImplementation(() => new Promise((resolve) => void waiting.push(resolve)));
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
