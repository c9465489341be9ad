/** Malicious or broken peers that can connect. */

import { connect } from "node:net";
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { crc32 } from "node:zlib";
import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { afterEach, expect, test } from "vitest";
import { TAG } from "../codec-format.ts";
import { encode } from "../codec.ts";
import { SOON_MS, acquaint, closeAll, isConnected, openMember, until, warnings } from "./fixture.ts";
import type { Member } from "./fixture.ts";
import { frameOf, FrameReader, HEAD_BYTES } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { PREFACE } from "./handshake.ts";

const sockets: Socket[] = [];
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await closeAll();
});

const MEMBER: Plain = { type: "member", clusterId: "c1", from: "b", to: "a", channel: "prompt" };
const STRANGER: Plain = { type: "stranger" };

function knock(to: Member): Socket {
  const socket = connect({ host: "127.0.0.1", port: to.port });
  socket.on("error", () => undefined);
  socket.resume();
  sockets.push(socket);
  return socket;
}

function greet(to: Member, hello: Plain): Socket {
  const socket = knock(to);
  socket.write(Buffer.concat([PREFACE, frameOf("hello", hello)]));
  return socket;
}

function closed(socket: Socket): Promise<unknown> {
  return socket.closed ? Promise.resolve() : new Promise((resolve) => socket.on("close", resolve));
}

async function expectWell(a: Member, c: Member): Promise<void> {
  expect(await c.peers.ask(a.id, "well?", SOON_MS)).toStrictEqual({ from: "c", question: "well?" });
}

async function openTwo(options: Parameters<typeof openMember>[1] = {}): Promise<readonly [Member, Member]> {
  const [a, b, c] = [await openMember("a", options), await openMember("b"), await openMember("c")];
  acquaint(a, c);
  a.peers.setPeer(b.id, [b.url]);
  await until(() => isConnected(c, a));
  return [a, c];
}

const bytes = fc.uint8Array({ maxLength: 300 });
const type = fc.constantFrom(
  "hello",
  "accept",
  "refuse",
  "message",
  "ask",
  "answer",
  "failure",
  "ping",
  "pong" as const,
);
const body: fc.Arbitrary<Plain> = fc.oneof(
  fc.constantFrom<Plain[]>(null, MEMBER, STRANGER, { number: 1, body: null }, { number: -1, body: 0 }, []),
  fc.string(),
);
/** The possible parts of a stream: frames, frames with a changed byte, and arbitrary bytes. */
const piece = fc.oneof(
  bytes,
  fc.tuple(type, body).map(([some, value]) => frameOf(some, value)),
  fc.tuple(type, body, fc.nat(), fc.nat(255)).map(([some, value, at, byte]) => {
    const frame = frameOf(some, value);
    frame[at % frame.length] = byte;
    return frame;
  }),
);
const beginning = fc.constantFrom(
  Buffer.alloc(0),
  PREFACE,
  Buffer.concat([PREFACE, frameOf("hello", MEMBER)]),
  Buffer.concat([PREFACE, frameOf("hello", STRANGER)]),
);

test("no bytes, in any pieces, cause an error or remain in memory", async () => {
  const [a, c] = await openTwo({ limits: { handshakeMs: 100, strangerMs: 100, missedPingsMax: 3 } });
  await fc.assert(
    fc.property(beginning, fc.array(piece, { maxLength: 6 }), fc.nat(400), async (start, pieces, cut) => {
      const all = Buffer.concat([start, ...pieces]);
      const socket = knock(a);
      socket.write(all.subarray(0, cut));
      await new Promise((resolve) => setImmediate(resolve));
      socket.write(all.subarray(cut));
      socket.end();
      await closed(socket);
    }),
    { numRuns: 300 },
  );
  await expectWell(a, c);
});

test("frames are decoded unchanged, however they are divided", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 9_000 }), { maxLength: 6 }),
      fc.iterator(fc.integer({ min: 1, max: 5_000 }), { minLength: Infinity }),
      (bodies, cuts) => {
        const all = Buffer.concat(bodies.map((some) => frameOf("message", some)));
        const reader = new FrameReader();
        const frames: Frame[] = [];
        for (let at = 0; at < all.length;) {
          const end = at + (cuts.next().value ?? 1);
          for (const frame of reader.read(all.subarray(at, end), () => 10_000)) {
            frames.push({ type: frame.type, body: Buffer.from(frame.body) });
          }
          at = end;
        }
        expect(frames).toStrictEqual(bodies.map((some) => ({ type: "message", body: Buffer.from(encode(some)) })));
      },
    ),
  );
});

test.each([0, 10_001, 0xffff_ffff])(
  "a frame with an announced length of %d bytes is refused before any of it is stored",
  (length) => {
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeUInt32BE(length, 0);
    expect(() => [...new FrameReader().read(head, () => 10_000)]).toThrow("a frame of");
  },
);

test("a frame with a changed bit is refused", () => {
  const frame = frameOf("message", "some text");
  for (let at = 4; at < frame.length; at++) {
    const damaged = Buffer.from(frame);
    damaged[at] = (damaged[at] ?? 0) ^ 4;
    expect(() => [...new FrameReader().read(damaged, () => 10_000)]).toThrow("damaged");
  }
});

