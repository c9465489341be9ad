import { expect, test } from "vitest";
import { codecOf } from "./codec.ts";
import { filled, methods } from "./testing/definitions.ts";

/** The most fields of a oneof. The decoder keeps only one of them. */
const ONEOF_MAX = 5;

test.each(methods)("%s: %s has messages with all fields", (service, name, request, response) => {
  const { decode, encode } = codecOf(service, name);
  for (let choice = 0; choice < ONEOF_MAX; choice++) {
    const asked = request.encode(filled(request, 3, choice)).finish();
    expect(request.encode(decode(asked)).finish()).toEqual(asked);
  }
  expect(encode(filled(response, 3))).toEqual(response.encode(filled(response, 3)).finish());
});

test("text that is not UTF-8 is accepted", () => {
  const { decode } = codecOf("etcdserverpb.Auth", "Authenticate");
  expect(decode(Buffer.of(0x12, 2, 0x61, 0xe4))).toMatchObject({ password: "a\uFFFD" });
});

test("a method that no file defines is an error", () => {
  expect(() => codecOf("etcdserverpb.KV", "Rang")).toThrow("has a method Rang of etcdserverpb.KV");
  expect(() => codecOf("etcdserverpb.K", "Range")).toThrow("has a method Range of etcdserverpb.K");
});
