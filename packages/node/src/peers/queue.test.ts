import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { SendQueue } from "./queue.ts";

test("frames that were taken leave memory while others still wait, and those keep their order", async () => {
  setFlagsFromString("--expose-gc");
  const queue = new SendQueue();
  const frames = [100_000, 40_000, 20_000, 10_000, 1].map((bytes, number) => {
    const frame = Buffer.alloc(bytes);
    queue.push({ frame, number });
    return new WeakRef(frame);
  });
  expect(queue.take().length).toBe(1);
  await turn();
  runInNewContext("gc")();
  expect(frames.map((frame) => frame.deref() !== undefined)).toEqual([false, true, true, true, true]);
  expect([queue.take().map(({ number }) => number), queue.bytes]).toEqual([[1, 2], 10_001]);
  expect([queue.clear().map(({ number }) => number), queue.bytes, queue.isEmpty]).toEqual([[3, 4], 0, true]);
});
