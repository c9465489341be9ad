/** Connections with clients that use all features of RFC 9113, and with clients that break its rules. */

import { once } from "node:events";
import { connect } from "node:http2";
import { setImmediate as turn } from "node:timers/promises";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { CODE } from "../../status.ts";
import { framed } from "../frames.ts";
import { openHttp2 } from "../http2.ts";
import type { Method, StreamMethod, Transport } from "../transport.ts";
import { UNLIMITED_ROOM } from "../../testing/unlimited.ts";
import { ERROR, FLAG, PREFACE, SETTING, TYPE, frameOf, numberFrame, settingsFrame, writeHead } from "./framing.ts";
import { data, fieldsOf, headers, RawClient, requestBlock } from "./raw-client.ts";

const ECHO = "/test/Echo";
const LATER = "/test/Later";
const FLOOD = "/test/Flood";
const hello = framed(Buffer.from("hello"));

let transport: Transport;
let port: number;
const calls: string[] = [];
const later: ((answer: Uint8Array) => void)[] = [];
const flooded: string[] = [];
const clients: RawClient[] = [];

/** Answers a message with so many bytes, and continues when there is room. */
const flood: StreamMethod = {
  kind: "stream",
  open: (stream) => ({
    message: (bytes) => {
      if (!stream.send(Buffer.alloc(Number(Buffer.from(bytes).toString())))) flooded.push("full");
    },
    end: () => stream.finish({ code: CODE.ok, message: "" }),
    drained: () => void flooded.push("drained"),
    closed: () => void flooded.push("closed"),
  }),
};

beforeEach(async () => {
  for (const list of [calls, later, flooded]) list.length = 0;
  transport = await openHttp2({
    methods: new Map<string, Method>([
      [ECHO, { kind: "unary", call: (bytes) => Promise.resolve(bytes) }],
      [LATER, { kind: "unary", call: () => new Promise<Uint8Array>((resolve) => later.push(resolve)) }],
      [FLOOD, flood],
    ]),
    listen: [{ host: "127.0.0.1", port: 0 }],
    tls: null,
    maxMessageBytes: 4 * 1024 * 1024,
    arrivalRoom: UNLIMITED_ROOM,
    maxConcurrentStreams: 3,
    onCall: (path, code) => void calls.push(`${path} ${code}`),
    onTurnedAway: () => undefined,
  });
  port = transport.addresses[0]?.port ?? 0;
});
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await transport.close(0);
});

async function greeted(settings: Parameters<typeof RawClient.greet>[1] = []): Promise<RawClient> {
  const client = await RawClient.greet(port, settings);
  clients.push(client);
  return client;
}

async function demandEcho(client: RawClient, stream: number, message: Buffer = hello): Promise<void> {
  const blocks = await client.wait(TYPE.headers, stream, 2);
  expect(fieldsOf(blocks ?? [])).toEqual({
    ":status": "200",
    "content-type": "application/grpc",
    "grpc-status": "0",
  });
  const pieces = await client.wait(TYPE.data, stream);
  expect(Buffer.concat((pieces ?? []).map(({ payload }) => payload))).toEqual(message);
}

test("a request is the same however its bytes are divided", async () => {
  const client = await RawClient.connect(port);
  clients.push(client);
  const bytes = Buffer.concat([PREFACE, settingsFrame([]), headers(1, ECHO), data(1, hello)]);
  client.socket.setNoDelay(true);
  for (const byte of bytes) await new Promise((resolve) => client.socket.write(Buffer.from([byte]), resolve));
  await demandEcho(client, 1);
});

test("padding, priorities, blocks in several frames, trailers and frames of unknown types are ignored", async () => {
  const client = await greeted();
  const block = requestBlock(ECHO);
  const padded = Buffer.concat([Buffer.from([3, 0, 0, 0, 0, 9]), block.subarray(0, 20), Buffer.alloc(3)]);
  client.write(
    frameOf(TYPE.priority, 0, 1, Buffer.alloc(5)),
    frameOf(77, 0, 1, Buffer.from("unknown")),
    frameOf(TYPE.headers, FLAG.padded | FLAG.priority, 1, padded),
    frameOf(TYPE.continuation, 0, 1, block.subarray(20, 21)),
    frameOf(TYPE.continuation, FLAG.endHeaders, 1, block.subarray(21)),
    data(1, Buffer.concat([Buffer.from([5]), hello, Buffer.alloc(5)]), FLAG.padded),
    frameOf(TYPE.headers, FLAG.endHeaders | FLAG.endStream, 1, Buffer.from([0, 1, 0x61, 1, 0x62])),
  );
  await demandEcho(client, 1);
});

