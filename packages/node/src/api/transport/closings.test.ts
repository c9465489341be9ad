import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { UNLIMITED_ROOM } from "../testing/unlimited.ts";
import { data, headers, RawClient } from "./h2/raw-client.ts";
import { openHttp2 } from "./http2.ts";
import type { Method, StreamMethod, UnaryContext } from "./transport.ts";

const CLIENTS = 250;
const PATH = "/test/Wait";

const nothing = (): void => undefined;

async function crowdAt(method: Method): Promise<RawClient[]> {
  const transport = await openHttp2({
    methods: new Map([[PATH, method]]),
    listen: [{ host: "127.0.0.1", port: 0 }],
    tls: null,
    maxMessageBytes: 1024,
    arrivalRoom: UNLIMITED_ROOM,
    maxConcurrentStreams: 1,
    onCall: nothing,
    onTurnedAway: nothing,
  });
  onTestFinished(() => transport.close(0));
  const port = transport.addresses[0]?.port ?? 0;
  return await Promise.all(Array.from({ length: CLIENTS }, () => RawClient.greet(port)));
}

test.for(["destroy", "resetAndDestroy"] as const)(
  "a hundred clients' calls end in each turn after %s",
  async (leave) => {
    let open = 0;
    const wait: StreamMethod = {
      kind: "stream",
      open: () => {
        open += 1;
        return { message: nothing, end: nothing, drained: nothing, closed: () => void (open -= 1) };
      },
    };
    const clients = await crowdAt(wait);
    for (const client of clients) client.write(headers(1, PATH));
    await expect.poll(() => open).toBe(CLIENTS);

    for (const { socket } of clients) socket[leave]();
    let most = 0;
    for (let before = open; before > 0; before = open) {
      await turn();
      most = Math.max(most, before - open);
    }
    expect(most).toBeLessThanOrEqual(100);
  },
);

test("a call that waits to be closed knows that its client has left, so that it does not take a lock", async () => {
  const open = new Set<UnaryContext>();
  const call = (_: Uint8Array, context: UnaryContext): Promise<never> => {
    open.add(context);
    context.onClosed(() => void open.delete(context));
    return new Promise(nothing);
  };
  const clients = await crowdAt({ kind: "unary", call });
  for (const client of clients) client.write(headers(1, PATH), data(1, Buffer.alloc(5)));
  await expect.poll(() => open.size).toBe(CLIENTS);

  for (const { socket } of clients) socket.resetAndDestroy();
  while (open.size > CLIENTS / 2) await turn();
  expect(open.size).toBeGreaterThan(0);
  expect([...open].filter(({ isOver }) => !isOver).length).toBe(0);
});
