import { expect, test } from "vitest";
import { PackedQueue } from "./packed-queue.ts";

test("many short pieces come out in few buffers, and a long one is not copied", () => {
  const queue = new PackedQueue();
  const long = Buffer.alloc(2_000);
  const added = [...Array.from({ length: 10_000 }, (_, at) => Buffer.from(`${at}`)), long, Buffer.from("end")];
  for (const piece of added) queue.add(piece);
  const taken: Buffer[] = [];
  for (let piece = queue.take(); piece !== undefined; piece = queue.take()) taken.push(piece);
  expect(Buffer.concat(taken).equals(Buffer.concat(added))).toBe(true);
  expect(taken.length).toBeLessThan(20);
  expect(taken.at(-2)).toBe(long);
});

test("a few short pieces are not copied", () => {
  const queue = new PackedQueue();
  const added = Array.from({ length: 10 }, (_, at) => Buffer.from(`${at}`));
  for (const piece of added) queue.add(piece);
  for (const piece of added) expect(queue.take()).toBe(piece);
});
