/** A member with a large heap must not accept what a member with a small one can't hold. That one would end again at each start. */

import { afterAll, expect, onTestFinished, test } from "vitest";
import * as z from "zod";
import { ApiClient } from "../api/testing/client.ts";
import { freePorts } from "../free-ports.ts";
import { served } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";
import type { Running } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

type Started = { readonly running: Running; readonly client: ApiClient };

/** Two members with heaps of 2 GiB and 128 MiB, which have a leader. */
async function pair(name: string): Promise<{ readonly large: Started; readonly small: Started }> {
  const urls = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const all = urls.map((url, at) => `${name}${at}=${url}`).join(",");
  const start = async (at: number, heap: number): Promise<Started> => {
    const own = ["--name", `${name}${at}`, "--listen-peer-urls", urls[at] ?? "", "--initial-cluster", all];
    const line = ["serve", ...own, "--listen-client-urls", "http://127.0.0.1:0", "--unsafe-no-fsync"];
    const running = workplace.start(line, { NODE_OPTIONS: `--max-old-space-size=${heap}` });
    onTestFinished(async () => {
      running.child.kill("SIGKILL");
      await running.ended;
    });
    const client = new ApiClient(new URL((await served(running)).clients[0] ?? "").host);
    onTestFinished(() => client.close());
    await expect.poll(() => endOf(client.call("KV", "Range", { key }))).toBe("ok");
    return { running, client };
  };
  const [large, small] = await Promise.all([start(0, 2048), start(1, 128)]);
  return { large, small };
}

const key = Buffer.from("k");
const endOf = (call: Promise<unknown>): Promise<string> => call.then(() => "ok", String);

test("a request may read only as much as the small heap allows", async () => {
  const { large } = await pair("reads");
  await large.client.call("KV", "Put", { key, value: Buffer.alloc(1_000_000, "v") });
  const reads = Array.from({ length: 100 }, () => ({ request_range: { key } }));
  const success = [{ request_put: { key: Buffer.from("a") } }, ...reads];
  await expect(large.client.call("KV", "Txn", { success })).rejects.toThrow("reads too much at once");
});

test("only as many commands may be under way as the small heap allows, also while that member is down", async () => {
  const { large, small } = await pair("pending");
  small.running.child.kill("SIGKILL");
  await large.running.says(/lost the connection to a peer/);
  const long = Buffer.alloc(1_000_000, "v");
  const puts = Array.from({ length: 60 }, () => endOf(large.client.call("KV", "Put", { key, value: long })));
  expect(await Promise.all(puts)).toContainEqual(expect.stringContaining("too many requests"));
});

test("the index may grow only as far as the small heap allows", async () => {
  const { large, small } = await pair("index");
  let end = "ok";
  for (let at = 0; at < 300 && end === "ok"; at++) {
    end = await endOf(large.client.call("KV", "Put", { key: Buffer.alloc(100_000, `${at} `) }));
  }
  expect(end).toContain("database space exceeded");
  expect(await endOf(small.client.call("KV", "Range", { key }))).toBe("ok");
});

test("sessions keep only as many answers as the small heap allows", async () => {
  const { large } = await pair("sessions");
  const request = { success: [{ request_put: { key: Buffer.from("a") } }, { request_range: { key } }] };
  await large.client.call("KV", "Put", { key, value: Buffer.alloc(7_000, "v") });
  let repeated = "ok";
  // An eighth of that heap is full after about 200 sessions.
  for (let count = 0; count < 300 && repeated === "ok"; count++) {
    const opened = z.object({ client_id: z.string() }).parse(await large.client.call("Sessions", "Open", {}));
    const send = (sequence: number): Promise<unknown> => {
      const numbers = { "quorate-sequence": `${sequence}`, "quorate-acknowledged": "1" };
      return large.client.call("KV", "Txn", request, {
        metadata: { "quorate-client-id": opened.client_id, ...numbers },
      });
    };
    await Promise.all(Array.from({ length: 16 }, (_, at) => send(at + 1)));
    repeated = await endOf(send(16));
  }
  expect(repeated).toContain("too long to have been kept");
});
