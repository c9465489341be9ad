/** The requests that wait in all streams share their memory. */

import { once } from "node:events";
import { connect } from "node:http2";
import type { IncomingHttpHeaders } from "node:http2";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { typeOf } from "../codec.ts";
import { serve } from "../testing/serve.ts";
import { framed, HEAD_BYTES } from "./frames.ts";
import { WaitingMessages } from "./waiting-messages.ts";
import { WaitingRoom } from "./waiting-room.ts";

const KIB = 1024;
const REFUSED = "8 etcdserver: too many requests";
const REQUEST = typeOf("etcdserverpb.WatchRequest");

test("waiting messages come out one by one and in order, whenever they are taken", async () => {
  const step = fc.oneof(fc.constant("take"), fc.oneof(fc.constantFrom(0, 1, 4_092, 4_093, 20_000), fc.nat(400)));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
      const messages = new WaitingMessages(new WaitingRoom(Infinity), () => undefined);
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
  const room = new WaitingRoom(250 * KIB);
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

/** Streams that share a room of 250 KiB. Each begins with a short message, which its handler holds. */
function sharing() {
  const [room, evicted] = [new WaitingRoom(250 * KIB), [] as string[]];
  const open = (name: string) => {
    const messages = new WaitingMessages(room, () => void evicted.push(name));
    const add = (kib: number): void => {
      for (let count = 0; count < kib && !evicted.includes(name); count++) messages.add(Buffer.alloc(KIB - 4));
    };
    messages.add(Buffer.alloc(1));
    messages.take();
    return { add, messages };
  };
  return { open, evicted };
}

test.for([
  ["another stream", 100, 100],
  ["the stuck one itself", 200, 0],
] as const)(
  "a stream whose handler gets on stays, and a stuck one ends, when %s needs room",
  ([, stuckKib, lastKib]) => {
    const { open, evicted } = sharing();
    const [reading, stuck] = [open("reading"), open("stuck")];
    reading.add(100);
    reading.messages.take();
    stuck.add(stuckKib);
    open("last").add(lastKib);
    expect(evicted).toEqual(["stuck"]);
  },
);

test("a stream that had nothing to do does not count as stuck", () => {
  const { open, evicted } = sharing();
  const idle = open("idle");
  idle.messages.take();
  open("stuck").add(100);
  idle.messages.add(Buffer.alloc(200 * KIB));
  expect(evicted).toEqual(["stuck"]);
});

test("a full room is emptied by an eighth", () => {
  const { open, evicted } = sharing();
  for (let stream = 0; stream < 21; stream++) open(`${stream}`).add(12);
  expect(evicted).toEqual(["0", "1", "2"]);
});

test("a stream with less than 4 KiB left needs no room, whatever it had before", async () => {
  const lengths = fc.array(fc.oneof(fc.nat(40), fc.nat(5 * KIB), fc.constant(20 * KIB)), {
    maxLength: 400,
    size: "max",
  });
  await fc.assert(
    fc.property(lengths, fc.array(fc.nat(2 * KIB), { minLength: 1 }), (before, wanted) => {
      let bytes = 0;
      const left = wanted.filter((length) => (bytes += HEAD_BYTES + length) < 4 * KIB);
      const room = new WaitingRoom(1);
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
