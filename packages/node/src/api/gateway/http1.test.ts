/** Connections of HTTP/1.1 that are used again, or by clients that do not wait for answers. */

import { EventEmitter, once } from "node:events";
import { IncomingMessage } from "node:http";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { getDefaultHighWaterMark } from "node:stream";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../testing/serve.ts";
import type { Served } from "../testing/serve.ts";
import { useSlowClock } from "../testing/slow-clock.ts";
import { Http1Connection } from "./http1.ts";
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

test("a client's end is noticed while the body of its next request is not taken", async () => {
  client.write(watch);
  await expect.poll(() => served.watches().watchers).toBe(1);
  // With its last part, more of it waits than Node's server keeps before it pauses.
  client.end(requestOf("/v3/kv/put", " ".repeat(getDefaultHighWaterMark(false) + 1_000)).slice(0, -10));
  await expect.poll(() => served.watches().watchers).toBe(0);
});

test("a request does not begin if its client leaves while it waits for its turn", () => {
  const deferred: (() => void)[] = [];
  const socket = Object.assign(new EventEmitter(), { defer: (work: () => void) => deferred.push(work) });
  const connection = new Http1Connection(socket as never, () => undefined);
  const [first, second] = [new EventEmitter(), vi.fn()];
  connection.take(first as never, () => undefined);
  connection.take(new EventEmitter() as never, second);
  first.emit("close");
  socket.emit("close");
  expect(deferred).toHaveLength(1);
  deferred[0]?.();
  expect(second).not.toHaveBeenCalled();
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

test("a connection is closed after an answer if the client asks for that, and after a request that is not HTTP", async () => {
  client.write(range.replace("Host:", "Connection: close\r\nHost:"));
  await once(client, "close");
  expect(statuses()).toEqual(["200"]);
  await reconnect();
  client.write(`${range}what?\r\n\r\n`);
  await once(client, "close");
  expect(statuses().at(-1)).toBe("400");
});

/** Clients of a member with the usual limits. Each has made one request. */
async function connectClients(count: number): Promise<readonly Socket[]> {
  client.destroy();
  await served.close();
  served = await serve({ maxConcurrentStreams: 10_000 });
  const clients: Socket[] = [];
  onTestFinished(() => clients.forEach((one) => one.destroy()));
  // The member accepts one connection in each turn, so all have to be there before they send.
  while (clients.length < count) {
    await reconnect();
    clients.push(client);
    client.write(range);
    await once(client, "data");
  }
  return clients;
}

/** The most that a count grows between two turns, until the member has ended so many calls. That may be parts of two turns. */
async function mostInTurn(count: () => number, calls: number): Promise<number> {
  let [last, most] = [count(), 0];
  while (served.calls.length < calls) {
    await new Promise(setImmediate);
    most = Math.max(most, count() - last);
    last = count();
  }
  return most;
}

test("very many requests that are sent together are parsed in slices", async () => {
  const clients = await connectClients(4);
  let parsed = 0;
  const count = (): void => {
    parsed++;
  };
  subscribe("http.server.request.start", count);
  onTestFinished(() => void unsubscribe("http.server.request.start", count));
  useSlowClock();
  for (const one of clients) one.write(range.repeat(600));
  expect(await mostInTurn(() => parsed, 4 * 601)).toBeLessThan(1_000);
  expect(parsed).toBe(4 * 600);
});

test("requests that have waited behind another are not all carried out in one turn", async () => {
  await connectClients(1);
  let open = (): void => undefined;
  served.backend.gate = new Promise((resolve) => (open = resolve));
  const local = requestOf("/v3/kv/range", '{"key":"YQ==","serializable":true}');
  client.write(requestOf("/v3/kv/put", '{"key":"YQ=="}') + local.repeat(50));
  await expect.poll(() => served.backend.waiting).toBe(1);
  open();
  expect(await mostInTurn(() => served.calls.length, 52)).toBeLessThanOrEqual(2);
});

test("a client that ends its side after its requests gets the answers that need not wait", async () => {
  await connectClients(1);
  client.end(requestOf("/v3/kv/range", '{"key":"YQ==","serializable":true}').repeat(100));
  await once(client, "close");
  expect(statuses()).toHaveLength(1 + 100);
});

test("a body in chunks of one byte is parsed in slices", async () => {
  const clients = await connectClients(4);
  const chunks = vi.spyOn(IncomingMessage.prototype, "push");
  onTestFinished(() => chunks.mockRestore());
  useSlowClock();
  const body = JSON.stringify({ key: "YQ==", value: btoa("v".repeat(6_000)) }).replaceAll(/./g, "1\r\n$&\r\n");
  const head = "POST /v3/kv/put HTTP/1.1\r\nHost: member\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (const one of clients) one.write(`${head}${body}0\r\n\r\n`);
  expect(await mostInTurn(() => chunks.mock.calls.length, 8)).toBeLessThan(12_000);
  expect(served.calls.slice(4)).toEqual(clients.map(() => "KV/Put OK"));
});

test("the bodies of all clients are read in slices, and each arrives whole", async () => {
  const clients = await connectClients(12);
  const pieces = vi.spyOn(JsonValues.prototype, "push");
  onTestFinished(() => pieces.mockRestore());
  // Two pieces then fill a slice.
  useSlowClock();
  const value = btoa("v".repeat(150_000));
  for (const [at, one] of clients.entries()) {
    one.write(requestOf("/v3/kv/put", JSON.stringify({ key: btoa(`k${at}`), value })));
  }
  expect(await mostInTurn(() => pieces.mock.calls.length, 2 * clients.length)).toBeLessThanOrEqual(4);
  expect(served.calls.slice(clients.length)).toEqual(clients.map(() => "KV/Put OK"));
});
