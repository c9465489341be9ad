import { once } from "node:events";
import { connect } from "node:http2";
import { connect as connectTcp } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { typeOf } from "../codec.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";
import { framed } from "./frames.ts";
import { openHttp2 } from "./http2.ts";
import type { Method, ServerStream } from "./transport.ts";
import { UnreadRoom } from "./unread-room.ts";

const KIB = 1024;
const ROOM = 200 * KIB;
const STREAMS = 20;
const WRITES = 400;
const key = Buffer.from("k");
const [REQUEST, RESPONSE] = [typeOf("etcdserverpb.WatchRequest"), typeOf("etcdserverpb.WatchResponse")];

/** A member, with what waits in its streams. */
async function started() {
  const streams: ServerStream[] = [];
  let room: UnreadRoom | undefined;
  const noted = (method: Method): Method =>
    method.kind === "unary"
      ? method
      : { ...method, open: (stream, context) => (streams.push(stream), method.open(stream, context)) };
  const served = await serve({ unreadBytes: ROOM }, (options) => {
    room = options.unreadRoom;
    return openHttp2({ ...options, methods: new Map([...options.methods].map(([path, one]) => [path, noted(one)])) });
  });
  onTestFinished(() => served.close());
  return {
    served,
    isFull: () => room?.isFull,
    waitingBytes: () => streams.reduce((sum, stream) => sum + stream.queuedBytes(), 0),
    /** Each write is delivered by itself. */
    write: async (count: number) => {
      for (let at = 0; at < count; at++) {
        served.backend.apply([put("k", "v".repeat(KIB))]);
        await turn();
      }
    },
  };
}

/** Streams that watch the key, and take no data until `read`. */
function stalled(address: string, startRevision: number, watchers = 1) {
  const session = connect(`http://${address}`, { settings: { initialWindowSize: 0 } });
  onTestFinished(() => session.destroy());
  const headers = { ":method": "POST", ":path": "/etcdserverpb.Watch/Watch", "content-type": "application/grpc" };
  const create = framed(REQUEST.encode({ createRequest: { key, startRevision } }).finish());
  const received = Array.from({ length: STREAMS }, () => {
    const pieces: Buffer[] = [];
    const stream = session.request(headers).on("error", () => undefined);
    stream.on("data", (piece: Buffer) => pieces.push(piece));
    stream.write(Buffer.concat(Array.from({ length: watchers }, () => create)));
    return pieces;
  });
  return {
    read: () => session.settings({ initialWindowSize: 64 * KIB }),
    leave: () => session.destroy(),
    revisions: () => received.map((pieces) => revisionsIn(Buffer.concat(pieces))),
  };
}

function revisionsIn(bytes: Buffer): number[] {
  const revisions: number[] = [];
  for (let at = 0; at + 5 <= bytes.length;) {
    const end = at + 5 + bytes.readUInt32BE(at + 1);
    if (end > bytes.length) break;
    const { events = [] } = RESPONSE.toObject(RESPONSE.decode(bytes.subarray(at + 5, end)), { longs: Number });
    for (const { kv } of events) revisions.push(kv.modRevision);
    at = end;
  }
  return revisions;
}

const ALL = Array.from({ length: WRITES }, (_, at) => at + 2);

test("streams that are not read share a limit, and lose no event by it", async () => {
  const { served, write, waitingBytes, isFull } = await started();
  const crowd = stalled(served.address, 0);
  await expect.poll(() => served.watches().watchers).toBe(STREAMS);
  await write(WRITES);
  await expect.poll(() => served.watches().slow).toBe(STREAMS);
  expect(waitingBytes()).toBeLessThan(ROOM + STREAMS * 16 * KIB);

  crowd.read();
  await expect.poll(crowd.revisions).toEqual(Array.from({ length: STREAMS }, () => ALL));
  expect(isFull()).toBe(false);
});

test("a full stream takes nothing more for its other watchers while the room is full", async () => {
  const { served, write, waitingBytes } = await started();
  stalled(served.address, 0, 16);
  await expect.poll(() => served.watches().watchers).toBe(16 * STREAMS);
  await write(20);
  await expect.poll(() => served.watches().slow).toBe(16 * STREAMS);
  expect(waitingBytes()).toBeLessThan(ROOM + STREAMS * 32 * KIB);
});

test("once the room is full, watchers catch up in small slices, and one that reads still gets everything", async () => {
  const { served, write, waitingBytes, isFull } = await started();
  await write(WRITES);
  const crowd = stalled(served.address, 1);
  await expect.poll(() => served.watches().watchers).toBe(STREAMS);

  const client = new ApiClient(served.address);
  onTestFinished(() => client.close());
  const reader = client.stream("Watch", "Watch");
  reader.send({ create_request: { key, start_revision: 1 } });
  await reader.until(
    () => reader.responses.flatMap((response) => (response as { events: unknown[] }).events).length === WRITES,
  );
  reader.cancel();
  // The first of them has taken the whole history.
  expect(waitingBytes()).toBeLessThan(2 * WRITES * KIB + STREAMS * 16 * KIB);

  expect(isFull()).toBe(true);
  crowd.leave();
  await expect.poll(isFull).toBe(false);
});

test.each(["reads", "leaves"])("a client of HTTP/1.1 takes room until it %s", async (end) => {
  const { served, isFull } = await started();
  const socket = connectTcp(Number(served.address.split(":")[1]), "127.0.0.1");
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  const body = JSON.stringify({ create_request: { key: key.toString("base64") } });
  socket
    .pause()
    .write(`POST /v3/watch HTTP/1.1\r\nHost: ${served.address}\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  await expect.poll(() => served.watches().watchers).toBe(1);
  // The system's buffers take some megabytes first.
  while (isFull() === false) {
    served.backend.apply([put("k", "v".repeat(300 * KIB))]);
    await turn();
  }
  if (end === "reads") socket.resume();
  else socket.destroy();
  await expect.poll(isFull).toBe(false);
});

test("one long answer does not fill the room", () => {
  const room = new UnreadRoom(3 * 1024 * KIB);
  room.onChange(0, 2 ** 30);
  expect(room.isFull).toBe(false);
  room.onChange(0, 2 ** 30);
  expect(room.isFull).toBe(true);
  room.onChange(2 ** 30, 1_000 * KIB);
  expect(room.isFull).toBe(false);
});
