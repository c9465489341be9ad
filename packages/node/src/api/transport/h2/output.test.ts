import type { Socket } from "node:net";
import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { UnreadRoom } from "../unread-room.ts";
import { Output } from "./output.ts";

const KIB = 1024;

/** An output that has written all it may to a socket that takes nothing until `read`. */
function filled(room: UnreadRoom) {
  const writes: (() => void)[] = [];
  const socket = new Writable({ write: (_bytes, _, done) => void writes.push(done) });
  const output = new Output(socket as object as Socket, room, () => undefined);
  while (!output.isFull) {
    output.add(Buffer.alloc(KIB));
    output.flush();
  }
  const read = () => {
    while (writes.length > 0) writes.shift()?.();
  };
  return { output, socket, read };
}

test("sockets that take nothing share a limit, and give their room back when they are read or closed", () => {
  const room = new UnreadRoom(300 * KIB);
  const [first, second, third] = [filled(room), filled(room), filled(room)];
  expect([first, second, third].map(({ socket }) => socket.writableLength / KIB)).toEqual([256, 44, 16]);
  first.read();
  expect(third.output.isFull).toBe(false);
  second.output.close();
  second.read();
  expect([filled(room), filled(room)].map(({ socket }) => socket.writableLength / KIB)).toEqual([256, 28]);
});
