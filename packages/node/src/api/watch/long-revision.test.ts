/** One revision with more data than fits into a small response. */

import { afterEach, beforeEach, expect, test } from "vitest";
import { ApiClient } from "../testing/client.ts";
import type { ApiStream } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";
import type { Served } from "../testing/serve.ts";
import { Joiner } from "./batch.ts";

const KEYS = 60;
const VALUE_BYTES = 60_000;
const valueOf = (at: number): string => String(at % 10).repeat(VALUE_BYTES);
/** Only responses with all values are longer. */
const RESPONSE_BYTES = (KEYS * VALUE_BYTES) / 2;

let served: Served;
let client: ApiClient;
beforeEach(async () => {
  served = await serve({ maxRequestBytes: 500_000 });
  client = new ApiClient(served.address);
});
afterEach(async () => {
  client.close();
  await served.close();
  expect(served.faults).toEqual([]);
});

type Event = { readonly kv: { readonly key: Buffer }; readonly prev_kv: { readonly value: Buffer } | null };
type Response = {
  readonly canceled: boolean;
  readonly cancel_reason: string;
  readonly fragment: boolean;
  readonly events: readonly Event[];
};

function eventsIn(watch: ApiStream): readonly Response[] {
  return (watch.responses as readonly Response[]).filter(({ events }) => events.length > 0);
}

/** As in `k10=0`, with the first byte of the value before, if it has the right length. */
function told(watch: ApiStream): readonly string[] {
  return eventsIn(watch)
    .flatMap(({ events }) => events)
    .map(({ kv, prev_kv }) => {
      const value = prev_kv?.value ?? Buffer.alloc(0);
      return `${kv.key.toString()}=${value.length === VALUE_BYTES ? String.fromCharCode(value[0] ?? 0) : value.length}`;
    });
}

async function watching(options: object): Promise<ApiStream> {
  const watch = client.stream("Watch", "Watch");
  watch.send({ create_request: { key: Buffer.from("k"), range_end: Buffer.from("l"), ...options } });
  await watch.take(1);
  return watch;
}

function put(at: number) {
  const options = { lease: "0", prevKv: false, ignoreValue: false, ignoreLease: false };
  return { type: "put", key: `k${10 + at}`, value: valueOf(at), ...options } as const;
}

/** The store begins with revision 1. */
const DELETED_AT = KEYS + 2;

function putAndDelete(): void {
  served.backend.apply(Array.from({ length: KEYS }, (_, at) => put(at)));
  served.backend.apply([{ type: "deleteRange", key: "k", rangeEnd: "l", prevKv: false }]);
}

const PUT_FILTER = { filters: ["NOPUT"] };
const ALL = Array.from({ length: KEYS }, (_, at) => `k${10 + at}=${at % 10}`);

test("all events of a revision reach each watcher with the values before, whole or in fragments", async () => {
  const whole = [await watching({ ...PUT_FILTER, prev_kv: true }), await watching({ ...PUT_FILTER, prev_kv: true })];
  const divided = await watching({ ...PUT_FILTER, prev_kv: true, fragment: true });
  const plain = await watching(PUT_FILTER);
  putAndDelete();
  for (const watch of [...whole, divided, plain]) await watch.until(() => told(watch).length === KEYS);
  for (const watch of whole) expect([eventsIn(watch).length, told(watch)]).toEqual([1, ALL]);
  expect(told(divided)).toEqual(ALL);
  expect(eventsIn(divided).map(({ fragment }) => fragment)).toEqual([...Array.from({ length: 7 }, () => true), false]);
  expect(told(plain)).toEqual(ALL.map((event) => event.replace(/=.*/, "=0")));
  for (const watch of [...whole, divided, plain]) watch.cancel();
});

test("a watch of which clients could not take the response is cancelled, with the ways to go on", async () => {
  await served.close();
  served = await serve({ maxRequestBytes: 500_000, maxWatchResponseBytes: RESPONSE_BYTES });
  client = new ApiClient(served.address);
  const whole = await watching({ ...PUT_FILTER, prev_kv: true });
  const divided = await watching({ ...PUT_FILTER, prev_kv: true, fragment: true });
  const plain = await watching(PUT_FILTER);
  putAndDelete();
  // This one catches up.
  const late = await watching({ ...PUT_FILTER, prev_kv: true, start_revision: DELETED_AT });
  for (const watch of [whole, late]) {
    await watch.take(2);
    expect(watch.responses[1]).toMatchObject({
      header: { revision: String(DELETED_AT) },
      canceled: true,
      cancel_reason: expect.stringContaining(`watch again from ${DELETED_AT + 1}, or with fragments`),
    });
  }
  for (const watch of [divided, plain]) await watch.until(() => told(watch).length === KEYS);
  expect(served.watches()).toMatchObject({ watchers: 2 });
  for (const watch of [whole, late, divided, plain]) watch.cancel();
  await expect.poll(() => served.watches()).toMatchObject({ streams: 0, watchers: 0 });
});

test("a watch gets a deletion of more keys than a call can have arguments", async () => {
  const count = 140_000;
  for (let from = 0; from < count; from += 10_000) {
    const success = Array.from({ length: 10_000 }, (_, at) => ({ ...put(0), key: `k${1e6 + from + at}`, value: "" }));
    served.backend.apply([{ type: "txn", compare: [], success, failure: [] }]);
  }
  const watch = await watching({ fragment: true });
  served.backend.apply([{ type: "deleteRange", key: "k", rangeEnd: "l", prevKv: false }]);
  await watch.until(() => eventsIn(watch).at(-1)?.fragment === false);
  expect(eventsIn(watch).reduce((sum, { events }) => sum + events.length, 0)).toBe(count);
  watch.cancel();
});

test("fragments are small if requests have to be", async () => {
  await served.close();
  served = await serve({ maxRequestBytes: 10_000 });
  client = new ApiClient(served.address);
  const watch = await watching({ ...PUT_FILTER, prev_kv: true, fragment: true });
  const keys = Array.from({ length: 100 }, (_, at) => ({ ...put(at), value: "v".repeat(1_000) }));
  served.backend.apply([...keys, { type: "deleteRange", key: "k", rangeEnd: "l", prevKv: false }]);
  await watch.until(() => told(watch).length === keys.length);
  expect(Math.max(...eventsIn(watch).map(({ events }) => events.length))).toBeLessThan(10);
  watch.cancel();
});

test("watchers with equal events share them, whichever others there are", () => {
  const joiner = new Joiner(10);
  const [some, others] = [0, 1].map((byte) =>
    Array.from({ length: 8 }, () => ({ revision: 2, bytes: new Uint8Array(4).fill(byte) })),
  );
  const first = joiner.joined(some ?? []);
  expect(first.map(({ bytes }) => bytes.length)).toEqual([8, 8, 8, 8]);
  expect(joiner.joined(others ?? [])).not.toBe(first);
  expect(joiner.joined([...(some ?? [])])).toBe(first);
});
