/** Messages as JSON and back. */

import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { memoryShares } from "../../memory.ts";
import { encoder } from "../codec.ts";
import { filled, methods } from "../testing/definitions.ts";
import { unlimitedRequest } from "../testing/unlimited.ts";
import { bytesOfJson } from "./from-json.ts";
import { JsonValues } from "./json-values.ts";
import { longJsonOf } from "./long-json.ts";
import { shapeOf } from "./shapes.ts";
import { jsonOf } from "./to-json.ts";

const types = [...new Set(methods.flatMap(([, , request, response]) => [request, response]))];

test.each(types.map((type) => [type.fullName.slice(1), type] as const))("%s is the same after JSON", (name, type) => {
  // The largest oneof has five fields.
  for (let choice = 0; choice < 5; choice++) {
    const bytes = type.encode(filled(type, 3, choice)).finish();
    const json = jsonOf(shapeOf(name), [bytes]);
    expect(Buffer.from(bytesOfJson(shapeOf(name), json))).toEqual(Buffer.from(bytes));
  }
});

test.each([
  ["TxnRequest", '{"success":[{"request_put":{},"request_range":{}}]}', "request_put and request_range"],
  ["TxnRequest", '{"failure":[{"request_put":{},"requestPut":{}}]}', "request_put and requestPut"],
  ["TxnRequest", '{"compare":[{"version":0,"mod_revision":5}]}', "version and mod_revision"],
  ["WatchRequest", '{"create_request":{},"cancel_request":{}}', "create_request and cancel_request"],
])("a %s with two fields of one oneof is refused: %s", (name, json, fields) => {
  expect(() => bytesOfJson(shapeOf(`etcdserverpb.${name}`), json)).toThrow(`can have only one of ${fields}`);
});

test("a field of a oneof that is null counts as left out", () => {
  const shape = shapeOf("etcdserverpb.RequestOp");
  const json = '{"request_range":null,"request_put":{},"request_txn":null}';
  expect(jsonOf(shape, [bytesOfJson(shape, json)])).toBe('{"request_put":{}}');
});

test("bytes may be in either alphabet of base64, with or without padding", () => {
  const shape = shapeOf("etcdserverpb.PutRequest");
  const read = (key: string): string => jsonOf(shape, [bytesOfJson(shape, JSON.stringify({ key }))]);
  for (const key of ["+/8=", "+/8", "-_8=", "-_8", "-_\n8"]) expect(read(key)).toBe('{"key":"+/8="}');
  for (const key of ["/w==", "/w", "_w==", "_w"]) expect(read(key)).toBe('{"key":"/w=="}');
  for (const key of ["+_8=", "_", "_===", "_w=", "-_8==", "-_-_=", "_w==_w==", "_ w"]) {
    expect(() => read(key)).toThrow("illegal base64 data");
  }
});

test("64-bit integers keep their value and sign", () => {
  const shape = shapeOf("etcdserverpb.LeaseGrantRequest");
  for (const value of ["-9223372036854775808", "-1", "4294967296", "9223372036854775807"]) {
    for (const written of [value, `"${value}"`]) {
      expect(jsonOf(shape, [bytesOfJson(shape, `{"TTL":${written}}`)])).toBe(`{"TTL":"${value}"}`);
    }
  }
  const unsigned = shapeOf("etcdserverpb.MemberRemoveRequest");
  const json = '{"ID":"18446744073709551615"}';
  expect(jsonOf(unsigned, [bytesOfJson(unsigned, json)])).toBe(json);
  expect(() => bytesOfJson(unsigned, '{"ID":-1}')).toThrow("ID has to be an integer of the type uint64, not -1");
});

test("numbers within texts stay as they are", () => {
  const shape = shapeOf("etcdserverpb.AuthenticateRequest");
  const json = String.raw`{"name":"\": 12345678901234567890","password":"[12345678901234567890"}`;
  expect(jsonOf(shape, [bytesOfJson(shape, json)])).toBe(json);
});

test("no wrong request takes long to refuse", () => {
  const shape = shapeOf("etcdserverpb.LeaseGrantRequest");
  const quotes = '\\"'.repeat(500_000);
  expect(() => bytesOfJson(shape, `{"ID":1234567890123456,"a":"${quotes}`)).toThrow("JSON");
  expect(() => bytesOfJson(shape, `{"ID":${"9".repeat(1_000_000)}}`)).toThrow("ID has to be an integer");
});

test("zero and empty values are left out of messages, but not of lists", () => {
  const status = encoder<object>("etcdserverpb.StatusResponse")({
    header: {},
    version: "",
    dbSize: 0,
    errors: ["", "a"],
  });
  expect(jsonOf(shapeOf("etcdserverpb.StatusResponse"), [status])).toBe('{"header":{},"errors":["","a"]}');
});

test("extremely nested requests are refused", () => {
  const nested = '{"success":[{"request_txn":'.repeat(50_000) + "{}" + "}]}".repeat(50_000);
  expect(() => bytesOfJson(shapeOf("etcdserverpb.TxnRequest"), nested)).toThrow("transactions nested in one another");
});

test("so are brackets without end", () => {
  expect(() => new JsonValues(1_000_000, unlimitedRequest()).push(Buffer.from(`{"limit":${"[".repeat(900)}`))).toThrow(
    "brackets",
  );
});