test("an answer keeps to the windows of the stream and of the connection, and goes on as they grow", async () => {
  const client = await greeted([[SETTING.initialWindowSize, 3]]);
  client.write(headers(1, ECHO), data(1, hello));
  expect((await client.wait(TYPE.data, 1))?.map(({ payload }) => payload.length)).toEqual([3]);
  client.write(numberFrame(TYPE.windowUpdate, 1, 2));
  expect((await client.wait(TYPE.data, 1, 2))?.map(({ payload }) => payload.length)).toEqual([3, 2]);
  // The settings also change windows in use.
  client.write(settingsFrame([[SETTING.initialWindowSize, 8]]));
  await client.wait(TYPE.headers, 1, 2);
  await demandEcho(client, 1);

  client.write(settingsFrame([[SETTING.initialWindowSize, 2 ** 20]]), headers(3, ECHO));
  const large = framed(Buffer.alloc(100_000, "x"));
  for (let at = 0; at < large.length; at += 10_000)
    client.write(data(3, large.subarray(at, at + 10_000), at + 10_000 < large.length ? 0 : FLAG.endStream));
  const first = 65_535 - hello.length;
  await expect.poll(() => lengthOf(client, 3)).toBe(first);
  client.write(numberFrame(TYPE.windowUpdate, 0, 10_000));
  await expect.poll(() => lengthOf(client, 3)).toBe(first + 10_000);
  client.write(numberFrame(TYPE.windowUpdate, 0, 100_000));
  await client.wait(TYPE.headers, 3, 2);
  await demandEcho(client, 3, large);
});

test("long answers share the connection frame by frame, and a short one does not wait for them", async () => {
  const client = await greeted([[SETTING.initialWindowSize, 2 ** 20]]);
  for (const stream of [1, 3]) client.write(headers(stream, FLOOD), data(stream, framed(Buffer.from("400000")), 0));
  await expect.poll(() => lengthOf(client, 1)).toBe(65_535);
  client.write(headers(5, ECHO), data(5, hello));
  await client.wait(TYPE.headers, 5);
  const before = client.frames.length;
  client.write(numberFrame(TYPE.windowUpdate, 0, 60_000));
  const sent = () =>
    client.frames.slice(before).filter(({ type, payload }) => type === TYPE.data && payload.length > 5);
  await expect.poll(() => sent().map(({ stream }) => stream)).toEqual([5, 1, 3, 1, 3]);
});

function lengthOf(client: RawClient, stream: number): number {
  const frames = client.frames.filter((frame) => frame.type === TYPE.data && frame.stream === stream);
  return frames.reduce((sum, { payload }) => sum + payload.length, 0);
}

test("messages larger than all windows pass, both ways and side by side", async () => {
  const session = connect(`http://127.0.0.1:${port}`);
  const echoes = [1, 2, 3].map(async (seed) => {
    const message = framed(Buffer.alloc(3_500_000 + seed, seed));
    const stream = session.request({ ":method": "POST", ":path": ECHO, "content-type": "application/grpc" });
    stream.end(message);
    const pieces: Buffer[] = [];
    for await (const piece of stream as AsyncIterable<Buffer>) pieces.push(piece);
    expect(Buffer.concat(pieces).equals(message)).toBe(true);
  });
  await Promise.all(echoes);
  session.destroy();
});

test.each([0, 4_095])("Node's client gets its answer with a table of %i bytes for headers", async (headerTableSize) => {
  const session = connect(`http://127.0.0.1:${port}`, { settings: { headerTableSize } });
  onTestFinished(() => session.destroy());
  session.on("error", () => undefined);
  const stream = session.request({ ":method": "POST", ":path": ECHO, "content-type": "application/grpc" });
  stream.resume().end(hello);
  expect((await once(stream, "trailers"))[0]).toMatchObject({ "grpc-status": "0" });
  await once(stream, "close");
});

