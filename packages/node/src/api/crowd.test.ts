/** Calls and watchers have one limit, and a crowd of them takes memory from long requests and answers. */

import { expect, onTestFinished, test, vi } from "vitest";
import type { Backend } from "../server/backend.ts";
import { SpareMemory } from "../spare-memory.ts";
import { ApiClient } from "./testing/client.ts";
import { serve } from "./testing/serve.ts";

const key = Buffer.from("k");
const endOf = (call: Promise<unknown>): Promise<string> => call.then(() => "ok", String);

async function started(isHeapFull = () => false) {
  const limits = { callBytes: 400_000, watcherBytes: 1_000_000, longRequestBytes: 200_000, answerBytes: 200_000 };
  const served = await serve({ ...limits, spare: new SpareMemory(limits.callBytes, isHeapFull) });
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  /** A stream that asks for so many watchers, each of about 10,000 bytes. */
  const watch = async (count: number) => {
    const stream = client.stream("Watch", "Watch");
    for (let left = count; left > 0; left--) stream.send({ create_request: { key: Buffer.alloc(4_744, "k") } });
    await stream.until(() => stream.responses.length === count);
    const refused = stream.responses.filter((response) => JSON.stringify(response).includes("no memory"));
    return { stream, count: count - refused.length };
  };
  return { served, client, watch };
}

test("watchers count with the calls, and leave room for other methods", async () => {
  const { client, watch } = await started();
  const { stream, count } = await watch(50);
  expect(count).toBe(32);
  expect(await endOf(client.call("KV", "Put", { key }))).toBe("ok");
  stream.cancel();
  await expect.poll(async () => (await watch(1)).count).toBe(1);
});

test("while the heap is nearly full, a crowd does not grow, and other methods go on", async () => {
  let isFull = true;
  const { client, watch } = await started(() => isFull);
  expect((await watch(20)).count).toBe(4);
  isFull = false;
  expect((await watch(20)).count).toBe(20);
  isFull = true;
  expect((await watch(1)).count).toBe(0);
  expect(await endOf(client.call("KV", "DeleteRange", { key }))).toBe("ok");
});

test.each([
  [5, ["ok", "ok", "ok"]],
  [32, ["ok", "refused", "refused"]],
])("with %i watchers, long writes at the same time end as %j", async (watchers, expected) => {
  const { served, client, watch } = await started();
  await watch(watchers);
  let open = (): void => undefined;
  served.backend.gate = new Promise((resolve) => (open = resolve));
  const ends: string[] = [];
  const puts = expected.map(() => endOf(client.call("KV", "Put", { key, value: Buffer.alloc(50_000) })));
  for (const put of puts) void put.then((end) => ends.push(end.includes("too many requests") ? "refused" : end));
  await expect.poll(() => served.backend.waiting + ends.length).toBe(expected.length);
  open();
  await Promise.all(puts);
  expect(ends.toSorted()).toEqual(expected);
});

test("with a crowd, a transaction or a deletion has less room for its result", async () => {
  const { served, client, watch } = await started();
  const propose = vi.spyOn(served.backend as Backend, "propose");
  const answers: unknown[] = [];
  for (const watchers of [5, 25]) {
    await watch(watchers);
    await client.call("KV", "Txn", { success: [{ request_put: { key } }] });
    await client.call("KV", "DeleteRange", { key });
    answers.push(propose.mock.calls.slice(-2).map(([, , takeRoom]) => takeRoom?.(120_000)));
  }
  expect(answers).toEqual([
    [true, true],
    [false, false],
  ]);
});
