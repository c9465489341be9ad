import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { PacedWork } from "../../paced-work.ts";
import { SlicedReading } from "../../sockets/sliced-reading.ts";
import { Connection } from "./h2/connection.ts";
import { FLAG, TYPE, frameOf, settingsFrame } from "./h2/framing.ts";
import { RawClient } from "./h2/raw-client.ts";
import { SILENCE_MS, supervise } from "./keepalive.ts";
import { UnreadRoom } from "./unread-room.ts";

test("a connection whose client has answered one ping is closed when it does not answer a later one", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const connected = once(server, "connection") as Promise<[Socket]>;
  const client = await RawClient.greet((server.address() as AddressInfo).port);
  const [socket] = await connected;
  const connection = new Connection(socket, {
    maxConcurrentStreams: 1,
    streamWindowBytes: 100_000,
    connectionWindowBytes: 100_000,
    headerBytesMax: 1_000,
    reading: new SlicedReading(() => 0),
    closings: new PacedWork(1),
    unreadRoom: new UnreadRoom(Infinity),
    onStream: () => undefined,
    onClose: () => undefined,
  });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    connection.destroy();
    client.close();
    server.close();
  });
  supervise(connection);
  expect(socket.timeout).toBe(SILENCE_MS);

  // A socket's own timer can't be faked.
  socket.emit("timeout");
  await client.wait(TYPE.ping, 0);
  // The answer to the settings shows that the member has read both frames.
  client.write(frameOf(TYPE.ping, FLAG.ack, 0, Buffer.alloc(8)), settingsFrame([]));
  await client.wait(TYPE.settings, 0, 3);
  vi.runAllTimers();
  expect(socket.destroyed).toBe(false);

  socket.emit("timeout");
  vi.runAllTimers();
  expect(socket.destroyed).toBe(true);
});