test("a stream's sender is told when to pause and when to continue", async () => {
  const client = await greeted();
  client.write(headers(1, FLOOD), data(1, framed(Buffer.from("400000")), 0));
  await expect.poll(() => flooded).toEqual(["full"]);
  client.write(numberFrame(TYPE.windowUpdate, 0, 1_000_000), numberFrame(TYPE.windowUpdate, 1, 1_000_000));
  await expect.poll(() => flooded).toEqual(["full", "drained"]);
  client.write(data(1, Buffer.alloc(0)));
  expect(fieldsOf((await client.wait(TYPE.headers, 1, 2)) ?? [])).toMatchObject({ "grpc-status": "0" });
  await expect.poll(() => flooded).toEqual(["full", "drained", "closed"]);
});

test("streams beyond the limit are refused, and calls still count after their stream was reset", async () => {
  const client = await greeted();
  for (const stream of [1, 3, 5]) client.write(headers(stream, LATER), data(stream, hello));
  await expect.poll(() => later.length).toBe(3);
  for (const stream of [1, 3, 5]) client.write(numberFrame(TYPE.rstStream, stream, ERROR.cancel));
  await expect.poll(() => calls).toEqual(Array.from({ length: 3 }, () => `${LATER} ${CODE.cancelled}`));
  client.write(headers(7, ECHO), data(7, hello));
  expect((await client.wait(TYPE.rstStream, 7))?.[0]?.payload.readUInt32BE(0)).toBe(ERROR.refusedStream);
  for (const answer of later) answer(Buffer.from("nobody hears it"));
  await new Promise((resolve) => setImmediate(resolve));
  client.write(headers(9, ECHO), data(9, hello));
  await demandEcho(client, 9);
});

test("requests of many clients that take long to read are read in several turns", async () => {
  const many = await Promise.all(Array.from({ length: 8 }, () => greeted()));
  // The requests only arrive together if all connections are ready, and none delays what it sends.
  for (const client of many) {
    client.socket.setNoDelay(true);
    client.write(headers(1, ECHO), data(1, hello));
    await demandEcho(client, 1);
  }
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 20 * later.length);
  onTestFinished(() => clock.mockRestore());
  for (const client of many) client.write(headers(3, LATER), data(3, hello));
  let most = 0;
  while (later.length < many.length) {
    const before = later.length;
    await turn();
    most = Math.max(most, later.length - before);
  }
  // One slice may end, and the next one begin, between two looks.
  expect(most).toBeLessThanOrEqual(2);
});

test("long requests that end in one piece begin in several turns, and none is lost", async () => {
  const client = await greeted();
  const message = framed(Buffer.alloc(4 * 1024 * 1024));
  const streams = [1, 3, 5];
  for (const stream of streams) {
    client.write(headers(stream, LATER));
    for (let at = 0; at < message.length - 5; at += 16_384)
      client.write(data(stream, message.subarray(at, at + 16_384), 0));
  }
  client.write(frameOf(TYPE.ping, 0, 0, Buffer.alloc(8)));
  await client.wait(TYPE.ping, 0);
  client.write(...streams.map((stream) => data(stream, message.subarray(-5))));
  const counts = new Set<number>();
  while (later.length < streams.length) counts.add(await turn().then(() => later.length));
  expect([...counts].filter((count) => count > 0)).toContain(2);
  for (const answer of later) answer(Buffer.from("hello"));
  for (const stream of streams) await demandEcho(client, stream);
});

test("an answer that comes before the request is whole asks the client to stop, and the rest is ignored", async () => {
  const client = await greeted();
  client.write(headers(1, "/test/None"));
  expect(fieldsOf((await client.wait(TYPE.headers, 1)) ?? [])).toMatchObject({ "grpc-status": "12" });
  expect((await client.wait(TYPE.rstStream, 1))?.[0]?.payload.readUInt32BE(0)).toBe(ERROR.noError);
  client.write(data(1, hello), numberFrame(TYPE.windowUpdate, 1, 1), numberFrame(TYPE.rstStream, 1, 0));
  client.write(headers(3, ECHO), data(3, hello));
  await demandEcho(client, 3);
});

test("closing the transport lets calls end, refuses new ones, and closes connections", async () => {
  const client = await greeted();
  client.write(headers(1, LATER), data(1, hello));
  await expect.poll(() => later.length).toBe(1);
  const closed = transport.close(60_000);
  await client.wait(TYPE.goaway, 0);
  client.write(headers(3, ECHO), data(3, hello));
  expect((await client.wait(TYPE.rstStream, 3))?.[0]?.payload.readUInt32BE(0)).toBe(ERROR.refusedStream);
  later[0]?.(Buffer.from("hello"));
  await demandEcho(client, 1);
  expect(await client.farewell()).toBe("0 ");
  await closed;
});

