/** The requests that wait in all streams share their memory. */

import { once } from "node:events";
import { connect } from "node:http2";
import type { IncomingHttpHeaders } from "node:http2";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { typeOf } from "../codec.ts";
import { serve } from "../testing/serve.ts";
import { framed, HEAD_BYTES } from "./frames.ts";
import { WaitingMessages, waitingRoom } from "./waiting-messages.ts";

const KIB = 1024;
const REFUSED = "8 etcdserver: too many requests";
const REQUEST = typeOf("etcdserverpb.WatchRequest");

test("waiting messages come out one by one and in order, whenever they are taken", () => {
  const step = fc.oneof(fc.constant("take"), fc.oneof(fc.constantFrom(0, 1, 4_092, 4_093, 20_000), fc.nat(400)));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
      const messages = new WaitingMessages(waitingRoom(Infinity), () => undefined);
      const expected: Buffer[] = [];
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

test("a message keeps its room until the next one is asked for, and the oldest streams lose theirs first", () => {
  const room = waitingRoom(250 * KIB);
  const evicted: string[] = [];
  const handling = (name: string) => {
    const messages = new WaitingMessages(room, () => void evicted.push(name));
    messages.add(Buffer.alloc(100 * KIB));
    messages.take();
    return messages;
  };
  handling("done").take();
  for (const name of ["first", "second"]) handling(name);
  expect(evicted).toEqual([]);
  handling("third");
  expect(evicted).toEqual(["first"]);
});

test("a stream whose handler gets on loses its room after one that is stuck, whatever that has got since", () => {
  const room = waitingRoom(250 * KIB);
  const evicted: string[] = [];
  const [reading, stuck, last] = ["reading", "stuck", "last"].map(
    (name) => new WaitingMessages(room, () => void evicted.push(name)),
  );
  const add = (messages: WaitingMessages | undefined, kib: number): void => {
    for (let count = 0; count < 10 * kib; count++) messages?.add(Buffer.alloc(98));
  };
  add(reading, 100);
  add(stuck, 50);
  for (let count = 0; count < 100; count++) reading?.take();
  add(stuck, 50);
  add(last, 100);
  expect(evicted).toEqual(["stuck"]);
});

test("a stream with less than 4 KiB left needs no room, whatever it had before", () => {
  const lengths = fc.array(fc.oneof(fc.nat(40), fc.nat(5 * KIB), fc.constant(20 * KIB)), {
    maxLength: 400,
    size: "max",
  });
  fc.assert(
    fc.property(lengths, fc.array(fc.nat(2 * KIB), { minLength: 1 }), (before, wanted) => {
      let bytes = 0;
      const left = wanted.filter((length) => (bytes += HEAD_BYTES + length) < 4 * KIB);
      const room = waitingRoom(1);
      const messages = new WaitingMessages(room, () => expect.unreachable());
      for (const length of [...before, ...left]) messages.add(Buffer.alloc(length));
      for (let count = 0; count <= before.length; count++) messages.take();
      new WaitingMessages(room, () => undefined).add(Buffer.alloc(100 * KIB));
      expect(messages.take()?.length).toBe(left[1]);
    }),
  );
});

type Form = { readonly path: string; readonly type: string; readonly create: (keyBytes: number) => Buffer };

const GRPC: Form = {
  path: "/etcdserverpb.Watch/Watch",
  type: "application/grpc",
  create: (keyBytes) => framed(REQUEST.encode({ createRequest: { key: Buffer.alloc(keyBytes) } }).finish()),
};
const JSON_FORM: Form = {
  path: "/v3/watch",
  type: "application/json",
  create: (keyBytes) => Buffer.from(`{"create_request":{"key":"${Buffer.alloc(keyBytes).toString("base64")}"}}`),
};

/** A member whose streams wait as soon as one answer is unread. Only one of them has room for more than a few requests. */
async function started() {
  const served = await serve({ unreadBytes: 0, waitingBytes: 1 });
  onTestFinished(async () => {
    await served.close();
    expect(served.faults).toEqual([]);
  });
  /** Sends requests for watchers on a connection of its own, and takes no answer until `read`. */
  const unread = async ({ path, type, create }: Form, count: number, keyBytes: number) => {
    const session = connect(`http://${served.address}`, { settings: { initialWindowSize: 0 } });
    onTestFinished(() => session.destroy());
    const stream = session.request({ ":method": "POST", ":path": path, "content-type": type });
    const answered = once(stream, "response");
    let text = "";
    stream.on("error", () => undefined).on("data", (piece: Buffer) => (text += piece.toString("latin1")));
    stream.on("trailers", (fields: IncomingHttpHeaders) => {
      text += `${String(fields["grpc-status"])} ${String(fields["grpc-message"])}`;
    });
    const requests = Buffer.concat(Array.from({ length: count }, () => create(keyBytes)));
    await new Promise((resolve) => stream.write(requests, resolve));
    await new Promise((resolve) => session.ping(resolve));
    await answered;
    return { read: () => session.settings({ initialWindowSize: 1024 * KIB }), text: () => text };
  };
  return { served, unread };
}

test.for([
  ["many short requests", GRPC, 500, 100, REFUSED],
  ["one long request", GRPC, 1, 50 * KIB, REFUSED],
  ["requests as JSON", JSON_FORM, 500, 100, "etcdserver: too many requests"],
] as const)("an unread stream with %s ends when a later one needs its room", async ([, form, count, bytes, error]) => {
  const { served, unread } = await started();
  const [short, first] = [await unread(form, 20, 100), await unread(form, count, bytes)];
  expect(served.watches()).toMatchObject({ streams: 2, watchers: 2 });
  const later = await unread(form, count, bytes);
  // Its handler has let go, although its client has not read the status yet.
  await expect.poll(() => served.watches()).toMatchObject({ streams: 2, watchers: 2 });

  for (const client of [short, first, later]) client.read();
  await expect.poll(first.text).toContain(error);
  await expect.poll(() => served.watches()).toMatchObject({ streams: 2, watchers: 20 + count });
  expect(short.text() + later.text()).not.toContain("too many requests");
});

test("a stream whose requests have been handled needs no room", async () => {
  const { served, unread } = await started();
  for (const streams of [1, 2]) {
    (await unread(GRPC, 500, 100)).read();
    await expect.poll(() => served.watches()).toMatchObject({ streams, watchers: 500 * streams });
  }
});
