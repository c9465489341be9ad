import { Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { onFirstBytes, onHello } from "./first-bytes.ts";
import { PREFACE } from "./h2/framing.ts";

test.each([
  [PREFACE.toString("latin1"), true],
  ["PUT /v3/kv/put HTTP/1.1\r\n", false],
  ["PROPFIND / HTTP/1.1\r\n", false],
  ["GET /version HTTP/1.1\r\n", false],
  ["\u0016\u0003\u0001", false],
])("%j is recognised however its bytes arrive, and nothing is lost", async (text, expected) => {
  for (const size of [1, 2, 3, text.length]) {
    const socket = new Socket();
    const known = new Promise<boolean>((resolve) => onFirstBytes(socket, resolve));
    const pieces = text.match(new RegExp(`[^]{1,${size}}`, "g")) ?? [];
    for (const piece of pieces) socket.push(Buffer.from(piece, "latin1"));
    expect(await known).toBe(expected);
    const received: Buffer[] = [];
    const all = new Promise<void>((resolve) => {
      socket.on("data", (piece: Buffer) => {
        received.push(piece);
        if (Buffer.concat(received).length === text.length) resolve();
      });
    });
    socket.resume();
    await all;
    expect(Buffer.concat(received).toString("latin1")).toBe(text);
    socket.destroy();
  }
});

test.each([
  ["a part of a hello", [22, 3, 1, 0, 9], true],
  ["a whole hello", [22, 3, 1, 0, 2], false],
])("a client has a minute in all, however its bytes drip: %s", async (_, head, isClosed) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const socket = new Socket();
  onHello(socket, () => undefined);
  for (const piece of [head, [0], [0]]) {
    expect(socket.destroyed).toBe(false);
    socket.push(Buffer.from(piece));
    await turn();
    vi.advanceTimersByTime(20_000);
  }
  expect(socket.destroyed).toBe(isClosed);
});