const zeros = (length: number): Buffer => Buffer.alloc(length);

const wrongs: readonly (readonly [what: string, farewell: RegExp, ...frames: readonly Buffer[]])[] = [
  ["data on the connection", /^1 /, data(0, hello)],
  ["data on a stream that there is not", /^1 /, data(1, hello)],
  ["a stream with an even number", /^1 /, headers(2, ECHO)],
  ["headers within a stream", /^1 /, headers(1, FLOOD), headers(1, FLOOD)],
  ["a block that is interrupted", /^1 /, headers(1, ECHO, 0), data(1, hello)],
  ["a block without a beginning", /^1 /, frameOf(TYPE.continuation, FLAG.endHeaders, 1, zeros(1))],
  ["a block without an end", /^11 /, headers(1, ECHO, 0), ...Array.from({ length: 40 }, () => empty(1))],
  ["a block that means nothing", /^9 /, frameOf(TYPE.headers, FLAG.endHeaders, 1, Buffer.from([0xff, 0xff]))],
  ["padding without end", /^1 /, headers(1, ECHO), data(1, Buffer.from([9, 1, 2]), FLAG.padded)],
  ["a window that grows by nothing", /^1 /, numberFrame(TYPE.windowUpdate, 0, 0)],
  ["a window that is too large", /^3 /, numberFrame(TYPE.windowUpdate, 0, 2 ** 31 - 1)],
  ["a stream's window that is too large", /^3 /, headers(1, FLOOD), numberFrame(TYPE.windowUpdate, 1, 2 ** 31 - 1)],
  ["settings that make windows too large", /^3 /, settingsFrame([[SETTING.initialWindowSize, 2 ** 31]])],
  ["settings that are cut", /^6 /, frameOf(TYPE.settings, 0, 0, zeros(5))],
  ["settings of a stream", /^1 /, frameOf(TYPE.settings, 0, 1, zeros(6))],
  ["a ping of seven bytes", /^6 /, frameOf(TYPE.ping, 0, 0, zeros(7))],
  ["a reset of three bytes", /^6 /, headers(1, ECHO), frameOf(TYPE.rstStream, 0, 1, zeros(3))],
  ["a reset of a stream that there is not", /^1 /, numberFrame(TYPE.rstStream, 1, 0)],
  ["a promise", /^1 /, frameOf(TYPE.pushPromise, FLAG.endHeaders, 1, zeros(4))],
  ["data after the end", /^5 /, headers(1, LATER), data(1, hello), data(1, hello)],
  ["a frame that is too long", /^6 /, tooLong()],
];
for (const [what, farewell, ...frames] of wrongs) {
  test(`${what} ends only this connection, with the reason`, async () => {
    const other = await greeted();
    const client = await greeted();
    client.write(...frames);
    expect(await client.farewell()).toMatch(farewell);
    other.write(headers(1, ECHO), data(1, hello));
    await demandEcho(other, 1);
  });
}

function empty(stream: number): Buffer {
  return frameOf(TYPE.continuation, 0, stream, zeros(0));
}

function tooLong(): Buffer {
  const head = zeros(9);
  writeHead(head, 0, 16_385, TYPE.data, 0, 1);
  return head;
}

test("a client that does not speak HTTP/2 gets an error", async () => {
  const client = await RawClient.connect(port);
  clients.push(client);
  client.write(Buffer.from("GET / HTTP/1.1\r\n\r\n"));
  expect(await client.farewell()).toBe("1 this is not HTTP/2");
});

test("no frames affect other connections", async () => {
  const frame = fc
    .tuple(
      fc.integer({ min: 0, max: 10 }),
      fc.nat(255),
      fc.integer({ min: 0, max: 4 }),
      fc.uint8Array({ maxLength: 40 }),
    )
    .map(([type, flags, stream, payload]) => frameOf(type, flags, stream, payload));
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 12 }), async (frames) => {
      const client = await RawClient.greet(port);
      client.write(headers(1, ECHO), ...frames);
      client.socket.end();
      await client.farewell();
    }),
    { numRuns: 200 },
  );
  const client = await greeted();
  client.write(headers(1, ECHO), data(1, hello));
  await demandEcho(client, 1);
});
