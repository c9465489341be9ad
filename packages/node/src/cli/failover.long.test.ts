/** A cluster with a fixed leader, as its operator has it. */

import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ApiClient } from "../api/testing/client.ts";
import { freePorts } from "../free-ports.ts";
import { checkRecordings } from "../testing/check-recordings.ts";
import { EXIT } from "../exit.ts";
import { PATIENT } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** The range of ports of three members: each has three, ten after those of the one before. */
const PORTS = 23;
const NAMES = ["m1", "m2", "m3"];

test("after kill -9 of the leader, its operator replaces it, and nothing is lost", async () => {
  const [base = 0] = await freePorts(PORTS);
  const words = ["cluster", "--protocol", "fixed-leader", "--base-port", String(base), "--logs", "--record"];
  const cluster = workplace.start(words);
  await cluster.says(/ETCDCTL_ENDPOINTS=\S+/);
  const endpoints = ["--endpoints", NAMES.map((_, at) => `127.0.0.1:${base + 10 * at}`).join(",")];
  let timeouts = PATIENT;
  const quorate = (...command: readonly string[]) => workplace.quorate(...command, ...endpoints, ...timeouts);
  const leader = async (): Promise<string | null> => {
    const { stdout } = await quorate("status", "--json");
    return /"name": "(m\d)"[^}]*"isLeader": true/.exec(stdout)?.[1] ?? null;
  };
  // Members announce their addresses shortly after they begin to serve.
  await expect.poll(leader).not.toBeNull();
  const first = (await leader()) ?? "";
  expect(NAMES).toContain(first);

  const refused = await quorate("failover");
  expect([refused.code, refused.stderr]).toEqual([EXIT.refused, expect.stringContaining(`${first} (`)]);
  expect(refused.stderr).toContain("--force");
  const fixed = await quorate("member", "remove", first);
  expect(fixed.stderr).toContain("the protocol of this cluster does not change its members");

  const greeting = { key: Buffer.from("greeting") };
  const ask = async (at: number): Promise<unknown> => {
    const client = new ApiClient(`127.0.0.1:${base + 10 * at}`);
    try {
      return Reflect.get(Object(await client.call("KV", "Range", greeting)), "kvs");
    } finally {
      client.close();
    }
  };
  const client = new ApiClient(`127.0.0.1:${base}`);
  await client.call("KV", "Put", { ...greeting, value: Buffer.from("hello") });
  client.close();

  const [, pid] = await cluster.says(new RegExp(`${first} \\| .*starting.* pid=(\\d+)`));
  process.kill(Number(pid), "SIGKILL");
  await cluster.says(new RegExp(`${first} has ended: killed by SIGKILL`));
  // From now on, each command waits for the killed member until its dial timeout ends.
  timeouts = ["--dial-timeout", "6s", "--command-timeout", "60s"];
  await expect.poll(leader).toBeNull();
  const replaced = await quorate("failover");
  expect([replaced.code, replaced.stderr]).toEqual([EXIT.ok, ""]);
  const second = await leader();
  expect(replaced.stdout).toMatch(new RegExp(`^${second} \\([0-9a-f]{16}\\) leads now\\.\\n$`));
  expect(await ask(NAMES.indexOf(second ?? ""))).toMatchObject([{ value: Buffer.from("hello") }]);

  cluster.child.kill("SIGINT");
  expect((await cluster.ended).code).toBe(EXIT.ok);
  await checkRecordings(NAMES.map((name) => join(workplace.path("quorate-cluster"), name, "recording.ndjson")));
});
