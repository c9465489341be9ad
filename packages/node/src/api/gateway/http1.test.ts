/** Connections of HTTP/1.1 that are used again, or by clients that do not wait for answers. */

import { once } from "node:events";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../testing/serve.ts";
import type { Served } from "../testing/serve.ts";
import { useSlowClock } from "../testing/slow-clock.ts";
import { JsonValues } from "./json-values.ts";

let served: Served;
let client: Socket;
let received: string;
beforeEach(async () => {
  served = await serve({ maxConcurrentStreams: 3 });
  await reconnect();
});
afterEach(async () => {
  client.destroy();
  await served.close();
  expect(served.faults).toEqual([]);
});

async function reconnect(): Promise<void> {
  const [host, port] = served.address.split(":");
  client = connect(Number(port), host);
  received = "";
  client.on("data", (piece) => (received += String(piece)));
  await once(client, "connect");
}

function requestOf(path: string, body: string): string {
  return `POST ${path} HTTP/1.1\r\nHost: member\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

const range = requestOf("/v3/kv/range", '{"key":"YQ=="}');
const watch = requestOf("/v3/watch", '{"create_request":{"key":"YQ=="}}');
const statuses = (): readonly string[] => received.match(/(?<=HTTP\/1\.1 )\d+/g) ?? [];

test("requests that are sent together are carried out in their order", async () => {
  let open = (): void => undefined;
  served.backend.gate = new Promise((resolve) => (open = resolve));
  client.write(requestOf("/v3/kv/put", '{"key":"YQ==","value":"Yg=="}') + range);
  await expect.poll(() => served.backend.waiting).toBe(1);
  open();
  await expect.poll(statuses).toEqual(["200", "200"]);
  expect(received).toContain('"value":"Yg=="');
});

test("a client that leaves takes all its requests with it", async () => {
  // The last one has not arrived as a whole.
  client.write(watch + watch + watch.slice(0, -10));
  await expect.poll(() => served.watches().watchers).toBe(1);
  client.destroy();
  await expect.poll(() => served.watches().watchers).toBe(0);
  await reconnect();
  client.write(range + range + range);
  await expect.poll(statuses).toEqual(["200", "200", "200"]);
});

test("a stream that fails early does not hold up the next request", async () => {
  served.backend.fault = "noLeader";
  client.write(requestOf("/v3/lease/keepalive", `{"ID":5}${" ".repeat(300_000)}`));
  await expect.poll(statuses).toEqual(["503"]);
  served.backend.fault = null;
  client.write(range);
  await expect.poll(statuses).toEqual(["503", "200"]);
});

test("a path may come with the member's address", async () => {
  client.write(range.replace("/v3", `http://${served.address}/v3`));
  await expect.poll(statuses).toEqual(["200"]);
});

test("the bodies of all clients are read in slices, and each arrives whole", async () => {
  client.destroy();
  await served.close();
  served = await serve();
  const clients: Socket[] = [];
  onTestFinished(() => clients.forEach((one) => one.destroy()));
  // The member accepts one connection in each turn, so all have to be there before they send.
  while (clients.length < 12) {
    await reconnect();
    clients.push(client);
    client.write(range);
    await once(client, "data");
  }
  const pieces = vi.spyOn(JsonValues.prototype, "push");
  onTestFinished(() => pieces.mockRestore());
  // Two pieces then fill a slice.
  useSlowClock();
  const value = btoa("v".repeat(150_000));
  for (const [at, one] of clients.entries()) {
    one.write(requestOf("/v3/kv/put", JSON.stringify({ key: btoa(`k${at}`), value })));
  }
  let most = 0;
  while (served.calls.length < 2 * clients.length) {
    await new Promise(setImmediate);
    most = Math.max(most, pieces.mock.calls.length);
    pieces.mockClear();
  }
  // This loop may see parts of two turns.
  expect(most).toBeLessThanOrEqual(4);
  expect(served.calls.slice(clients.length)).toEqual(clients.map(() => "KV/Put OK"));
});
