/** The services as JSON. The expected answers are those of etcd 3.4.23. */

import { afterEach, beforeEach, expect, test } from "vitest";
import { serve } from "../testing/serve.ts";
import { methods } from "../testing/definitions.ts";
import type { Served } from "../testing/serve.ts";
import { ask } from "../testing/web.ts";
import { PATHS } from "./paths.ts";

let served: Served;
beforeEach(async () => {
  served = await serve();
});
afterEach(async () => {
  await served.close();
  expect(served.faults).toEqual([]);
});

const ids = '"cluster_id":"14841639068965178418","member_id":"10276657743932975437"';
const header = (revision: number): string => `{${ids},"revision":"${revision}","raft_term":"2"}`;

/** The status and the body of an answer. */
async function answerTo(path: string, body: string, method = "POST"): Promise<string> {
  const { status, body: answer } = await ask(served.address, path, method === "POST" ? body : null, { method });
  return `${status} ${answer}`;
}

test("keys are written, read and deleted", async () => {
  expect(await answerTo("/v3/kv/put", '{"key":"Zm9v","value":"YmFy"}')).toBe(`200 {"header":${header(2)}}`);
  const before = '{"key":"Zm9v","create_revision":"2","mod_revision":"2","version":"1","value":"YmFy"}';
  const put = '{"key":"Zm9v","value":"YmF6","prev_kv":true}';
  expect(await answerTo("/v3/kv/put", put)).toBe(`200 {"header":${header(3)},"prev_kv":${before}}`);
  const kv = '{"key":"Zm9v","create_revision":"2","mod_revision":"3","version":"2","value":"YmF6"}';
  const found = `200 {"header":${header(3)},"kvs":[${kv}],"count":"1"}`;
  expect(await answerTo("/v3/kv/range", '{"key":"Zm9v"}')).toBe(found);
  expect(await answerTo("/v3beta/kv/range", '{"key":"Zm9v","sort_order":"DESCEND","limit":1}')).toBe(found);
  expect(await answerTo("/v3/kv/range", '{"key":"Zm9v\\n","sortOrder":2,"limit":"1","other":[]} and more')).toBe(found);
  const txn =
    '{"compare":[{"target":"VERSION","key":"Zm9v","version":"0"}],"failure":[{"request_range":{"key":"Zm9v"}}]}';
  expect(await answerTo("/v3/kv/txn", txn)).toBe(
    `200 {"header":${header(3)},"responses":[{"response_range":{"header":{"revision":"3"},"kvs":[${kv}],"count":"1"}}]}`,
  );
  expect(await answerTo("/v3/kv/deleterange", '{"key":"Zm9v","prev_kv":true}')).toBe(
    `200 {"header":${header(4)},"deleted":"1","prev_kvs":[${kv}]}`,
  );
  expect(served.calls).toContain("KV/Txn OK");
});

test("ids keep all their digits, with and without quotes", async () => {
  const granted = `200 {"header":${header(1)},"ID":"7587848390130812170","TTL":"100"}`;
  expect(await answerTo("/v3/lease/grant", '{"TTL":100,"ID":7587848390130812170}')).toBe(granted);
  expect(await answerTo("/v3/kv/lease/leases", "")).toBe(
    `200 {"header":${header(1)},"leases":[{"ID":"7587848390130812170"}]}`,
  );
  expect(await answerTo("/v3/lease/timetolive", '{"ID":"7587848390130812170","keys":true}')).toBe(
    `200 {"header":${header(1)},"ID":"7587848390130812170","TTL":"100","grantedTTL":"100"}`,
  );
  expect(await answerTo("/v3/lease/timetolive", '{"ID":5}')).toBe(`200 {"header":${header(1)},"ID":"5","TTL":"-1"}`);
  expect(await answerTo("/v3/cluster/member/list", "{}")).toBe(
    `200 {"header":${header(1)},"members":[{"ID":"10276657743932975437","name":"one",` +
      '"peerURLs":["http://127.0.0.1:2380"],"clientURLs":["http://127.0.0.1:2379"]}]}',
  );
});

const failed = (status: number, code: number, text: string): string =>
  `${status} ${JSON.stringify({ error: text, message: text, code })}`;

test.each([
  ["range", "", failed(400, 3, "etcdserver: key is not provided")],
  ["range", "null", failed(400, 3, "etcdserver: key is not provided")],
  [
    "range",
    '{"key":"YQ==","revision":"100"}',
    failed(400, 11, "etcdserver: mvcc: required revision is a future revision"),
  ],
  ["range", '{"key":"Z"}', failed(400, 3, "illegal base64 data at input byte 0")],
  ["range", '{"key":"Zm?!"}', failed(400, 3, "illegal base64 data at input byte 2")],
  ["range", '{"sort_order":"NO"}', failed(400, 3, 'unknown value "NO" for enum etcdserverpb.RangeRequest_SortOrder')],
  ["lease/revoke", '{"ID":1}', failed(404, 5, "etcdserver: requested lease not found")],
])("/v3/kv/%s with %s fails as in etcd", async (path, body, expected) => {
  expect(await answerTo(`/v3/kv/${path}`, body)).toBe(expected);
});

