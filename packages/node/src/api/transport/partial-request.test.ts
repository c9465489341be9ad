/** Requests that have arrived in part share their memory, whatever their connection and form. */

import { once } from "node:events";
import { connect } from "node:http2";
import type { ClientHttp2Stream, IncomingHttpHeaders } from "node:http2";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadDefinition } from "../definition.ts";
import type { ApiLimits } from "../member.ts";
import { serve } from "../testing/serve.ts";
import { ask, open } from "../testing/web.ts";
import type { ArrivalRoom } from "./arrival-room.ts";
import { framed } from "./frames.ts";
import { PartialRequest } from "./partial-request.ts";

const PUT = "/etcdserverpb.KV/Put";
const OK = "0";
const REFUSED = "8 etcdserver: too many requests";
const LONG_BYTES = 30_000;
const BEGUN_BYTES = 20_000;

const method = loadDefinition().KV["Put"];

function putOf(bytes: number): Buffer {
  if (method === undefined) throw new Error("KV has no method Put.");
  return framed(method.requestSerialize({ key: Buffer.from("k"), value: Buffer.alloc(bytes) }));
}

function jsonPutOf(bytes: number): string {
  return JSON.stringify({ key: "aw==", value: Buffer.alloc(bytes).toString("base64") });
}

type Call = { readonly stream: ClientHttp2Stream; readonly status: Promise<string>; close(): void };

/** A member that has room for only one incomplete request. */
async function started(limits: Partial<ApiLimits> = {}) {
  const served = await serve({ arrivingBytes: 1, ...limits });
  const { address } = served;
  onTestFinished(async () => {
    await served.close();
    expect(served.faults).toEqual([]);
  });

  /** Begins a call on a connection of its own. Resolves when the member has read the bytes. */
  const begin = async (bytes: Buffer, path = PUT, headers = {}): Promise<Call> => {
    const session = connect(`http://${address}`).on("error", () => undefined);
    onTestFinished(() => session.destroy());
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      ...headers,
    });
    const status = new Promise<string>((resolve) => {
      const take = ({ "grpc-status": code, "grpc-message": text = "" }: IncomingHttpHeaders): void => {
        if (code !== undefined) resolve(`${String(code)} ${String(text)}`.trim());
      };
      stream.on("response", take).on("trailers", take);
    });
    stream.on("error", () => undefined).resume();
    await new Promise((resolve) => stream.write(bytes, resolve));
    await new Promise((resolve) => session.ping(resolve));
    return { stream, status, close: () => session.destroy() };
  };

  /** Sends a put in two parts, so that the member has to keep the first. */
  const put = async (bytes: number): Promise<string> => {
    const request = putOf(bytes);
    const { stream, status } = await begin(request.subarray(0, -1));
    stream.end(request.subarray(-1));
    return await status;
  };
  return { address, begin, put };
}

const begun = putOf(LONG_BYTES).subarray(0, BEGUN_BYTES);

test("a long request without room is refused, a short one is not, and the one with room goes on", async () => {
  const { address, begin, put } = await started();
  const first = await begin(begun);
  expect(await put(LONG_BYTES)).toBe(REFUSED);
  expect(await put(4_090)).toBe(OK);
  const refused = await ask(address, "/v3/kv/put", jsonPutOf(LONG_BYTES));
  expect([refused.status, JSON.parse(refused.body).message]).toEqual([429, "etcdserver: too many requests"]);
  expect((await ask(address, "/v3/kv/put", jsonPutOf(4_090))).status).toBe(200);

  first.stream.end(putOf(LONG_BYTES).subarray(BEGUN_BYTES));
  expect(await first.status).toBe(OK);
  expect(await put(LONG_BYTES)).toBe(OK);
});

test.for<readonly [string, string, (call: Call) => void]>([
  ["is reset", PUT, ({ stream }) => void stream.destroy(new Error("given up"))],
  ["loses its connection", PUT, (call) => call.close()],
  ["ends within its message", PUT, ({ stream }) => void stream.end()],
  ["is a stream that loses its connection", "/etcdserverpb.Watch/Watch", (call) => call.close()],
])("the room is free again after a call that %s", async ([, path, end]) => {
  const { begin, put } = await started();
  const call = await begin(begun, path);
  expect(await put(LONG_BYTES)).toBe(REFUSED);
  end(call);
  await expect.poll(() => put(LONG_BYTES)).toBe(OK);
});

test("the room is free again after a call's deadline", async () => {
  const { begin, put } = await started();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const call = await begin(begun, PUT, { "grpc-timeout": "1S" });
  expect(await put(LONG_BYTES)).toBe(REFUSED);
  vi.advanceTimersByTime(2_000);
  expect(await call.status).toBe("4 context deadline exceeded");
  expect(await put(LONG_BYTES)).toBe(OK);
});

test("a body of JSON takes room until its client is gone", async () => {
  const { address, put } = await started();
  const [request, answered] = open(address, "/v3/kv/put", { headers: { expect: "100-continue" } });
  answered.catch(() => undefined);
  await once(request, "continue");
  await new Promise((resolve) => request.write(jsonPutOf(LONG_BYTES).slice(0, BEGUN_BYTES), resolve));
  // The member reads the body before it has accepted and answered another connection.
  await ask(address, "/version", null, { method: "GET" });
  expect(await put(LONG_BYTES)).toBe(REFUSED);
  request.destroy();
  await expect.poll(() => put(LONG_BYTES)).toBe(OK);
});

test("a stalled request is refused when another one needs its room", async () => {
  const { begin, put } = await started({ unreadMs: 0 });
  const stalled = await begin(begun);
  expect(await put(LONG_BYTES)).toBe(OK);
  expect(await stalled.status).toBe(REFUSED);
});

test("a short part has its own memory, since it would keep all of Node's pool", () => {
  const request = new PartialRequest({} as ArrivalRoom, () => undefined);
  request.add(Buffer.of(1, 2, 3), 5);
  expect([[...request.bytes], request.bytes.buffer.byteLength]).toEqual([[1, 2, 3], 5]);
});
