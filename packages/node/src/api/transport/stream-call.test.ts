import { expect, test } from "vitest";
import { PacedWork } from "../../paced-work.ts";
import { CODE, StatusError } from "../status.ts";
import type { Status } from "../status.ts";
import type { Exchange } from "./exchange.ts";
import { StreamCall } from "./stream-call.ts";
import type { CallContext, StreamMethod } from "./transport.ts";
import { WaitingRoom } from "./waiting-room.ts";

const options = { timeoutMs: null, endings: new PacedWork(1), onEnd: () => undefined };

const room = new WaitingRoom(Infinity);

test("a burst of messages is handled in order over several turns, and no more are read until it is", async () => {
  const handled: number[] = [];
  const resumedAt: number[] = [];
  const exchange = { pause: () => undefined, resume: () => void resumedAt.push(handled.length) } as Exchange;
  const nothing = (): void => undefined;
  let onEnd = nothing;
  const ended = new Promise<void>((resolve) => (onEnd = resolve));
  const message = (bytes: Uint8Array): Promise<void> => Promise.resolve(void handled.push(bytes[0] ?? 0));
  const method: StreamMethod = {
    kind: "stream",
    open: () => ({ message, end: onEnd, drained: nothing, closed: nothing }),
  };
  new StreamCall(exchange, method, {} as CallContext, options, room, nothing);
  const sent = Array.from({ length: 5_000 }, (_, at) => at % 256);
  for (const byte of sent) exchange.listener?.message(Uint8Array.of(byte));
  exchange.listener?.end(false);
  await new Promise((resolve) => setImmediate(resolve));
  expect(handled.length).toBeLessThan(1_000);
  await ended;
  expect([handled, resumedAt]).toEqual([sent, [5_000]]);
});

test("the bursts of many streams share the room in a turn evenly", async () => {
  const nothing = (): void => undefined;
  const handled: number[] = [];
  for (let stream = 0; stream < 50; stream++) {
    const message = (): Promise<void> => Promise.resolve(void handled.push(stream));
    const method: StreamMethod = {
      kind: "stream",
      open: () => ({ message, end: nothing, drained: nothing, closed: nothing }),
    };
    const exchange = { pause: nothing, resume: nothing } as Exchange;
    new StreamCall(exchange, method, {} as CallContext, options, room, nothing);
    for (let at = 0; at < 200; at++) exchange.listener?.message(Uint8Array.of(0));
  }
  await new Promise((resolve) => setImmediate(resolve));
  expect(handled.length).toBeLessThan(1_000);
  await expect.poll(() => handled.length).toBe(10_000);
  expect(handled.slice(0, 5_000).filter((stream) => stream === 49).length).toBeGreaterThan(80);
});

/** Streams whose handlers don't finish their first message by themselves, in a room for 250,000 bytes. */
function stuckStreams() {
  const [shared, events] = [new WaitingRoom(250_000), [] as string[]];
  const nothing = (): void => undefined;
  const open = (name: string, lengths = [100_000]) => {
    const note = (event: string) => (status?: Status) => void events.push(`${name} ${event} ${status?.code}`);
    const exchange = { pause: nothing, ignoreRest: nothing, finish: note("finished") } as unknown as Exchange;
    let fail: (error: Error) => void = nothing;
    const message = () => new Promise<void>((_, reject) => (fail = reject));
    const handler = { message, end: nothing, drained: note("drained"), closed: note("closed") };
    const method: StreamMethod = { kind: "stream", open: () => handler };
    const call = new StreamCall(exchange, method, {} as CallContext, options, shared, nothing);
    for (const length of lengths) exchange.listener?.message(new Uint8Array(length));
    return { call, listener: exchange.listener, fail };
  };
  return { open, events };
}

const LATE = { code: CODE.deadlineExceeded, message: "late" };

test("a stream that closes gives its room back", () => {
  const { open, events } = stuckStreams();
  open("first");
  open("second").listener?.closed();
  open("third");
  expect(events).toEqual(["second closed 1"]);
});

test("the handler of a stream that loses its room is closed at once, and hears nothing more", () => {
  const { open, events } = stuckStreams();
  const { listener } = open("first");
  for (const name of ["second", "third"]) open(name);
  expect(events).toEqual(["first finished 8", "first closed 8"]);
  listener?.drained();
  listener?.closed();
  expect(events).toHaveLength(2);
});

test("a finished stream needs no room for messages that will never be handled", () => {
  const { open, events } = stuckStreams();
  open("first");
  open("second", [10, 100_000]).call.finish(LATE);
  open("third");
  expect(events).toEqual(["second finished 4"]);
});

test("a finished stream keeps the room of the message that its handler holds", () => {
  const { open, events } = stuckStreams();
  open("first").call.finish(LATE);
  for (const name of ["second", "third"]) open(name);
  expect(events).toEqual(["first finished 4", "first closed 4"]);
});

test("a message whose handler fails gives its room back", async () => {
  const { open, events } = stuckStreams();
  open("first");
  open("second").fail(new StatusError(LATE));
  await expect.poll(() => events).toHaveLength(1);
  open("third");
  expect(events).toEqual(["second finished 4"]);
});
