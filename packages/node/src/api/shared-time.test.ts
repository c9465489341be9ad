/** The calls that wait for the time that all reads share. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { put, txn } from "../store/testing/requests.ts";
import { Turnstile } from "../server/turnstile.ts";
import { AnswerRoom } from "./answer-room.ts";
import { ApiClient } from "./testing/client.ts";
import { serve } from "./testing/serve.ts";
import type { Served } from "./testing/serve.ts";
import { useSlowClock } from "./testing/slow-clock.ts";
import { ask } from "./testing/web.ts";
import * as timeSlices from "./time-slices.ts";

const encoded = (text: string): string => Buffer.from(text).toString("base64");
const [one, all] = [{ key: encoded("many/1") }, { key: encoded("many/"), range_end: encoded("many0") }];
const write = { request_put: { key: encoded("other") } };

let served: Served;
beforeEach(async () => {
  served = await serve();
  served.backend.apply([
    { type: "leaseGrant", id: "7", ttl: 100 },
    txn(Array.from({ length: 1_500 }, (_, at) => put(`many/${at}`, "v", { lease: "7" }))),
    // Searches for other keys don't come to the large one between these.
    ...["a", "large", "m"].map((key) => put(key, key === "large" ? "v".repeat(150_000) : "")),
  ]);
  useSlowClock();
});
afterEach(async () => {
  await served.close();
  vi.restoreAllMocks();
});

async function waitsOf(path: string, body: object): Promise<{ first: number; next: number }> {
  const [first, next] = [vi.spyOn(timeSlices, "firstSlice"), vi.spyOn(timeSlices, "nextSlice")];
  expect(await ask(served.address, `/v3/${path}`, JSON.stringify(body))).toMatchObject({ status: 200 });
  return { first: first.mock.calls.length, next: next.mock.calls.length };
}

test.each([
  ["kv/range", all],
  ["kv/range", { ...all, limit: 1, sort_target: "CREATE", sort_order: "ASCEND", serializable: true }],
  ["kv/txn", { success: [{ request_range: all }] }],
  ["kv/txn", { compare: [{ ...all, target: "VERSION", version: 1 }] }],
  ["lease/timetolive", { ID: 7, keys: true }],
  ["maintenance/hash", {}],
  ["maintenance/snapshot", {}],
  ["election/leader", { name: encoded("many") }],
])("%s %j waits before it begins, and between its parts", async (path, body) => {
  const { first, next } = await waitsOf(path, body);
  expect(first).toBe(1);
  expect(next).toBeGreaterThan(0);
});

test.each([
  ["kv/range", { key: encoded("large") }],
  ["kv/range", { ...all, limit: 400 }],
  ["lease/leases", {}],
])("%s %j waits before it begins", async (path, body) => {
  expect(await waitsOf(path, body)).toMatchObject({ first: 1 });
});

test.each([
  ["kv/range", { ...all, limit: 1, sort_target: "CREATE", sort_order: "ASCEND" }],
  ["kv/range", { ...all, min_mod_revision: 1 }],
  ["kv/txn", { success: [{ request_range: { ...all, min_mod_revision: 1 } }] }],
  ["lease/timetolive", { ID: 7, keys: true }],
  ["maintenance/hash", {}],
])("%s %j has the same answer if it has to begin again, and leaves no room taken", async (path, body) => {
  const answer = async () => {
    const { TTL: _, ...rest } = JSON.parse((await ask(served.address, `/v3/${path}`, JSON.stringify(body))).body);
    return rest;
  };
  const first = await answer();
  const tryEnter = vi.spyOn(Turnstile.prototype, "tryEnter").mockReturnValueOnce(false);
  const begin = vi.spyOn(AnswerRoom.prototype, "begin");
  expect(await answer()).toEqual(first);
  expect(tryEnter.mock.calls.length).toBeGreaterThan(1);
  expect(begin).toHaveBeenCalledTimes(path.startsWith("kv") ? 2 : 0);
  await expect.poll(() => begin.mock.contexts.filter((room) => (room as AnswerRoom).takenBytes > 0)).toEqual([]);
});

test("a long answer that is ready is sent without waiting", async () => {
  const next = vi.spyOn(timeSlices, "nextSlice");
  const client = new ApiClient(served.address);
  const read = { request_range: { key: Buffer.from("large") } };
  const success = [{ request_put: { key: Buffer.from("other") } }, read, read];
  await client.call("KV", "Txn", { success }).finally(() => client.close());
  expect(next).not.toHaveBeenCalled();
});

test("a long answer waits before its parts become JSON", async () => {
  const { next } = await waitsOf("kv/txn", {
    success: [write, ...Array(2).fill({ request_range: { key: encoded("large") } })],
  });
  expect(next).toBeGreaterThan(0);
});

test.each([
  ["kv/range", one],
  ["kv/range", { ...all, limit: 10 }],
  ["kv/txn", { success: [{ request_range: one }] }],
  ["kv/txn", { success: [write, { request_range: all }] }],
  ["kv/deleterange", { ...all, prev_kv: true }],
  ["lease/timetolive", { ID: 7 }],
  ["lock/lock", { name: encoded("free"), lease: 7 }],
  // Its key comes right after the large value.
  ["lock/lock", { name: encoded("large"), lease: 7 }],
])("%s %j does not wait behind long reads", async (path, body) => {
  expect(await waitsOf(path, body)).toEqual({ first: 0, next: 0 });
});
