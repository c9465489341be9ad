import { Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { SlicedReading } from "./sliced-reading.ts";

/** Each piece takes 10 ms to read, so a slice has two. */
function open() {
  const pieces: string[] = [];
  const reading = new SlicedReading(() => 10 * pieces.length);
  const client = (isFull = (): boolean => false) => {
    const socket = new Socket();
    reading.read(socket, { onPiece: (piece) => void pieces.push(piece.toString()), isFull });
    const send = (...texts: string[]): void => {
      for (const text of texts) socket.push(text);
    };
    return { socket, send };
  };
  return { pieces, client };
}

test("a slice is for all clients together, and one that sends much does not keep the others waiting", async () => {
  const { pieces, client } = open();
  const [a, b, c] = [client(), client(), client()];
  await turn();
  a.send("a1", "a2", "a3", "a4", "a5", "a6");
  b.send("b1", "b2");
  c.send("c1");
  const counts = [pieces.length];
  while (counts.length < 5) {
    await turn();
    counts.push(pieces.length);
  }
  expect(counts).toEqual([2, 4, 6, 8, 9]);
  expect(pieces).toEqual(["a1", "a2", "a3", "b1", "c1", "a4", "b2", "a5", "a6"]);
});

test("a socket stays paused while its reader is full", async () => {
  const { pieces, client } = open();
  const { socket, send } = client(() => pieces.length === 3);
  await turn();
  send("1", "2", "3", "4");
  await turn();
  await turn();
  expect(pieces).toEqual(["1", "2", "3"]);
  socket.resume();
  await turn();
  expect(pieces).toEqual(["1", "2", "3", "4"]);
});

test("pieces keep their order if the reader resumes a socket that waits", async () => {
  const { pieces, client } = open();
  const { socket, send } = client();
  await turn();
  send("1", "2", "3", "4", "5");
  socket.resume();
  for (let at = 0; at < 3; at++) await turn();
  expect(pieces).toEqual(["1", "2", "3", "4", "5"]);
});
