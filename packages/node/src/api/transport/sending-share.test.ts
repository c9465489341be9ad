/** Many clients get one large value at once. */

import { Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { serve } from "../testing/serve.ts";
import { lines, open } from "../testing/web.ts";
import { FRAME_BYTES_MAX } from "./h2/framing.ts";
import { Stream } from "./h2/stream.ts";
import { TURN_BYTES } from "./sending-share.ts";

const MEGABYTE = 1_000_000;

/** A stream whose client takes everything at once. */
function fastStream() {
  const sent = { bytes: 0 };
  const host = {
    sendWindow: Infinity,
    isFull: false,
    write: ({ length }: Buffer) => void (sent.bytes += length),
    wait: () => undefined,
    consumed: () => undefined,
    closed: () => undefined,
  };
  return { stream: new Stream(host, 1, true, Infinity, 0), sent };
}

test("streams share the bytes of a turn in the order in which they waited, and a short message does not wait", async () => {
  await turn();
  const long = Array.from({ length: 10 }, fastStream);
  for (const { stream } of long) stream.send(Buffer.alloc(MEGABYTE));
  const short = fastStream();
  short.stream.send(Buffer.alloc(1_000));
  expect(short.stream.queuedBytes).toBe(0);
  for (let before = 0; long.some(({ stream }) => stream.queuedBytes > 0); await turn()) {
    const all = long.reduce((sum, { sent }) => sum + sent.bytes, 0);
    // The end of each message is short.
    expect(all - before).toBeLessThan(TURN_BYTES + 5 * FRAME_BYTES_MAX);
    expect(all - before).toBeGreaterThanOrEqual(TURN_BYTES);
    expect(long.map(({ sent }) => sent.bytes > 0).join()).not.toContain("false,true");
    before = all;
  }
});

test("clients of the gateway share them too, and each gets the whole value", async () => {
  const served = await serve();
  onTestFinished(() => served.close());
  const watches = [];
  for (let count = 0; count < 20; count++) {
    const [request, answered] = open(served.address, "/v3/watch");
    request.end(JSON.stringify({ create_request: { key: btoa("a") } }));
    const seen = lines(await answered);
    await seen.next();
    watches.push(seen);
  }
  const writes = vi.spyOn(Socket.prototype, "write");
  onTestFinished(() => writes.mockRestore());
  const value = Array.from({ length: MEGABYTE }, (_, at) => String.fromCharCode(at % 251)).join("");
  served.backend.apply([put("a", value)]);
  let [isOver, most] = [false, 0];
  const all = Promise.all(watches.map((seen) => seen.next())).finally(() => (isOver = true));
  while (!isOver) {
    most = Math.max(
      most,
      writes.mock.calls.reduce((sum, [{ length }]) => sum + length, 0),
    );
    writes.mockClear();
    await turn();
  }
  // Each may begin with one piece of 128 KiB at most, and this loop may see parts of two turns.
  expect(most).toBeLessThan(2 * TURN_BYTES + watches.length * 128 * 1024);
  for (const { value: line } of await all) expect(JSON.stringify(line).includes(`"value":"${btoa(value)}"`)).toBe(true);
  for (const seen of watches) await seen.return();
});
