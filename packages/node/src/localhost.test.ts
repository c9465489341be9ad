/** Listeners for localhost use 127.0.0.1, also on a machine that resolves the name to ::1. */

import dns from "node:dns";
import { once } from "node:events";
import { connect } from "node:net";
import { Registry } from "prom-client";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { addressOf } from "./config/urls.ts";
import { demandFree } from "./sockets/free-address.ts";
import { openMonitor } from "./telemetry/monitor.ts";
import { LocalCluster } from "./testing/local-cluster.ts";

beforeEach(() => {
  const { lookup } = dns;
  const replaced = vi.spyOn(dns, "lookup").mockImplementation((host, ...rest) => {
    lookup(host === "localhost" ? "::1" : host, ...rest);
  });
  return () => replaced.mockRestore();
});

async function reach(port: number): Promise<void> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  socket.destroy();
}

/** Serves metrics on `host`, and returns the port. */
async function monitorAt(host: string): Promise<number> {
  const health = { hasLeader: () => true, alarms: () => [], linearize: () => Promise.resolve() };
  const listen = [{ host, port: 0 }];
  const monitor = await openMonitor({ listen, registry: new Registry(), health, apiVersion: "3.4.0" });
  onTestFinished(() => monitor.close());
  return monitor.addresses[0]?.port ?? 0;
}

test.each(["listenClientUrls", "listenPeerUrls"] as const)("localhost in %s is reached at 127.0.0.1", async (urls) => {
  const cluster = await LocalCluster.plan(1, { recordingFile: null });
  onTestFinished(() => cluster.close());
  const { port } = addressOf(cluster.optionsOf("m1")[urls][0] ?? "");
  await cluster.run("m1", { [urls]: [`http://localhost:${port}`] });
  await expect(reach(port)).resolves.toBeUndefined();
});

test("metrics on localhost are reached at 127.0.0.1", async () => {
  await expect(reach(await monitorAt("localhost"))).resolves.toBeUndefined();
});

test("a port that is in use at 127.0.0.1 is not free for localhost", async () => {
  const port = await monitorAt("127.0.0.1");
  await expect(demandFree({ host: "localhost", port })).rejects.toMatchObject({ code: "EADDRINUSE" });
});
