import fc from "fast-check";
import { expect, test } from "vitest";
import { PackedQueue } from "./packed-queue.ts";
import { WaitingMessages } from "./waiting-messages.ts";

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

test("waiting messages come out one by one and in order, whenever they are taken", () => {
  const step = fc.oneof(fc.constantFrom("take", 0, 1, 1_019, 1_020), fc.nat(400));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
      const [messages, expected]: [WaitingMessages, Buffer[]] = [new WaitingMessages(), []];
      const take = (): void => expect(messages.take()?.toString()).toBe(expected.shift()?.toString());
      for (const [at, length] of steps.entries()) {
        if (typeof length === "string") take();
        else {
          const message = Buffer.alloc(length, `${at} `);
          messages.add(message);
          expected.push(message);
        }
      }
      while (expected.length > 0) take();
      take();
    }),
  );
});
