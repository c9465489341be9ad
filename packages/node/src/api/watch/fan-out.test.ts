/** One revision for several watchers, some of which get the same bytes: each receives its own events under its own id. */

import { afterEach, beforeEach, expect, test } from "vitest";
import { ApiClient } from "../testing/client.ts";
import type { ApiStream } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";
import type { Served } from "../testing/serve.ts";

let served: Served;
let client: ApiClient;
beforeEach(async () => {
  served = await serve();
  client = new ApiClient(served.address);
});
afterEach(async () => {
  client.close();
  await served.close();
});

type Told = {
  readonly watch_id: string;
  readonly events: readonly { readonly kv: { readonly key: Buffer } }[];
};

function isTold(response: unknown): response is Told {
  return typeof response === "object" && response !== null && "events" in response && "watch_id" in response;
}

/** As in `0: a b`. */
function told(watch: ApiStream): readonly string[] {
  const found = watch.responses.filter(isTold).filter(({ events }) => events.length > 0);
  return found.map(({ watch_id, events }) => `${watch_id}: ${events.map(({ kv }) => kv.key.toString()).join(" ")}`);
}

async function watching(...keys: readonly string[]): Promise<ApiStream> {
  const watch = client.stream("Watch", "Watch");
  for (const key of keys) {
    const rangeEnd = key === "" ? "\0" : "";
    watch.send({ create_request: { key: Buffer.from(key), range_end: Buffer.from(rangeEnd) } });
  }
  await watch.take(keys.length);
  return watch;
}

test("events of one revision reach the right watchers, whatever others watch", async () => {
  const watches = [];
  for (const keys of [["a"], ["a"], ["b"], ["", "a"], ["a", "a"]]) watches.push(await watching(...keys));
  const put = (key: string) =>
    ({ type: "put", key, value: "1", lease: "0", prevKv: false, ignoreValue: false, ignoreLease: false }) as const;
  served.backend.apply([{ type: "txn", compare: [], success: [put("a"), put("b")], failure: [] }]);
  const expected = [["0: a"], ["0: a"], ["0: b"], ["0: a b", "1: a"], ["0: a", "1: a"]];
  for (const [at, watch] of watches.entries()) {
    await watch.until(() => told(watch).length >= (expected[at]?.length ?? 0));
    expect([...told(watch)].sort()).toEqual(expected[at]);
    watch.cancel();
  }
});

test("a revision with very many events is one response, also for watchers that come while it is delivered, or later", async () => {
  const count = 20_000;
  const put = (key: string) =>
    ({ type: "put", key, value: "1", lease: "0", prevKv: false, ignoreValue: false, ignoreLease: false }) as const;
  served.backend.apply(Array.from({ length: count }, (_, at) => put(`k${at}`)));
  const before = await watching("");
  served.backend.apply([{ type: "deleteRange", key: "k", rangeEnd: "l", prevKv: false }]);
  served.backend.apply([put("last")]);
  const during = client.stream("Watch", "Watch");
  const all = { key: Buffer.from("\0"), range_end: Buffer.from("\0") };
  during.send({ create_request: all });
  during.send({ create_request: { ...all, start_revision: count + 2 } });
  await during.until(() => told(during).length >= 2);
  await before.until(() => told(before).length >= 2);
  served.backend.apply([put("later")]);
  await during.until(() => told(during).length >= 4);
  await before.until(() => told(before).length >= 3);
  const deleted = Array.from({ length: count }, (_, at) => `k${at}`)
    .sort()
    .join(" ");
  expect(told(before)).toEqual([`0: ${deleted}`, "0: last", "0: later"]);
  expect([...told(during)].sort()).toEqual(["0: later", `1: ${deleted}`, "1: last", "1: later"]);
  before.cancel();
  during.cancel();
});
