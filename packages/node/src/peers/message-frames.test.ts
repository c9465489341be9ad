import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { frameOf } from "./frames.ts";
import { MessageFrames } from "./message-frames.ts";

const entry = { type: "command", term: 1, command: "c" };

function append(entries: readonly Plain[], extra: { readonly [field: string]: Plain } = {}): Plain {
  return { type: "appendEntries", term: 1, entries, ...extra };
}

test("a message to several peers is encoded once", () => {
  const frames = new MessageFrames(1_000);
  const first = frames.frameOf(append([entry, entry]));
  expect(frames.frameOf(append([entry, entry]))).toBe(first);
  expect(frames.frameOf(append([entry]))).not.toBe(first);
});

test("a long frame is not cached", () => {
  const frames = new MessageFrames(10);
  const message = append([entry]);
  expect(frames.frameOf(message)).not.toBe(frames.frameOf(message));
});

test("each message gets its own frame, whatever was sent before", async () => {
  const shared = [{ a: 1 }, [1], new Uint8Array([1])];
  const part = fc.oneof(fc.constantFrom<Plain>(null, 0, 1, "a", [], {}, ...shared), fc.constant<Plain>(shared));
  const list = fc.array(part, { maxLength: 3 });
  const message = fc.oneof(part, list, fc.dictionary(fc.constantFrom("a", "b"), fc.oneof(part, list)));
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 6 }), (messages) => {
      const frames = new MessageFrames(1_000);
      for (const of of messages) expect(frames.frameOf(of)).toEqual(frameOf("message", of));
    }),
    { numRuns: 2_000 },
  );
});
