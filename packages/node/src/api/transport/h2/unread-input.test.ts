/** A connection keeps only a bounded amount of what its client sends. */

import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { PacedWork } from "../../../paced-work.ts";
import { SlicedReading } from "../../../sockets/sliced-reading.ts";
import { UnreadRoom } from "../unread-room.ts";
import { Connection } from "./connection.ts";
import { PREFACE, settingsFrame } from "./framing.ts";
import { data, headers, RawClient } from "./raw-client.ts";

/** A server that reads none of its streams. */
async function listening() {
  const server = createServer((socket) => {
    new Connection(socket, {
      maxConcurrentStreams: 1,
      streamWindowBytes: 20_000,
      connectionWindowBytes: 100_000,
      headerBytesMax: 1_000,
      reading: new SlicedReading(() => 0),
      closings: new PacedWork(1),
      unreadRoom: new UnreadRoom(Infinity),
      onStream: (stream) => stream.pause(),
      onClose: () => undefined,
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { port: (server.address() as AddressInfo).port, connected: once(server, "connection") as Promise<[Socket]> };
}

test("a stream that sends more than its window ends the connection", async () => {
  const client = await RawClient.greet((await listening()).port);
  onTestFinished(() => client.close());
  const pieces = [10_000, 10_000, 1].map((bytes) => data(1, Buffer.alloc(bytes), 0));
  client.write(headers(1, "/test/Unread"), Buffer.concat(pieces));
  expect(await client.farewell()).toBe("3 a stream has sent more than its window allows");
});

test("the server stops reading from a client that does not read its answers", async () => {
  const { port, connected } = await listening();
  const client = await RawClient.connect(port);
  onTestFinished(() => client.close());
  const [socket] = await connected;
  client.socket.pause();
  client.write(PREFACE);
  const many = Buffer.concat(Array.from({ length: 7_000 }, () => settingsFrame([])));
  while (!socket.isPaused()) {
    client.socket.write(many);
    await turn();
  }
  expect(socket.writableLength).toBeLessThan(4 * 1024 * 1024);
  client.socket.resume();
  await expect.poll(() => socket.isPaused()).toBe(false);
});
