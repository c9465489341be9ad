import { once } from "node:events";
import { connect } from "node:http2";
import { expect, onTestFinished, test, vi } from "vitest";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";

const REFUSED = "RESOURCE_EXHAUSTED etcdserver: too many requests";
const key = Buffer.from("k");

/** One method has room for eight streams, or for four other calls. */
async function started() {
  const served = await serve({ callBytes: 40 * 1024 });
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  const post = async (path: string, body: string) =>
    await (await fetch(`http://${served.address}/v3/${path}`, { method: "POST", body })).text();
  return { served, client, post };
}

/** A stream that has begun to watch, or was refused. */
async function watching(client: ApiClient) {
  const stream = client.stream("Watch", "Watch");
  stream.send({ create_request: { key } });
  await stream.until(() => stream.responses.length > 0 || stream.end !== null);
  return stream;
}

test("the streams of all connections have a limit together, which keeps no other method out", async () => {
  const { client, post } = await started();
  const watch = () => watching(client);
  const streams = await Promise.all(Array.from({ length: 9 }, watch));
  expect(streams.flatMap(({ end }) => end ?? [])).toEqual([REFUSED]);
  expect(await post("watch", "{}")).toContain("too many requests");
  expect(await client.call("KV", "Put", { key })).toHaveProperty("header");

  streams.find(({ end }) => end === null)?.cancel();
  await expect.poll(async () => (await watch()).end).toBeNull();
});

test("a call keeps its room until its work has ended, also if its client has given up", async () => {
  const { served, client } = await started();
  const waiting: (() => void)[] = [];
  const linearize = vi.spyOn(served.backend, "linearize");
  linearize.mockImplementation(() => new Promise((resolve) => void waiting.push(resolve)));
  const leaving = new ApiClient(served.address);
  // On a busy machine, the time of the reads could be over before there is a connection.
  await leaving.call("KV", "Put", { key });
  const reads = Array.from({ length: 4 }, () => leaving.call("KV", "Range", { key }, { timeoutMs: 2_000 }));
  await Promise.allSettled(reads);
  leaving.close();
  await expect.poll(() => served.calls.filter((call) => call.startsWith("KV/Range"))).toHaveLength(4);
  const read = () => client.call("KV", "Range", { key, serializable: true }).then(() => "ok", String);
  expect(await read()).toContain(REFUSED);

  for (const resume of waiting) resume();
  expect(await read()).toBe("ok");
});

test("calls give their room back however they end", async () => {
  const { client, post } = await started();
  for (let round = 0; round < 10; round++) {
    await expect(client.call("KV", "Put", {})).rejects.toThrow("key is not provided");
    expect(await client.call("KV", "Put", { key, value: Buffer.alloc(300_000) })).toHaveProperty("header");
    expect(await client.call("KV", "Range", { key })).toHaveProperty("header");
    expect(await post("kv/put", "{")).not.toContain("too many requests");
    expect(await post("lease/keepalive", '{"ID":1}')).toContain("result");
  }
});

test("streams give their room back when their connection breaks", async () => {
  const { served, client } = await started();
  const watch = async () => {
    const stream = await watching(client);
    const { end } = stream;
    stream.cancel();
    return end;
  };
  const leaving = connect(`http://${served.address}`);
  onTestFinished(() => leaving.destroy());
  const headers = { ":method": "POST", ":path": "/etcdserverpb.Watch/Watch", "content-type": "application/grpc" };
  const open = () => leaving.request(headers).on("error", () => undefined);
  for (let opened = 0; opened < 8; opened++) open();
  const [refusal] = await once(open(), "response");
  expect(refusal["grpc-message"]).toContain("requests");
  expect(await watch()).toBe(REFUSED);

  leaving.destroy();
  await expect.poll(watch).toBeNull();
});
