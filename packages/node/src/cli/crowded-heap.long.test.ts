/** A crowd of watchers in a real member lowers its limits. */

import { afterAll, expect, onTestFinished, test } from "vitest";
import { ApiClient } from "../api/testing/client.ts";
import { served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("the metrics show how far the limits have fallen, until the watchers have left", async () => {
  const line = await words("crowded", "--listen-metrics-urls", "http://127.0.0.1:0");
  const running = workplace.start(line, { NODE_OPTIONS: "--max-old-space-size=128" });
  const { clients, metrics } = await served(running);
  const client = new ApiClient(new URL(clients[0] ?? "").host);
  onTestFinished(async () => {
    client.close();
    running.child.kill("SIGKILL");
    await running.ended;
  });
  const ratio = async (): Promise<number> => {
    const text = await (await fetch(`${metrics[0]}/metrics`)).text();
    return Number(/^quorate_memory_limits_ratio (.*)$/m.exec(text)?.[1]);
  };
  expect(await ratio()).toBe(1);

  const stream = client.stream("Watch", "Watch");
  for (let left = 400; left > 0; left--) stream.send({ create_request: { key: Buffer.alloc(50_000, "k") } });
  await stream.take(400);
  // Watchers get four fifths of the crowd's limit, and the others have room for a quarter of it.
  expect(await ratio()).toBeCloseTo(1 - (4 / 5 - 1 / 4), 1);

  stream.cancel();
  await expect.poll(ratio).toBe(1);
});
