/** Requests that move more data than fits into a member's heap. Such a request would end the member again at each start. */

import { connect } from "node:http2";
import type { Settings } from "node:http2";
import { setTimeout } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { encoder } from "../api/codec.ts";
import { ApiClient } from "../api/testing/client.ts";
import { framed } from "../api/transport/frames.ts";
import { served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const GROUPS = 75;
const KEYS_IN_GROUP = 40;
const value = Buffer.alloc(100_000, "v");
const groups = Array.from({ length: GROUPS }, (_, group) => `${100 + group}`);
const LEASE = 7;

/** The URL of a new member with a heap of 128 MiB. */
async function started(name: string): Promise<string> {
  const line = await words(name, "--unsafe-no-fsync");
  const member = workplace.start(line, { NODE_OPTIONS: "--max-old-space-size=128" });
  onTestFinished(async () => {
    member.child.kill("SIGKILL");
    await member.ended;
  });
  return (await served(member)).clients[0] ?? "";
}

/** A client of such a member with 300 MB of data, all on one lease. */
async function filled(name: string): Promise<Etcd3> {
  const client = new Etcd3({ hosts: await started(name) });
  onTestFinished(() => client.close());
  await client.leaseClient.leaseGrant({ ID: LEASE, TTL: 3_600 });
  for (const group of groups) {
    for (let key = 0; key < KEYS_IN_GROUP; key++) {
      await client.kv.put({ key: Buffer.from(`${group}/${key}`), value, lease: LEASE });
    }
  }
  return client;
}

/** A request may time out while the member works on it, and a new one may too. */
async function expectEmpty(client: Etcd3): Promise<void> {
  await expect.poll(() => client.getAll().count()).toBe(0);
}

test("puts that arrive together with more data than the heap are carried out or refused", async () => {
  const client = new ApiClient(new URL(await started("puts")).host);
  onTestFinished(() => client.close());
  // A connection sends a frame of each in turn. With this size the last frames are tiny, and arrive in one piece.
  const long = Buffer.alloc(512 * 1024, "v");
  const puts = Array.from({ length: 300 }, (_, key) =>
    client.call("KV", "Put", { key: Buffer.from(`${key}`), value: long }),
  );
  const ends = await Promise.all(puts.map((put) => put.then(() => "ok", String)));
  expect(ends.filter((end) => !/^ok$|too many requests|space exceeded|timed out/.test(end))).toEqual([]);
  const stored = await client.call("KV", "Range", { key: Buffer.from("0"), serializable: true });
  expect(stored).toHaveProperty("header");
  // The refusals end with the load, and the room for long requests is free again.
  const again = () => client.call("KV", "Put", { key: Buffer.from("again"), value: long }).then(() => "ok", String);
  await expect.poll(again).toBe("ok");
});

test("a lease with more data than the heap ends", async () => {
  const client = await filled("lease");
  await Promise.allSettled([client.leaseClient.leaseRevoke({ ID: LEASE })]);
  await expectEmpty(client);
});

test("many deletions at once move more data than the heap", async () => {
  const client = await filled("deletions");
  await Promise.allSettled(groups.map((group) => client.delete().prefix(`${group}/`).exec()));
  await expectEmpty(client);
});

test("a transaction that has to finish its first deletion moves more data than the heap", async () => {
  const client = await filled("ninth");
  const small = "abcdefgh".split("");
  for (const group of small) {
    const puts = Array.from({ length: group === "h" ? 500 : 501 }, (_, key) => client.put(`${group}/${key}`).exec());
    await Promise.all(puts);
  }
  const deletion = (key: string, end: string) => ({
    request_delete_range: { key: Buffer.from(key), range_end: Buffer.from(end) },
  });
  // Only its put makes the last deletion the ninth large one. A write just before it would do the same.
  const success = [
    deletion("0", "a"),
    ...small.slice(0, -1).map((group) => deletion(`${group}/`, `${group}0`)),
    { request_put: { key: Buffer.from("h/500") } },
    deletion("h", "\0"),
  ];
  await Promise.allSettled([client.kv.txn({ success })]);
  await expectEmpty(client);
});

test("a transaction reads more single keys than fit into the heap", async () => {
  const client = new ApiClient(new URL(await started("reads")).host);
  onTestFinished(() => client.close());
  const keys = Array.from({ length: 128 }, (_, key) => Buffer.from(`${key}`));
  // Node keeps slightly longer strings outside of the heap.
  const long = Buffer.alloc(1_000_000, "v");
  for (const key of keys) await client.call("KV", "Put", { key, value: long });
  const answer = await client.call("KV", "Txn", { success: keys.map((key) => ({ request_range: { key } })) });
  expect(answer).toHaveProperty("responses.127.response_range.kvs.0.value.length", long.length);
});

test("a request within the default limits has more parts than fit into the heap", async () => {
  const url = await started("parts");
  const client = new ApiClient(new URL(url).host);
  onTestFinished(() => client.close());
  const key = Buffer.from("k");
  let op: object = { request_delete_range: { key } };
  for (let depth = 0; depth < 4; depth++) op = { request_txn: { success: Array.from({ length: 20 }, () => op) } };
  await expect(client.call("KV", "Txn", { success: [op] })).rejects.toThrow("too many operations in txn request");

  const body = JSON.stringify({ compare: Array.from({ length: 1_300_000 }, () => ({})) });
  expect(await (await fetch(`${url}/v3/kv/txn`, { method: "POST", body })).text()).toContain("request is too large");
  expect(await client.call("KV", "Put", { key })).toHaveProperty("header");
});

const WATCH = "/etcdserverpb.Watch/Watch";

/** Opens so many streams on one connection, and sends `body` in each. Their client reads nothing. */
function openStreams(url: string, path: string, count: number, body: Buffer, settings: Settings = {}): void {
  const connection = connect(url, { settings, maxSessionMemory: 1_000, peerMaxConcurrentStreams: count });
  onTestFinished(() => connection.destroy());
  connection.on("error", () => undefined);
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
  for (let stream = 0; stream < count; stream++) {
    connection
      .request(headers)
      .on("error", () => undefined)
      .write(body);
  }
}

test("many streams send more empty messages than fit into the heap one by one", async () => {
  const url = await started("empty");
  const client = new ApiClient(new URL(url).host);
  onTestFinished(() => client.close());
  openStreams(url, WATCH, 600, Buffer.alloc(5 * 13_000));
  for (let put = 0; put < 100; put++) {
    expect(await client.call("KV", "Put", { key: Buffer.from("k") })).toHaveProperty("header");
    await setTimeout(50);
  }
});

test("many watchers don't read more short events than fit into the heap one by one", async () => {
  const url = await started("unread");
  const client = new ApiClient(new URL(url).host);
  onTestFinished(() => client.close());
  const key = Buffer.from("k");
  const create = encoder("etcdserverpb.WatchRequest")({ createRequest: { key } });
  openStreams(url, WATCH, 1_000, framed(create), { initialWindowSize: 1 });
  for (let put = 0; put < 2_500; put++) expect(await client.call("KV", "Put", { key })).toHaveProperty("header");
});

test.each(["/v3electionpb.Election/Observe", "/grpc.health.v1.Health/Watch"])(
  "the names in many streams of %s are longer than the heap",
  async (path) => {
    const url = await started(path.split("/")[2] ?? "");
    const client = new ApiClient(new URL(url).host);
    onTestFinished(() => client.close());
    // Both requests have their name in the first field.
    const encode = encoder("v3electionpb.LeaderRequest");
    for (let at = 0; at < 250; at++) {
      openStreams(url, path, 1, framed(encode({ name: Buffer.alloc(800_000, `${at} `) })));
      await setTimeout(10);
      expect(await client.call("KV", "Range", { key: Buffer.from("k") })).toHaveProperty("header");
    }
  },
);
