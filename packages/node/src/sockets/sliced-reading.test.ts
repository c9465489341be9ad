import { once } from "node:events";
import { Socket } from "node:net";
import { Readable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { SlicedReading } from "./sliced-reading.ts";

/** Each piece takes 10 ms to read, so a slice has two. A reader gives back what comes after a bar. */
function open() {
  const pieces: string[] = [];
  const reading = new SlicedReading(() => 10 * pieces.length);
  const client = (isFull = (): boolean => false) => {
    // It is never connected, so each read waits for that.
    const socket = new Socket().setMaxListeners(0);
    const onPiece = (piece: Buffer): Buffer | null => {
      const bar = piece.indexOf("|");
      pieces.push(piece.toString("latin1", 0, bar < 0 ? piece.length : bar));
      return bar < 0 ? null : piece.subarray(bar + 1);
    };
    reading.read(socket, { onPiece, isFull });
    const send = (...texts: string[]): void => {
      for (const text of texts) socket.push(text);
    };
    return { socket, send };
  };
  return { pieces, client };
}

test("a slice is for all clients together, and one that sends much does not keep the others waiting", async () => {
  const { pieces, client } = open();
  const [a, b, c, d] = [client(), client(), client(), client()];
  await turn();
  a.send("a1", "a2", "a3");
  b.send("b1");
  c.send("c1");
  d.send("d1");
  const counts = [pieces.length];
  while (counts.length < 4) {
    await turn();
    counts.push(pieces.length);
    if (counts.length === 2) a.send("a4");
  }
  expect(counts).toEqual([2, 4, 6, 7]);
  expect(pieces).toEqual(["a1", "a2", "a3", "b1", "c1", "d1", "a4"]);
});

test("a few pieces in each turn never wait", async () => {
  const { pieces, client } = open();
  const { send } = client();
  for (let count = 1; count <= 10; count++) {
    await turn();
    send("1");
    expect(pieces).toHaveLength(count);
  }
});

test("sockets that wait don't depend on another event for their turn", async () => {
  const turns = vi.spyOn(globalThis, "setImmediate");
  onTestFinished(() => turns.mockRestore());
  const { pieces, client } = open();
  const clients = Array.from({ length: 5 }, () => client());
  await turn();
  for (const { send } of clients) send("1");
  for (const count of [2, 4]) {
    expect(pieces).toHaveLength(count);
    expect(turns.mock.results.at(-1)?.value.hasRef()).toBe(true);
    await turn();
  }
});

test("a socket stays paused while its reader is full", async () => {
  const { pieces, client } = open();
  const { socket, send } = client(() => pieces.length === 3);
  await turn();
  send("1", "2", "3");
  await turn();
  send("4");
  await turn();
  expect(pieces).toEqual(["1", "2", "3"]);
  socket.resume();
  await turn();
  expect(pieces).toEqual(["1", "2", "3", "4"]);
});

test("what waits stays in the socket, in order, even if the reader resumes that", async () => {
  const { pieces, client } = open();
  const { socket, send } = client();
  await turn();
  send("1", "2", "3", "4", "5");
  socket.resume();
  await new Promise((resolve) => process.nextTick(resolve));
  expect(socket.readableLength).toBe(3);
  await turn();
  await turn();
  expect(pieces.join("")).toBe("12345");
});

test("the rest of a piece comes in the next turn, after other clients and before the end", async () => {
  const { pieces, client } = open();
  const [a, b] = [client(), client()];
  await turn();
  a.send("a1|a2|a3");
  b.send("b1");
  a.socket.push(null);
  a.socket.on("end", () => pieces.push("end"));
  const seen = [pieces.join(" ")];
  while (seen.length < 3) seen.push(await turn().then(() => pieces.join(" ")));
  expect(seen).toEqual(["a1", "a1 a2", "a1 a2 b1 a3 end"]);
});

test("the last piece comes before the end, also if it has to wait", async () => {
  const { pieces, client } = open();
  const { socket, send } = client();
  await turn();
  send("1", "2", "3");
  socket.push(null);
  socket.read(0);
  await once(socket, "end");
  expect(pieces).toEqual(["1", "2", "3"]);
});

test("short pieces overtake long ones, but leave them half of each slice", async () => {
  const { pieces, client } = open();
  const clients = Array.from({ length: 8 }, () => client());
  await turn();
  for (const [at, { send }] of clients.entries()) send(at < 5 ? `L${at}`.padEnd(2_000) : `s${at}`);
  while (pieces.length < clients.length) await turn();
  expect(pieces.map((piece) => piece.trim())).toEqual(["L0", "L1", "s5", "L2", "s6", "L3", "s7", "L4"]);
});

test("a reader that has become full while it waited gets nothing", async () => {
  const { pieces, client } = open();
  const { socket, send } = client(() => pieces.length === 2);
  await turn();
  send("1", "2", "3");
  await turn();
  await turn();
  expect(pieces).toEqual(["1", "2"]);
  socket.resume();
  await turn();
  expect(pieces).toEqual(["1", "2", "3"]);
});

test("a source does not fill up if its reader takes less in each slice than it can deliver", async () => {
  const pieceBytes = 64 * 1024;
  const source = new Readable({ read: () => void setImmediate(() => source.push(Buffer.alloc(pieceBytes))) });
  onTestFinished(() => void source.destroy());
  let [slices, most] = [0, 0];
  const onPiece = (piece: Buffer): Buffer | null => {
    slices += 1;
    return piece.length > 1_000 ? piece.subarray(1_000) : null;
  };
  new SlicedReading(() => 0).read(source, { onPiece, isFull: () => false });
  while (slices < 200) {
    await turn();
    most = Math.max(most, source.readableLength);
  }
  expect(most).toBeLessThanOrEqual(3 * pieceBytes);
});

test("the time for a body's piece within that of its socket counts once", async () => {
  let now = 0;
  const reading = new SlicedReading(() => now);
  const [socket, body] = [new Readable({ read: () => {} }), new Readable({ read: () => {} })];
  const readerOf = (take: (piece: Buffer) => void) => ({
    onPiece: (piece: Buffer) => (take(piece), null),
    isFull: () => false,
  });
  reading.read(
    socket,
    readerOf((piece) => body.push(piece)),
  );
  reading.read(
    body,
    readerOf(() => (now += 5)),
  );
  await turn();
  for (const piece of "123456") socket.push(piece);
  expect(now).toBe(20);
});
