/** Each kind of work has a limit. Members with small heaps also have to survive several of these limits at once. */

import { setTimeout } from "node:timers/promises";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { ApiClient } from "../api/testing/client.ts";
import { freePorts } from "../free-ports.ts";
import { served } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const value = Buffer.alloc(100_000, "v");
/** So many values are nearly the limit for the commands under way, and for one answer. */
const VALUES = 280;
const WRITES = 8;

const endOf = (call: Promise<unknown>): Promise<string> => call.then(() => "ok", String);

/** For each of three members with a heap of 128 MiB, a client for writes and one for long answers. */
async function trio(): Promise<readonly (readonly [ApiClient, ApiClient])[]> {
  const urls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const all = urls.map((url, at) => `m${at}=${url}`).join(",");
  const started = urls.map(async (url, at) => {
    const own = ["--name", `m${at}`, "--listen-peer-urls", url, "--initial-cluster", all];
    const line = ["serve", ...own, "--listen-client-urls", "http://127.0.0.1:0"];
    const running = workplace.start(line, { NODE_OPTIONS: "--max-old-space-size=128" });
    const { host } = new URL((await served(running)).clients[0] ?? "");
    const clients = [new ApiClient(host), new ApiClient(host)] as const;
    onTestFinished(async () => {
      for (const client of clients) client.close();
      running.child.kill("SIGKILL");
      await running.ended;
    });
    return clients;
  });
  return await Promise.all(started);
}

test("long writes through all members, while transactions and ranges read much", async () => {
  const members = await trio();
  const put = (client: ApiClient, key: string) => endOf(client.call("KV", "Put", { key: Buffer.from(key), value }));
  const everyMemberWrites = () => Promise.all(members.map(([client]) => put(client, "a")));
  await expect.poll(everyMemberWrites).toEqual(["ok", "ok", "ok"]);
  for (let key = 0; key < VALUES; key++) {
    await expect.poll(() => put(members[0]?.[0] as ApiClient, `read/${key}`)).toBe("ok");
  }

  const all = { key: Buffer.from("read/"), range_end: Buffer.from("read0") };
  const success = [{ request_put: { key: Buffer.from("a") } }, { request_range: all }];
  const ends = new Set<string>();
  const repeat = async (times: number, call: () => Promise<string>): Promise<void> => {
    for (let left = times; left > 0; left--) {
      const end = await call();
      ends.add(end);
      // As clients do, so that the refusals don't use up the writes at once.
      if (end !== "ok") await setTimeout(500);
    }
  };
  await Promise.all(
    members.flatMap(([writer, reader], at) => [
      ...Array.from({ length: VALUES }, (_, key) => repeat(WRITES, () => put(writer, `write/${at}/${key}`))),
      repeat(3, () => endOf(reader.call("KV", "Txn", { success }))),
      repeat(3, () => endOf(reader.call("KV", "Range", all))),
    ]),
  );
  expect(ends).toContain("ok");
  const expected = /^ok$|too many requests|space exceeded|timed out|leader/;
  expect([...ends].filter((end) => !expected.test(end))).toEqual([]);
  await expect.poll(everyMemberWrites).toEqual(["ok", "ok", "ok"]);
});