test.each<[string, Plain, Buffer, string]>([
  ["of no such type", MEMBER, Buffer.from([0, 0, 0, 1, 0xd2, 0x02, 0xef, 0x8d, 0]), "there is no frame of the type 0"],
  ["that is a second hello", MEMBER, frameOf("hello", MEMBER), "came from the wrong side"],
  ["that is nested without end", MEMBER, deep("message", [TAG.array, 1], 1_000_000), "nested more than"],
  ["that is a question without a number", MEMBER, frameOf("ask", "?"), "has invalid content"],
  ["that is a message of a stranger", STRANGER, frameOf("message", 1), "a sender that is not a member"],
  [
    "that is too long for a stranger",
    STRANGER,
    frameOf("ask", { number: 1, body: "x".repeat(70_000) }),
    "was announced",
  ],
])("a frame %s ends its connection, with a warning", async (_, hello, frame, text) => {
  const [a, c] = await openTwo();
  const socket = greet(a, hello);
  socket.write(frame);
  await closed(socket);
  await until(() => warnings(a).some((line) => line.includes(text)));
  await expectWell(a, c);
});

/** A valid frame whose body repeats the beginning of a value, which no encoder here would write. */
function deep(type: "hello" | "message", level: readonly number[], levels: number): Buffer {
  return withBody(Buffer.alloc(levels * level.length, Buffer.from(level)), frameOf(type, null)[HEAD_BYTES - 1] ?? 0);
}

function withBody(nested: Buffer, typeByte: number): Buffer {
  const typed = Buffer.concat([Buffer.from([typeByte]), nested]);
  const head = Buffer.alloc(8);
  head.writeUInt32BE(typed.length, 0);
  head.writeUInt32BE(crc32(typed), 4);
  return Buffer.concat([head, typed]);
}

test.each<[string, Buffer, string]>([
  ["speaks something else", Buffer.from("GET / HTTP/1.1\r\n\r\n"), "does not speak Quorate's peer protocol"],
  ["speaks another version", Buffer.concat([PREFACE.subarray(0, 7), Buffer.from([9])]), "version mismatch"],
  ["has no hello", Buffer.concat([PREFACE, frameOf("message", 1)]), "instead of hello"],
  ["has a strange hello", Buffer.concat([PREFACE, frameOf("hello", { type: "king" })]), "has invalid content"],
  [
    "has records as names of fields",
    Buffer.concat([PREFACE, deep("hello", [TAG.record, 1, 0], 20_000)]),
    "nested more than",
  ],
])("a connection that %s is refused", async (_, words, text) => {
  const [a, c] = await openTwo();
  const socket = knock(a);
  socket.write(words);
  await closed(socket);
  await until(() => warnings(a).some((line) => line.includes(text)));
  await expectWell(a, c);
});

test("a hello sent byte by byte gets no additional time", async () => {
  const [a, c] = await openTwo({ limits: { handshakeMs: 100 } });
  const socket = knock(a);
  const words = Buffer.concat([PREFACE, frameOf("hello", MEMBER)]);
  let sent = 0;
  for (; sent < words.length && !socket.closed; sent++) {
    socket.write(words.subarray(sent, sent + 1));
    await sleep(10);
  }
  expect(sent).toBeLessThan(words.length);
  await until(() => warnings(a).some((line) => line.includes("no hello within 100 ms")));
  await expectWell(a, c);
});

test("the number of strangers is limited, and members can still connect", async () => {
  const [a] = await openTwo({ limits: { strangersMax: 5, handshakeMs: 60_000 } });
  const crowd = Array.from({ length: 12 }, () => greet(a, STRANGER));
  await until(() => crowd.filter((socket) => socket.closed).length === 7);
  await until(() => warnings(a).some((line) => line.includes("too many connections")));
  for (const socket of crowd) socket.destroy();
  await until(() => crowd.every((socket) => socket.closed));
  await closed(knock(a).end());
  const d = await openMember("d");
  acquaint(a, d);
  await until(() => isConnected(d, a));
});

test("a member has one connection of each kind: the newest", async () => {
  const [a, c] = await openTwo();
  const first = greet(a, MEMBER);
  await new Promise((resolve) => first.once("data", resolve));
  const second = greet(a, MEMBER);
  await closed(first);
  expect(second.closed).toBe(false);
  await expectWell(a, c);
});

test("a peer that asks but never reads the answers is not read from either", async () => {
  let asked = 0;
  const [a, c] = await openTwo({
    limits: { missedPingsMax: 3, asksMax: 5_000 },
    onAsk: (from, question) => {
      if (question === "well?") return Promise.resolve({ from, question });
      asked += 1;
      return Promise.resolve("x".repeat(100_000));
    },
  });
  const socket = greet(a, MEMBER);
  socket.pause();
  // Each question is long, so that one piece of the stream contains only few.
  const body = "much".repeat(250);
  for (let number = 0; number < 3_000; number++) socket.write(frameOf("ask", { number, body }));
  await until(() => warnings(a).some((line) => line.includes("no answer to")));
  // The number that fits into the system's buffers, and a few more.
  expect(asked).toBeLessThan(1_000);
  await expectWell(a, c);
});

test("too many questions at once are refused one by one", async () => {
  const asked: Plain[] = [];
  const onAsk = (_: unknown, question: Plain): Promise<Plain> => {
    asked.push(question);
    return new Promise(() => undefined);
  };
  const [a, c] = await openTwo({ limits: { asksMax: 3 }, onAsk });
  const refused: string[] = [];
  for (let question = 0; question < 5; question++) {
    c.peers.ask(a.id, question, SOON_MS).catch((error: unknown) => refused.push(String(error)));
  }
  await until(() => asked.length + refused.length === 5);
  expect(asked).toEqual([0, 1, 2]);
  expect(refused).toEqual(Array.from({ length: 2 }, () => "PeerError: too many questions at once"));
});
