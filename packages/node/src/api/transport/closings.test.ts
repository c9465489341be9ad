import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { UNLIMITED_ROOM } from "../testing/unlimited.ts";
import { headers, RawClient } from "./h2/raw-client.ts";
import { openHttp2 } from "./http2.ts";
import type { StreamMethod } from "./transport.ts";

const CLIENTS = 250;
const PATH = "/test/Wait";

test.for(["destroy", "resetAndDestroy"] as const)(
  "a hundred clients' calls end in each turn after %s",
  async (leave) => {
    let open = 0;
    const nothing = (): void => undefined;
    const wait: StreamMethod = {
      kind: "stream",
      open: () => {
        open += 1;
        return { message: nothing, end: nothing, drained: nothing, closed: () => void (open -= 1) };
      },
    };
    const transport = await openHttp2({
      methods: new Map([[PATH, wait]]),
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
    const clients = await Promise.all(Array.from({ length: CLIENTS }, () => RawClient.greet(port)));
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
