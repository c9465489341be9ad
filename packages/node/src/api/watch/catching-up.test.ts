/** How much history is read for watchers: a limited amount in each turn, and only what they need. */

import { expect, onTestFinished, test, vi } from "vitest";
import * as store from "../../store/index.ts";
import { del, put } from "../../store/testing/requests.ts";
import * as versions from "../../store/versions.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";

const LARGE = "v".repeat(600_000);
const OTHERS = Array.from({ length: 4_500 }, () => put("other", "v"));

test.each([
  // It does not read these values at all.
  ["large values of other keys", Array.from({ length: 20 }, () => put("other", LARGE)), 1],
  // Two values are more than the limit.
  ["large values that its filter leaves out", Array.from({ length: 20 }, () => put("key", LARGE)), 11],
  ["many changes that its filter leaves out", Array.from({ length: 4_500 }, () => put("key", "v")), 5],
  // It goes from each change of its key to the next.
  ["many changes of other keys", [...OTHERS, put("key", "v"), ...OTHERS], 2],
])("past %s", async (_, puts, turns) => {
  const served = await serve();
  const client = new ApiClient(served.address);
  onTestFinished(() => {
    client.close();
    return served.close();
  });
  served.backend.apply([...puts, put("key", "last"), del("key")]);
  const reads = vi.spyOn(store, "eventsSince");
  onTestFinished(() => reads.mockRestore());
  const watch = client.stream("Watch", "Watch");
  watch.send({ create_request: { key: Buffer.from("key"), start_revision: 1, filters: ["NOPUT"] } });
  expect(await watch.take(2)).toMatchObject([{ created: true }, { events: [{ type: "DELETE" }] }]);
  expect(reads).toHaveBeenCalledTimes(turns);
  watch.cancel();
});

test.each([
  ["is behind", true],
  ["is up to date", false],
])("previous values are only read while a watcher that %s asks for them", async (_, isBehind) => {
  const served = await serve();
  const client = new ApiClient(served.address);
  onTestFinished(() => {
    client.close();
    return served.close();
  });
  const keyAt = vi.spyOn(versions, "keyAt");
  onTestFinished(() => keyAt.mockRestore());
  served.backend.apply([put("key", "old")]);
  const watch = client.stream("Watch", "Watch");
  for (const [watch_id, prev_kv] of [false, true, false].entries()) {
    keyAt.mockClear();
    const from = isBehind ? served.backend.store().revision + 1 : 0;
    if (isBehind) served.backend.apply([put("key", "old")]);
    watch.send({ create_request: { key: Buffer.from("key"), start_revision: from, prev_kv } });
    await watch.take(3 * watch_id + 1);
    if (!isBehind) served.backend.apply([put("key", "old")]);
    const events = [{ prev_kv: prev_kv ? { value: Buffer.from("old") } : null }];
    expect((await watch.take(3 * watch_id + 2)).at(-1)).toMatchObject({ events });
    expect(keyAt).toHaveBeenCalledTimes(prev_kv ? 1 : 0);
    watch.send({ cancel_request: { watch_id } });
    await watch.take(3 * watch_id + 3);
  }
  watch.cancel();
});
