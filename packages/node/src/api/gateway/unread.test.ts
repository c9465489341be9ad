import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { SlicedReading } from "../../sockets/sliced-reading.ts";
import { QUEUE_BYTES_MAX } from "../transport/h2/stream.ts";
import { UnreadRoom } from "../transport/unread-room.ts";
import type { WebRequest } from "../transport/web-request.ts";
import { Http1Server } from "./http1.ts";

/** How much waits for a client that takes nothing, when the sender is asked to pause. */
async function waitingBytes(room: UnreadRoom) {
  const line = new Duplex({ read: () => undefined, write: () => undefined });
  onTestFinished(() => void line.destroy());
  const settings = { setNoDelay: () => line, setKeepAlive: () => line, setTimeout: () => line };
  const request = await new Promise<WebRequest>((resolve) => {
    new Http1Server(1, new SlicedReading(), room, resolve).accept(Object.assign(line, settings) as object as Socket);
    line.push("GET / HTTP/1.1\r\nHost: member\r\n\r\n");
  });
  request.respond(200, {});
  while (request.send(Buffer.alloc(4096))) await turn();
  return request.queuedBytes;
}

test("over HTTP/1.1 a sender pauses early once the room for all clients is full", async () => {
  expect(await waitingBytes(new UnreadRoom(Infinity))).toBeGreaterThanOrEqual(QUEUE_BYTES_MAX);
  expect(await waitingBytes(new UnreadRoom(1))).toBeLessThan(QUEUE_BYTES_MAX / 2);
});
