/** Answers that are larger than the memory for them. */

import { once } from "node:events";
import { connect } from "node:http2";
import type { ClientHttp2Stream } from "node:http2";
import { isDeepStrictEqual } from "node:util";
import { afterEach, expect, test, vi } from "vitest";
import { del, put, txn } from "../store/testing/requests.ts";
import * as blocks from "./answer-block.ts";
import { loadDefinition } from "./definition.ts";
import { PLACES } from "./long-reads.ts";
import { ApiClient } from "./testing/client.ts";
import { openGrpcJs } from "./testing/grpc-js.ts";
import { serve } from "./testing/serve.ts";
import { useSlowClock } from "./testing/slow-clock.ts";
import type { Served } from "./testing/serve.ts";
import { framed } from "./transport/frames.ts";
import { openHttp2 } from "./transport/http2.ts";

const definition = loadDefinition();
const KEYS = Array.from({ length: 30 }, (_, at) => `large/${at + 10}`);
const ROOM = { answerBytes: 512 * 1024 };

const open: Served[] = [];
afterEach(async () => {
  for (const served of open.splice(0)) {
    await served.close();
    expect(served.faults).toEqual([]);
    await expect.poll(() => served.backend.listeners).toBe(0);
  }
});

async function filled(...args: Parameters<typeof serve>): Promise<Served> {
  const served = await serve(...args);
  open.push(served);
  served.backend.apply(KEYS.map((key, at) => put(key, String((at * 7) % 10).padEnd(90_000, "v"))));
  served.backend.apply([txn(KEYS.slice(0, 10).map((key) => put(key, "small"))), del("large/12")]);
  return served;
}

const all = { key: Buffer.from("large/"), range_end: Buffer.from("large0") };
const exists = { key: Buffer.from("large/10"), target: "VERSION", result: "EQUAL", version: 2 };
const inner = { compare: [exists], success: [{ request_range: all }], failure: [] };

const REQUESTS: readonly (readonly [string, "Range" | "Txn", object])[] = [
  ["a range", "Range", all],
  ["one with a limit", "Range", { ...all, limit: 25 }],
  ["the order of keys reversed", "Range", { ...all, sort_order: "DESCEND" }],
  ["the order of values, and a limit", "Range", { ...all, sort_order: "ASCEND", sort_target: "VALUE", limit: 25 }],
  ["a target without an order", "Range", { ...all, sort_target: "VERSION", limit: 25 }],
  ["an older revision", "Range", { ...all, revision: 31 }],
  ["a filter", "Range", { ...all, min_mod_revision: 14 }],
  [
    "single keys",
    "Txn",
    { success: [...KEYS, "missing"].map((key) => ({ request_range: { key: Buffer.from(key) } })) },
  ],
  [
    "transactions",
    "Txn",
    {
      compare: [exists],
      success: [
        { request_txn: inner },
        { request_range: { ...all, revision: 20, sort_order: "DESCEND", sort_target: "MOD" } },
        { request_range: { ...all, count_only: true } },
      ],
    },
  ],
];

test.each([
  ["http2", openHttp2],
  ["grpc-js", openGrpcJs],
])("are the same as with enough memory, over %s", async (_, transport) => {
  const [small, large] = [await filled(ROOM, transport), await filled({}, transport)];
  const clients = [new ApiClient(small.address), new ApiClient(large.address)] as const;
  try {
    for (const [name, method, request] of REQUESTS) {
      const [answer, expected] = await Promise.all(clients.map((client) => client.call("KV", method, request)));
      const message = definition.KV[method]?.responseSerialize(answer ?? {});
      expect(message?.length, name).toBeGreaterThan(ROOM.answerBytes);
      // Much faster than a comparison by vitest.
      expect(isDeepStrictEqual(answer, expected), name).toBe(true);
    }
  } finally {
    for (const client of clients) client.close();
  }
});

/** A client that reads nothing of an answer until it wants to. */
function requested({ address }: Served, request: object): { stream: ClientHttp2Stream; end: () => void } {
  const session = connect(`http://${address}`);
  const stream = session.request({
    ":method": "POST",
    ":path": "/etcdserverpb.KV/Range",
    "content-type": "application/grpc",
  });
  stream.on("error", () => undefined);
  stream.end(framed(definition.KV["Range"]?.requestSerialize(request) ?? Buffer.alloc(0)));
  return { stream, end: () => session.destroy() };
}

