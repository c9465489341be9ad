/** A connection for long messages whose other side is seconds behind. The test is that other side, and has the clock. */

import { createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { nodeId } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { Channel } from "./channel.ts";
import { SOON_MS, until } from "./fixture.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { frameOf } from "./frames.ts";
import { PREFACE, WIRE_VERSION } from "./handshake.ts";
import type { ChannelName } from "./handshake.ts";
import { peerLimits } from "./types.ts";

/** An open channel, and what its other side does. */
async function opened(name: ChannelName, features: readonly string[] = ["any"]) {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const seen = { pings: 0, asks: 0, losses: 0 };
  let other: Socket | null = null;
  const server = createServer((socket) => {
    const frames = new FrameDecoder();
    other = socket.on("error", () => undefined);
    socket.on("data", (piece: Buffer) => {
      for (const { type } of frames.read(piece, () => peerLimits.frameMax)) {
        if (type === "ping") seen.pings += 1;
        if (type === "ask") seen.asks += 1;
      }
    });
    socket.write(Buffer.concat([PREFACE, frameOf("accept", { version: WIRE_VERSION, features })]));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const nothing = (): void => undefined;
  const channel = new Channel({
    hello: { type: "member", clusterId: "c1", from: nodeId("a"), to: nodeId("b"), channel: name },
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    tls: () => null,
    limits: peerLimits,
    log: { debug: nothing, info: nothing, warn: nothing },
    introduction: null,
    onChange: nothing,
    onLoss: () => (seen.losses += 1),
    onRemoved: nothing,
  });
  onTestFinished(() => {
    channel.close("the test is over");
    server.close();
    vi.useRealTimers();
  });
  channel.start();
  await until(() => channel.isOpen);
  /** A pong with `true` is only a sign of life. */
  const pong = async (body: true | null): Promise<void> => {
    const before = channel.status.receivedBytes;
    other?.write(frameOf("pong", body));
    await until(() => channel.status.receivedBytes > before);
  };
  const wait = async (intervals: number): Promise<void> => {
    for (let at = 0; at < intervals; at++) {
      vi.advanceTimersByTime(peerLimits.pingMs);
      await pong(true);
    }
  };
  return { seen, pong, wait, channel, send: () => channel.send(frameOf("message", "entries")) };
}

test("takes no more messages until all has arrived, and reports the loss then", async () => {
  const { seen, pong, wait, send, channel } = await opened("bulk");
  await wait(4);
  expect(send()).toBe(true);
  await wait(10);
  expect([send(), channel.isOpen]).toEqual([false, true]);
  await pong(null);
  await until(() => seen.pings === 2);
  await wait(2);
  expect([send(), seen.losses]).toEqual([false, 0]);
  await pong(null);
  const sendChunk = () => channel.send(frameOf("message", "chunk"), true);
  expect(send()).toBe(true);
  expect(sendChunk()).toBe(seen.losses === 1);
  await until(() => seen.losses === 1);
  expect(sendChunk()).toBe(true);
});

test("takes heartbeats all the same", async () => {
  const { wait, send } = await opened("prompt");
  await wait(10);
  expect(send()).toBe(true);
});

test("takes no long messages on the connection for heartbeats either", async () => {
  const { wait, channel } = await opened("prompt");
  const long = frameOf("message", new Uint8Array(peerLimits.bulkMin));
  expect(channel.send(long)).toBe(true);
  await wait(10);
  expect(channel.send(long)).toBe(false);
});

test.each([
  ["is closed", ["any"], false],
  ["stays open to an earlier version", [], true],
])("%s without answers to its pings, while the line goes on taking long questions", async (_, features, isOpen) => {
  const { seen, channel } = await opened("bulk", features);
  for (let number = 0; number <= peerLimits.missedPingsMax; number++) {
    channel.ask(number, frameOf("ask", { number, body: new Uint8Array(100_000) }), SOON_MS).catch(() => undefined);
    await until(() => seen.asks > number && channel.status.queuedBytes === 0);
    vi.advanceTimersByTime(peerLimits.pingMs);
  }
  expect(channel.isOpen).toBe(isOpen);
});

test("stays open without answers while the line takes the frames before its ping", async () => {
  const { seen, channel } = await opened("bulk");
  // More than the system takes at once.
  channel.send(frameOf("message", new Uint8Array(8_000_000)));
  vi.advanceTimersByTime(peerLimits.missedPingsMax * peerLimits.pingMs);
  await until(() => seen.pings === 1);
  vi.advanceTimersByTime(peerLimits.pingMs);
  expect(channel.isOpen).toBe(true);
});

test("tells when what was sent has arrived, by a ping that follows it", async () => {
  const { seen, pong, send, channel } = await opened("bulk");
  const arrived: string[] = [];
  for (const name of ["first", "second"]) {
    send();
    void channel.arrived().then(() => arrived.push(name));
  }
  await until(() => seen.pings === 1);
  await pong(true);
  expect(arrived).toEqual([]);
  await pong(null);
  await until(() => seen.pings === 2);
  expect(arrived).toEqual(["first"]);
  await pong(null);
  await until(() => arrived.length === 2);
  const last = channel.arrived();
  channel.close("nothing can arrive any more");
  await Promise.all([last, channel.arrived()]);
});