test("an object with too many values for the memory is refused, and each of a stream counts by itself", () => {
  const values = new JsonValues(2 ** 30, unlimitedRequest());
  const withList = (share: number) =>
    Buffer.from(`{"a":[${"0,".repeat((share * memoryShares().pendingBytes) / 256)}0]}`);
  for (let round = 0; round < 2; round++) expect(values.push(withList(0.6)).length).toBe(1);
  expect(() => values.push(withList(1.1))).toThrow("request is too large");
});

test("a long answer is the same in pieces, however its bytes arrive", () => {
  const kvs = Array.from({ length: 3_000 }, (_, n) => ({ key: Buffer.from(`key ${n}`), value: Buffer.alloc(n % 100) }));
  const range = { header: { revision: 5 }, kvs, more: false, count: 3_000 };
  const responses = [{ responseRange: range }, { responsePut: { header: {} } }, { responseRange: range }];
  const bytes = Buffer.from(encoder<object>("etcdserverpb.TxnResponse")({ succeeded: true, responses }));
  const shape = shapeOf("etcdserverpb.TxnResponse");
  const whole = jsonOf(shape, [bytes]);
  for (const size of [1_000, 7_777, bytes.length]) {
    const pieces: Buffer[] = [];
    // Empty pieces are pauses, and stay so.
    for (let at = 0; at < bytes.length; at += size) pieces.push(bytes.subarray(at, at + size), Buffer.alloc(0));
    const sent = [...longJsonOf(shape, pieces, bytes.length)];
    expect(Buffer.concat(sent).toString()).toBe(whole);
    expect(sent.length).toBeGreaterThan(3);
  }
});

test("a long answer that is one piece is not copied as a whole", () => {
  const kvs = Array.from({ length: 10_000 }, (_, n) => ({ key: Buffer.from(`key ${n}`), value: Buffer.alloc(100) }));
  const bytes = Buffer.from(encoder<object>("etcdserverpb.RangeResponse")({ kvs }));
  const shape = shapeOf("etcdserverpb.RangeResponse");
  const concat = vi.spyOn(Buffer, "concat");
  const sent = [...longJsonOf(shape, [bytes], bytes.length)];
  const copied = concat.mock.results.map(({ value }) => value.length);
  concat.mockRestore();
  expect(Math.max(...copied)).toBeLessThan(bytes.length / 10);
  expect(Buffer.concat(sent).toString()).toBe(jsonOf(shape, [bytes]));
});

test.each([0, 1, 2])("a value of a megabyte and %i bytes becomes JSON in parts", (more) => {
  const value = Buffer.from(Array.from({ length: 2 ** 20 + more }, (_, at) => at % 251));
  const bytes = encoder<object>("etcdserverpb.RangeResponse")({ kvs: [{ key: Buffer.from("k"), value, lease: 5 }] });
  const shape = shapeOf("etcdserverpb.RangeResponse");
  const sent = [...longJsonOf(shape, [bytes], bytes.length)];
  expect(Math.max(...sent.map(({ length }) => length))).toBeLessThan(value.length / 8);
  expect(Buffer.concat(sent).toString() === jsonOf(shape, [bytes])).toBe(true);
});

test("the sources of a long answer are released when its client leaves", () => {
  let isReleased = false;
  const pieces = function* (): Generator<Buffer, void> {
    try {
      while (true) yield Buffer.alloc(0);
    } finally {
      isReleased = true;
    }
  };
  for (const _ of longJsonOf(shapeOf("etcdserverpb.RangeResponse"), pieces(), 100)) break;
  expect(isReleased).toBe(true);
});

test("objects are found however their bytes arrive", async () => {
  const values = fc.array(fc.dictionary(fc.string(), fc.jsonValue()), { maxLength: 4 });
  await fc.assert(
    fc.property(values, fc.constantFrom("", "\n", " "), fc.integer({ min: 1, max: 20 }), (objects, between, size) => {
      const texts = objects.map((object) => JSON.stringify(object));
      const bytes = Buffer.from(texts.join(between));
      const found = new JsonValues(1_000_000, unlimitedRequest());
      const received: string[] = [];
      for (let at = 0; at < bytes.length; at += size) received.push(...found.push(bytes.subarray(at, at + size)));
      expect(received).toEqual(texts);
      expect(found.rest()).toBe("");
    }),
  );
});

function idOf(number: string): string {
  const shape = shapeOf("etcdserverpb.LeaseRevokeRequest");
  return JSON.parse(jsonOf(shape, [bytesOfJson(shape, `{"ID":${number}}`)])).ID;
}

test.each([
  ["9007199254740993.0", "9007199254740993"],
  ["-9007199254740993.0", "-9007199254740993"],
  ["7.587869753477112345e18", "7587869753477112345"],
  ["7.58786975347711234E+18", "7587869753477112340"],
  ["-0.000009007199254740993e21", "-9007199254740993"],
  ["900719925474099300e-2", "9007199254740993"],
  ["1e18", "1000000000000000000"],
  ["1e3", "1000"],
])("the number %s keeps all its digits", (number, id) => {
  expect(idOf(number)).toBe(id);
});

test.each(["9007199254740993.5", "9.223372036854775808e18", "1.000000000000000e9999999999"])(
  "%s is not an id",
  (number) => {
    expect(() => idOf(number)).toThrow("ID has to be an integer of the type int64");
  },
);
