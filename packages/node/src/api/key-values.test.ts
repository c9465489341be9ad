/** Keys that are encoded directly have the same encoding as with protobufjs. */

import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { KeyValue } from "../store/types.ts";
import { whole } from "../store/slices.ts";
import { encoder } from "./codec.ts";
import { loadDefinition } from "./definition.ts";
import { rangeResponse } from "./convert.ts";
import { bytesOfKeyValues, encodedKeyValues, encodeEvent } from "./key-values.ts";
import type { RangeResponse } from "./messages.ts";

const { KV, Watch } = loadDefinition();
const encode = encoder<Partial<RangeResponse>>("etcdserverpb.RangeResponse");
const text = fc.oneof(fc.uint8Array(), fc.uint8Array({ minLength: 120, maxLength: 140 })).map((bytes) => {
  return Buffer.from(bytes).toString("latin1");
});
const lease = fc.oneof(fc.constant(0n), fc.bigInt(1n, 2n ** 63n - 1n), fc.constantFrom(127n, 128n, 2n ** 63n - 1n));
const keyValue: fc.Arbitrary<KeyValue> = fc.record({
  key: text,
  value: text,
  createRevision: fc.maxSafeNat(),
  modRevision: fc.maxSafeNat(),
  version: fc.oneof(fc.constantFrom(0, 1, 127, 128, 2 ** 32), fc.maxSafeNat()),
  lease: lease.map(String),
});

test("any keys, in as many slices as they take", async () => {
  const property = fc.property(fc.array(keyValue), fc.constantFrom(1, 200), (kvs, times) => {
    const many = Array.from({ length: times }, () => kvs).flat();
    const { kvs: messages } = rangeResponse({ type: "range", kvs: many, more: false, count: 0 }, { revision: 1 });
    const [ours, theirs] = [[...encodedKeyValues(many)], [encode({ kvs: messages })]].map((pieces) =>
      KV["Range"]?.responseDeserialize(Buffer.concat(pieces)),
    );
    // Much faster than a comparison by vitest.
    expect(isDeepStrictEqual(ours, theirs)).toBe(true);
    expect(ours).toMatchObject({ kvs: { length: many.length } });
    expect(whole(bytesOfKeyValues(many))).toBe(Buffer.concat([...encodedKeyValues(many)]).length);
  });
  await fc.assert(property, { numRuns: 50 });
});

test("any event, with its previous value or without", async () => {
  const encodeWatch = encoder<object>("etcdserverpb.WatchResponse");
  const messageOf = (kv: KeyValue) =>
    rangeResponse({ type: "range", kvs: [kv], more: false, count: 0 }, { revision: 1 }).kvs[0];
  const event = fc.record({ type: fc.constantFrom("put", "delete"), kv: keyValue, prevKv: fc.option(keyValue) });
  const property = fc.property(event, fc.boolean(), ({ type, kv, prevKv }, withPrevKv) => {
    const before = withPrevKv && prevKv !== null ? { prevKv: messageOf(prevKv) } : {};
    const events = [{ type: type === "put" ? 0 : 1, kv: messageOf(kv), ...before }];
    const [ours, theirs] = [encodeEvent({ type, kv, prevKv }, withPrevKv), encodeWatch({ events })].map((bytes) =>
      Watch["Watch"]?.responseDeserialize(Buffer.from(bytes)),
    );
    expect(ours).toEqual(theirs);
    expect(ours).toMatchObject({ events: { length: 1 } });
  });
  await fc.assert(property, { numRuns: 200 });
});
