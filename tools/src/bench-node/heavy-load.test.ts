import { once } from "node:events";
import { createServer } from "node:http2";
import type { ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { heavyLoad } from "./heavy-load.ts";

/** Two clients with long puts, two with long answers, and one with short puts. */
const CLIENTS = 5;

/** A server that answers in rounds, once all clients wait. Each round takes a second of the test's clock. */
async function serverInRounds(): Promise<string> {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  const waiting: (() => void)[] = [];
  const server = createServer().on("stream", (stream: ServerHttp2Stream) => {
    stream.resume().on("end", () => {
      waiting.push(() => stream.respond({ ":status": 200, "grpc-status": "0" }, { endStream: true }));
      if (waiting.length < CLIENTS) return;
      now += 1_000;
      for (const answer of waiting.splice(0)) answer();
    });
  });
  onTestFinished(() => {
    clock.mockRestore();
    server.close();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  [0, 1],
  [3, 3],
])("in %i s, each client makes %i calls of a second", async (seconds, calls) => {
  expect(await heavyLoad([await serverInRounds()], 2, seconds)).toEqual({
    longPuts: { answered: 2 * calls, failed: 0 },
    longAnswers: { answered: 2 * calls, failed: 0 },
    shortPuts: { answered: calls, failed: 0 },
  });
});