test.each([{}, { sort_order: "DESCEND" }])(
  "keep their revision for a slow client, whatever is compacted (%o)",
  async (order) => {
    const served = await filled(ROOM);
    const { listeners } = served.backend;
    const { stream, end } = requested(served, { ...all, ...order });
    try {
      await once(stream, "response");
      // The member waits for the client, and no longer keeps the store as it was.
      await expect.poll(() => served.backend.listeners).toBe(listeners + 1);
      const revision = served.backend.store().revision;
      served.backend.apply([
        put("large/20", "new"),
        del("large/", "large0"),
        { type: "compact", revision: revision + 2 },
      ]);
      served.backend.apply([put("large/30", "new")]);
      const pieces: Buffer[] = [];
      stream.on("data", (piece: Buffer) => void pieces.push(piece));
      await once(stream, "end");
      const answer = definition.KV["Range"]?.responseDeserialize(Buffer.concat(pieces).subarray(5));
      const client = new ApiClient((await filled()).address);
      const expected = await client.call("KV", "Range", { ...all, ...order }).finally(() => client.close());
      expect(isDeepStrictEqual(answer, expected)).toBe(true);
    } finally {
      end();
    }
  },
);

test.each([ROOM, {}])("end if the client does not read (%o)", async (room) => {
  const { stream, end } = requested(await filled({ ...room, unreadMs: 50 }), all);
  await expect.poll(() => stream.rstCode).toBe(2);
  end();
});

test("have no more memory than allowed if clients take them slowly", async () => {
  const served = await filled({ answerBytes: 4 * 1024 ** 2 });
  const { listeners } = served.backend;
  const waiting = Array.from({ length: 4 }, () => requested(served, all));
  try {
    // Two of them fit into memory. The others are read while they are sent, and follow the store.
    await expect.poll(() => served.backend.listeners).toBe(listeners + 2);
  } finally {
    for (const { end } of waiting) end();
  }
});

test.each<[string, "Range" | "Txn", object]>([
  ["a range", "Range", all],
  ["one that is sorted", "Range", { ...all, sort_order: "DESCEND" }],
  ["a transaction", "Txn", inner],
])("know their keys and the size of all answers when they get their memory: %s", async (_, method, request) => {
  const served = await filled();
  served.backend.apply(KEYS.slice(1, 10).map((key) => put(key, "v".repeat(90_000))));
  const client = new ApiClient(served.address);
  const collected = vi.spyOn(blocks, "collected");
  const waiting = requested(served, all);
  try {
    await once(waiting.stream, "response");
    await client.call("KV", method, request);
    const [, { bytes, keys, allBytes } = { bytes: 0, keys: 0, allBytes: 0 }] = collected.mock.calls[1] ?? [];
    expect([keys, Math.round(bytes / 1e6), Math.round(allBytes / bytes)]).toEqual([30, 3, 2]);
  } finally {
    collected.mockRestore();
    waiting.end();
    client.close();
  }
});

test("are sent a few at a time, but clients that don't read keep no other waiting", async () => {
  const served = await filled(ROOM);
  useSlowClock();
  const { listeners } = served.backend;
  const waiting = Array.from({ length: PLACES + 1 }, () => requested(served, all));
  try {
    await Promise.all(waiting.map(({ stream }) => once(stream, "response")));
    // The last one has got the place of one that follows the store.
    expect(served.backend.listeners).toBeGreaterThan(listeners);
  } finally {
    for (const { end } of waiting) end();
  }
});

test("leave a request its checks if others have taken all memory", async () => {
  const served = await filled(ROOM);
  served.backend.apply([{ type: "compact", revision: 31 }]);
  const client = new ApiClient(served.address);
  // Each of them has a part of the memory to sort its answer.
  const waiting = Array.from({ length: 4 }, () => requested(served, { ...all, sort_order: "DESCEND" }));
  try {
    await Promise.all(waiting.map(({ stream }) => once(stream, "response")));
    const errors = [
      [30, "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted"],
      [99, "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision"],
    ] as const;
    for (const [revision, error] of errors) {
      const range = { key: Buffer.from("large/20"), revision };
      await expect(client.call("KV", "Range", range)).rejects.toThrow(error);
      await expect(client.call("KV", "Txn", { success: [{ request_range: range }] })).rejects.toThrow(error);
    }
  } finally {
    client.close();
    for (const { end } of waiting) end();
  }
});

test("leave other calls their turns", async () => {
  const served = await filled(ROOM);
  for (let from = 0; from < 20_000; from += 10_000)
    served.backend.apply([
      txn(Array.from({ length: 10_000 }, (_, at) => put(`many/${from + at}`, "v".repeat(at % 100)))),
    ]);
  const client = new ApiClient(served.address);
  try {
    const request = { key: all.key, range_end: Buffer.from("n"), sort_target: "VALUE", sort_order: "ASCEND" };
    useSlowClock();
    const { stream, end } = requested(served, request);
    let isAnswered = false;
    stream.once("response", () => (isAnswered = true));
    let puts = 0;
    for (; !isAnswered; puts++) await client.call("KV", "Put", { key: Buffer.from("other") });
    end();
    expect(puts).toBeGreaterThan(10);
  } finally {
    client.close();
  }
});
