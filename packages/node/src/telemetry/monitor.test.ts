import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setImmediate as turn } from "node:timers/promises";
import { Registry } from "prom-client";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { TestBackend } from "../api/testing/backend.ts";
import { healthSourceOf } from "./health.ts";
import type { HealthSource } from "./health.ts";
import { createMetrics } from "./metrics.ts";
import { openMonitor } from "./monitor.ts";
import type { Monitor } from "./monitor.ts";

const opened: Monitor[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((monitor) => monitor.close()));
});

const well: HealthSource = { hasLeader: () => true, alarms: () => [], linearize: () => Promise.resolve() };

async function open(
  health: Partial<HealthSource> = {},
): Promise<(path: string, init?: RequestInit) => Promise<Response>> {
  const { registry } = createMetrics({ version: "1", quotaBytes: 1, detail: "basic" });
  const listen = [{ host: "127.0.0.1", port: 0 }];
  const monitor = await openMonitor({ listen, registry, health: { ...well, ...health }, apiVersion: "3.4.0" });
  opened.push(monitor);
  return (path, init) => fetch(`http://127.0.0.1:${monitor.addresses[0]?.port ?? 0}${path}`, init);
}

test("metrics come in Prometheus's form", async () => {
  const response = await (await open())("/metrics");
  expect(response.status).toBe(200);
  expect(response.headers.get("content-type")).toMatch(/^text\/plain; version=0\.0\.4/);
  expect(await response.text()).toContain("\nquorate_build_info{");
});

/** Sends the requests without waiting for answers, and returns how many of them have succeeded. */
async function pipelined(path: string, count: number): Promise<number> {
  const client = connect(opened[0]?.addresses[0]?.port ?? 0, "127.0.0.1");
  const request = `GET ${path} HTTP/1.1\r\nHost: member\r\n`;
  client.write(`${request}\r\n`.repeat(count - 1) + `${request}Connection: close\r\n\r\n`);
  return (await text(client)).split("HTTP/1.1 200").length - 1;
}

test("requests that come together share one reading of the metrics, and later ones get a new one", async () => {
  const registry = new Registry();
  const read = vi.spyOn(registry, "metrics");
  opened.push(await openMonitor({ listen: [{ host: "127.0.0.1", port: 0 }], registry, health: well, apiVersion: "1" }));
  for (const readings of [1, 2]) {
    expect(await pipelined("/metrics", 20)).toBe(20);
    expect(read).toHaveBeenCalledTimes(readings);
  }
});

test("a burst of requests is read over several turns", async () => {
  let asked = 0;
  await open({ hasLeader: () => ++asked > 0 });
  // Each look at the clock finds the slice over.
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 20));
  onTestFinished(() => clock.mockRestore());
  const answered = pipelined("/health", 1_200);
  while (asked < 1_200) {
    const before = asked;
    await turn();
    expect(asked - before).toBeLessThan(1_000);
  }
  expect(await answered).toBe(1_200);
});

test.each<readonly [string, Partial<HealthSource>, string, object]>([
  ["well", {}, "", { health: "true" }],
  ["without a leader", { hasLeader: () => false }, "", { health: "false", reason: "RAFT NO LEADER" }],
  ["without a leader, of itself", { hasLeader: () => false }, "?serializable=true", { health: "true" }],
  ["with an alarm", { alarms: () => ["CORRUPT"] }, "", { health: "false", reason: "ALARM CORRUPT" }],
  [
    "with an alarm, of itself",
    { alarms: () => ["CORRUPT"] },
    "?serializable=true",
    { health: "false", reason: "ALARM CORRUPT" },
  ],
  ["with an alarm that is known", { alarms: () => ["NOSPACE"] }, "?exclude=NOSPACE", { health: "true" }],
  [
    "cut off",
    { linearize: () => Promise.reject(new Error("timeout")) },
    "",
    { health: "false", reason: "QGET ERROR:timeout" },
  ],
])("health of a member %s", async (_, source, search, body) => {
  const get = await open(source);
  const isWell = "health" in body && body.health === "true";
  const response = await get(`/health${search}`);
  expect(await response.json()).toEqual(body);
  expect(response.status).toBe(isWell ? 200 : 503);
  expect((await get(`/readyz${search}`)).status).toBe(isWell ? 200 : 503);
  expect((await get("/livez")).status).toBe(200);
});

test("a member without space is not healthy, but ready, since it serves reads and deletions", async () => {
  const get = await open({ alarms: () => ["NOSPACE"] });
  const health = await get("/health");
  expect([health.status, await health.json()]).toEqual([503, { health: "false", reason: "ALARM NOSPACE" }]);
  expect((await get("/readyz")).status).toBe(200);
  const damaged = await open({ alarms: () => ["NOSPACE", "CORRUPT"] });
  expect((await damaged("/readyz")).status).toBe(503);
});

test("a learner is healthy, but not ready until it is promoted, since it refuses most calls", async () => {
  const backend = new TestBackend();
  const id = "000000000000000b";
  const member = { id, name: "b", peerUrls: ["http://127.0.0.1:1"], clientUrls: [], isLearner: true };
  backend.apply([{ type: "memberAdd", member }]);
  const learner = {
    memberId: id,
    leader: backend.leader,
    store: () => backend.store(),
    linearize: () => backend.linearize(),
  };
  const [get, getOfVoter] = [await open(healthSourceOf(learner)), await open(healthSourceOf(backend))];
  const ready = await get("/readyz");
  expect([ready.status, await ready.text()]).toEqual([503, "LEARNER\n"]);
  expect((await get("/readyz?serializable=true")).status).toBe(503);
  expect((await get("/readyz?exclude=non_learner")).status).toBe(200);
  expect((await get("/health")).status).toBe(200);
  expect((await getOfVoter("/readyz")).status).toBe(200);
  backend.apply([{ type: "memberPromote", id }]);
  expect((await get("/readyz")).status).toBe(200);
});

test("the version is etcd's, since clients check it", async () => {
  const get = await open();
  expect(await (await get("/version")).json()).toEqual({ etcdserver: "3.4.0", etcdcluster: "3.4.0" });
});

test("other paths and methods are refused", async () => {
  const get = await open();
  expect((await get("/v2/keys")).status).toBe(404);
  expect((await get("/metrics", { method: "POST", body: "a" })).status).toBe(405);
  const head = await get("/livez", { method: "HEAD" });
  expect([head.status, await head.text()]).toEqual([200, ""]);
});

test("an error in a metric gives an error response, and the server continues", async () => {
  const registry = new Registry();
  const health: HealthSource = {
    ...well,
    alarms: () => {
      throw new Error("broken");
    },
  };
  const monitor = await openMonitor({ listen: [{ host: "127.0.0.1", port: 0 }], registry, health, apiVersion: "1" });
  opened.push(monitor);
  const get = (path: string) => fetch(`http://127.0.0.1:${monitor.addresses[0]?.port ?? 0}${path}`);
  const response = await get("/health");
  expect([response.status, await response.text()]).toEqual([500, "broken\n"]);
  expect((await get("/livez")).status).toBe(200);
});

test("if an address is in use, nothing stays open", async () => {
  await open();
  const taken = opened[0]?.addresses[0];
  if (taken === undefined) throw new Error("Nothing was opened.");
  const listen = [{ host: "127.0.0.1", port: 0 }, taken];
  await expect(openMonitor({ listen, registry: new Registry(), health: well, apiVersion: "1" })).rejects.toThrow(
    "EADDRINUSE",
  );
});
