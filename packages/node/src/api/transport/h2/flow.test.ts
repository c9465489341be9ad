/** Flow control and settings, on a line that takes each write only when the test says so. */

import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { PacedWork } from "../../../paced-work.ts";
import { SlicedReading } from "../../../sockets/sliced-reading.ts";
import { Connection } from "./connection.ts";
import { FrameCutter, PREFACE, SETTING, TYPE, numberFrame, settingsFrame } from "./framing.ts";
import type { Frame } from "./framing.ts";
import { data, headers } from "./raw-client.ts";
import type { Stream } from "./stream.ts";
import { UnreadRoom } from "../unread-room.ts";

const MIB = 1024 * 1024;

class Line {
  readonly frames: Frame[] = [];
  readonly #streams: Stream[] = [];
  readonly #cutter = new FrameCutter();
  readonly #writes: (() => void)[] = [];
  readonly #socket = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _, done) => {
      this.#cutter.push(bytes, (frame) => this.frames.push(frame) > 0);
      this.#writes.push(done);
    },
  });

  constructor() {
    const socket = Object.assign(this.#socket, { setNoDelay: () => undefined }) as object as Socket;
    const connection = new Connection(socket, {
      maxConcurrentStreams: 10,
      streamWindowBytes: MIB,
      connectionWindowBytes: 4 * MIB,
      headerBytesMax: 1024,
      reading: new SlicedReading(),
      closings: new PacedWork(1),
      unreadRoom: new UnreadRoom(Infinity),
      onStream: (stream) => void this.#streams.push(stream),
      onClose: () => undefined,
    });
    onTestFinished(() => connection.destroy());
  }

  /** Sends the client's frames, and opens a stream after them. So they have been handled when it resolves. */
  async open(...frames: readonly Buffer[]): Promise<Stream> {
    const at = this.#streams.length;
    this.#socket.push(Buffer.concat([...frames, headers(2 * at + 1, "/test")]));
    while (true) {
      await turn();
      const stream = this.#streams[at];
      if (stream !== undefined) return stream;
    }
  }

  async takeOne(): Promise<void> {
    this.#writes.shift()?.();
    await turn();
  }

  /** The frames since the last call. */
  async takeAll(): Promise<readonly Frame[]> {
    do await this.takeOne();
    while (this.#writes.length > 0);
    return this.frames.splice(0);
  }
}

function streamWindow(bytes: number): Buffer {
  return settingsFrame([[SETTING.initialWindowSize, bytes]]);
}

test("a short answer gets its turn although another stream never lets the socket become empty", async () => {
  const line = new Line();
  const busy = await line.open(PREFACE, streamWindow(16 * MIB), numberFrame(TYPE.windowUpdate, 0, 16 * MIB));
  const short = await line.open();
  await line.takeAll();
  busy.send(Buffer.alloc(100_000));
  await turn();
  busy.send(Buffer.alloc(8 * MIB));
  await turn();
  short.send(Buffer.alloc(10));
  expect(short.queuedBytes).toBe(10);
  for (let count = 0; count < 10; count++) {
    await line.takeOne();
    busy.onWindow(100_000);
    await turn();
  }
  expect(short.queuedBytes).toBe(0);
});

test("a larger window in the settings is acknowledged before it is used", async () => {
  const line = new Line();
  const stream = await line.open(PREFACE, streamWindow(0));
  stream.send(Buffer.alloc(10));
  await line.takeAll();
  await line.open(streamWindow(10));
  expect(await line.takeAll()).toMatchObject([{ type: TYPE.settings }, { type: TYPE.data }]);
});

test("a client gets nearly all of the connection's window back, but not what a paused stream holds", async () => {
  const line = new Line();
  const [paused, read] = [await line.open(PREFACE), await line.open()];
  paused.pause();
  await line.takeAll();
  const piece = Buffer.alloc(MIB / 64);
  await line.open(...[paused, read].flatMap(({ id }) => Array.from({ length: 16 }, () => data(id, piece, 0))));
  const updates = (await line.takeAll()).filter(({ type, stream }) => type === TYPE.windowUpdate && stream === 0);
  expect(updates.map(({ payload }) => payload.readUInt32BE(0))).toEqual([MIB / 4]);
});

const BLOCK = Buffer.from([0x88]);

test.each<[string, (stream: Stream) => void, readonly string[]]>([
  ["headers", (stream) => stream.respond(BLOCK), ["2088", "88"]],
  ["only headers", (stream) => stream.respondOnly(BLOCK), ["2088", "88"]],
  ["a whole answer", (stream) => stream.respondWhole(BLOCK, Buffer.alloc(1), BLOCK), ["2088", "88", "88"]],
  ["trailers", (stream) => stream.end(BLOCK), ["2088", "88"]],
  ["an end without trailers", (stream) => stream.end(Buffer.alloc(0)), ["2088"]],
])("a smaller table for headers is confirmed once, in the next block: %s", async (_, send, expected) => {
  const line = new Line();
  const first = await line.open(PREFACE, settingsFrame([[SETTING.headerTableSize, 4_096]]), streamWindow(100));
  first.respond(BLOCK);
  send(await line.open(settingsFrame([[SETTING.headerTableSize, 100]])));
  first.end(BLOCK);
  const blocks = (await line.takeAll()).filter(({ type }) => type === TYPE.headers);
  expect(blocks.map(({ payload }) => payload.toString("hex"))).toEqual(["88", ...expected]);
});
