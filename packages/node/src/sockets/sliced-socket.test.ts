import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { SlicedReading } from "./sliced-reading.ts";
import { SlicedSocket } from "./sliced-socket.ts";

const PART_BYTES = 16 * 1024;
/** More than the system keeps for a client that does not read. */
const LONG_ANSWER = Buffer.alloc(32 * 1024 * 1024);

/** A connection whose client never ends by itself. Each part that is read takes `partMs`. */
async function open(partMs = 0) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect({ host: "127.0.0.1", port: (server.address() as AddressInfo).port, allowHalfOpen: true });
  const [[socket]] = await Promise.all([once(server, "connection") as Promise<[Socket]>, once(client, "connect")]);
  onTestFinished(() => {
    client.destroy();
    socket.destroy();
    server.close();
  });
  const parts: number[] = [];
  const sliced = new SlicedSocket(socket, new SlicedReading(() => partMs * parts.length));
  sliced.on("data", (part: Buffer) => parts.push(part.length));
  await turn();
  return { client, socket, sliced, parts };
}

/** Reads until the member has ended the connection. */
async function allOf(client: Socket): Promise<Buffer> {
  const pieces: Buffer[] = [];
  await once(
    client.on("data", (piece: Buffer) => pieces.push(piece)),
    "end",
  );
  return Buffer.concat(pieces);
}

test("the rest of a piece waits for the next turn when the slice is over", async () => {
  const { socket, parts } = await open(10);
  socket.push(Buffer.alloc(3 * PART_BYTES));
  expect(parts).toEqual([PART_BYTES, PART_BYTES]);
  await turn();
  expect(parts).toHaveLength(3);
});

test("after a pause in the middle of a piece, its rest waits in the socket", async () => {
  const { socket, sliced, parts } = await open();
  sliced.once("data", () => sliced.pause());
  socket.push(Buffer.alloc(3 * PART_BYTES));
  const tries = vi.fn();
  socket.on("data", tries);
  await turn();
  await turn();
  expect(tries).not.toHaveBeenCalled();
  expect([parts.length, sliced.readableLength, socket.readableLength]).toEqual([1, 0, 2 * PART_BYTES]);
  expect(socket.isPaused()).toBe(true);
  sliced.resume();
  await expect.poll(() => parts.length).toBe(3);
});

test("a pause between two pieces pauses the socket", async () => {
  const { socket, sliced } = await open();
  sliced.pause();
  expect(socket.isPaused()).toBe(true);
});

test("the client's end is passed on after its data", async () => {
  const { client, sliced, parts } = await open();
  client.end("a");
  await once(sliced, "end");
  expect(parts).toEqual([1]);
});

test("it closes when the client resets the connection", async () => {
  const { client, socket, sliced } = await open();
  socket.on("error", () => undefined);
  client.resetAndDestroy();
  await once(sliced, "close");
  expect(sliced.destroyed).toBe(true);
});

test("a silent client times out", async () => {
  const { sliced } = await open();
  await expect(once(sliced.setTimeout(1), "timeout")).resolves.toEqual([]);
});

test("text is sent in its encoding, and the end after it", async () => {
  const { client, sliced } = await open();
  sliced.end("é", "latin1");
  expect([...(await allOf(client))]).toEqual([0xe9]);
});

test("an answer counts as waiting until the client has read it", async () => {
  const { client, sliced } = await open();
  sliced.write(LONG_ANSWER);
  await turn();
  expect(sliced.writableLength).toBe(LONG_ANSWER.length);
  client.resume();
  await once(sliced, "drain");
});

test("`destroySoon` sends all of a long answer, and closes although the client does not", async () => {
  const { client, socket, sliced } = await open();
  sliced.write(LONG_ANSWER);
  sliced.destroySoon();
  const [received] = await Promise.all([allOf(client), once(socket, "close")]);
  expect(received.length).toBe(LONG_ANSWER.length);
});

test("after an error the client gets what was written, and the socket closes although the client does not", async () => {
  const { client, socket, sliced, parts } = await open();
  sliced.on("error", () => undefined).write("refused");
  sliced.destroy(new Error("invalid"));
  client.write(Buffer.alloc(PART_BYTES));
  const [received] = await Promise.all([allOf(client), once(socket, "close")]);
  expect([String(received), parts]).toEqual(["refused", []]);
});
