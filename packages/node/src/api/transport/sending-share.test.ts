/** Many clients get one large value at once. */

import { ServerResponse } from "node:http";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { serve } from "../testing/serve.ts";
import { lines, open } from "../testing/web.ts";
import { FRAME_BYTES_MAX } from "./h2/framing.ts";
import { Stream } from "./h2/stream.ts";
import { FIRST_BYTES, onLongSent, TURN_BYTES } from "./sending-share.ts";
import { UnreadRoom } from "./unread-room.ts";

const MEGABYTE = 1_000_000;

/** A stream whose client takes everything at once. */
function fastStream() {
  const sent = { bytes: 0 };
  const host = {
    sendWindow: Infinity,
    isFull: false,
    unreadRoom: new UnreadRoom(Infinity),
    write: ({ length }: Buffer) => void (sent.bytes += length),
    nextBlock: (block: Buffer) => block,
    wait: () => undefined,
    consumed: () => undefined,
    closed: () => undefined,
  };
  return { stream: new Stream(host, 1, true, Infinity, 0), sent };
}

test("streams share the bytes of a turn in the order in which they waited, and neither a short message nor the first bytes of a call wait", async () => {
  await turn();
  const long = Array.from({ length: 10 }, fastStream);
  for (const { stream } of long) stream.longBytes = FIRST_BYTES;
  for (const { stream } of long) stream.send(Buffer.alloc(MEGABYTE));
  const short = fastStream();
  const medium = fastStream();
  short.stream.longBytes = FIRST_BYTES;
  short.stream.send(Buffer.alloc(1_000));
  medium.stream.send(Buffer.alloc(FIRST_BYTES));
  expect([short.stream.queuedBytes, medium.stream.queuedBytes]).toEqual([0, 0]);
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
  for (let count = 0; count < 3; count++) {
    const [request, answered] = open(served.address, "/v3/watch");
    request.end(JSON.stringify({ create_request: { key: btoa("a") } }));
    const seen = lines(await answered);
    await seen.next();
    watches.push(seen);
  }
  const value = Array.from({ length: MEGABYTE }, (_, at) => String.fromCharCode(at % 251)).join("");
  const writes = vi.spyOn(ServerResponse.prototype, "write");
  onTestFinished(() => writes.mockRestore());
  // Others have taken all of this turn.
  for (const longBytes of [0, FIRST_BYTES]) onLongSent({ longBytes, pump: () => undefined }, TURN_BYTES);
  served.backend.apply([put("a", value)]);
  // Each begins with one piece, until it knows that its data are long.
  const bytes = writes.mock.calls.reduce((sum, [piece]) => sum + piece.length, 0);
  expect(bytes).toBeLessThan(watches.length * FIRST_BYTES);
  const all = await Promise.all(watches.map((seen) => seen.next()));
  for (const { value: line } of all) expect(JSON.stringify(line).includes(`"value":"${btoa(value)}"`)).toBe(true);
  for (const seen of watches) await seen.return();
});
