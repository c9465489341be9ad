/** A watcher that is behind reads a limited amount of history in each turn. */

import { expect, onTestFinished, test, vi } from "vitest";
import * as store from "../../store/index.ts";
import { del, put } from "../../store/testing/requests.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";

const LARGE = "v".repeat(600_000);

test.each([
  // It does not read these values at all.
  ["large values of other keys", Array.from({ length: 20 }, () => put("other", LARGE)), 1],
  // Two values are more than the limit: each with the one that it replaces.
  ["large values that its filter leaves out", Array.from({ length: 20 }, () => put("key", LARGE)), 20],
  ["many changes of other keys", Array.from({ length: 4_500 }, () => put("other", "v")), 5],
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