test.each([
  "x",
  "[]",
  '{"key":',
  '{"key":5}',
  '{"limit":"a"}',
  '{"limit":1.5}',
  '{"limit":[5]}',
  '{"limit":{"toString":5}}',
  '{"sort_order":2147483648}',
  '{"limit":"9223372036854775808"}',
  '{"serializable":"true"}',
])("the request %s is refused", async (body) => {
  expect(await answerTo("/v3/kv/range", body)).toMatch(/^400 .*"code":3}$/);
  expect(served.calls).toEqual(["KV/Range INVALID_ARGUMENT"]);
});

test("other paths and methods", async () => {
  expect(await answerTo("/v3/kv/guess", "{}")).toBe("404 Not Found\n");
  expect(await answerTo("/v3/kv/range/", "{}")).toBe("404 Not Found\n");
  expect(await answerTo("/metrics", "", "GET")).toBe("404 404 page not found\n");
  expect(await answerTo("/v3/kv/range", "", "GET")).toBe("405 Method Not Allowed\n");
  expect(await answerTo("/version", "", "GET")).toBe('200 {"etcdserver":"3.4.0","etcdcluster":"3.4.0"}');
  expect(await answerTo("/health", "", "GET")).toBe('200 {"health":"true"}');
  served.backend.lead(null);
  expect(await answerTo("/health?serializable=true", "", "GET")).toBe('200 {"health":"true"}');
  expect(await answerTo("/health", "", "GET")).toBe('503 {"health":"false","reason":"RAFT NO LEADER"}');
});

test("metadata and deadlines are headers", async () => {
  served.backend.lead(null);
  const headers = { "Grpc-Metadata-hasleader": "true" };
  const { status, body } = await ask(served.address, "/v3/kv/range", '{"key":"YQ=="}', { headers });
  expect(`${status} ${body}`).toBe(failed(503, 14, "etcdserver: no leader"));
  served.backend.gate = new Promise(() => undefined);
  const late = await ask(served.address, "/v3/kv/put", '{"key":"YQ=="}', { headers: { "Grpc-Timeout": "10m" } });
  expect(`${late.status} ${late.body}`).toBe(failed(504, 4, "context deadline exceeded"));
});

test("nothing changes for a web page, unless --cors allows it", async () => {
  const put = async (address: string, origin: string, method = "POST"): Promise<number> => {
    const headers = { origin, "content-type": "text/plain" };
    return (await ask(address, "/v3/kv/put", '{"key":"YQ=="}', { headers, method })).status;
  };
  expect(await put(served.address, "http://127.0.0.1:2379")).toBe(403);
  expect(await put(served.address, "null")).toBe(403);
  expect(await put(served.address, "https://a.example", "OPTIONS")).toBe(403);
  expect(served.calls).toEqual([]);
  const other = await serve({ cors: ["https://a.example"] });
  expect(await put(other.address, "https://a.example", "OPTIONS")).toBe(200);
  expect(await put(other.address, "https://a.example")).toBe(200);
  expect(await put(other.address, "https://b.example")).toBe(403);
  expect(other.calls).toEqual(["KV/Put OK"]);
  await other.close();
  const open = await serve({ cors: ["*"] });
  expect(await put(open.address, "https://b.example")).toBe(200);
  await open.close();
});

test("without the gateway, only questions about the member are answered", async () => {
  const other = await serve({ gateway: false });
  expect((await ask(other.address, "/v3/kv/range", '{"key":"YQ=="}')).status).toBe(404);
  expect((await ask(other.address, "/version", null, { method: "GET" })).status).toBe(200);
  await other.close();
});

test("every method has a path", () => {
  const called = new Set(PATHS.values());
  const names = methods.map(([service, method]) => `/${service}/${method}`);
  // `/health` is there in its place.
  expect(names.filter((name) => !called.has(name))).toEqual([
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
  ]);
  expect([...called].filter((name) => !names.includes(name))).toEqual([]);
});

test("answers that have no room in memory are sent while they are read", async () => {
  const other = await serve({ answerBytes: 10_000 });
  for (let n = 0; n < 2_000; n++) {
    const put = { type: "put", lease: "0", prevKv: false, ignoreValue: false, ignoreLease: false } as const;
    other.backend.apply([{ ...put, key: `key ${n}`, value: "value" }]);
  }
  const range = '{"key":"AA==","range_end":"AA=="}';
  const { body, headers } = await ask(other.address, "/v3/kv/range", range);
  expect(headers["content-length"]).toBeUndefined();
  expect(JSON.parse(body)).toMatchObject({ count: "2000", kvs: { length: 2_000 } });
  expect(JSON.parse(body).kvs[7]).toMatchObject({ key: Buffer.from("key 1003").toString("base64") });
  await other.close();
});
