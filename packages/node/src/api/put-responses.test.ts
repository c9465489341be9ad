import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encoder } from "./codec.ts";
import type { PutResponse } from "./messages.ts";
import { putEncoder } from "./put-responses.ts";

const encode = encoder<PutResponse>("etcdserverpb.PutResponse");
const id = fc.record({ low: fc.integer(), high: fc.integer(), unsigned: fc.constant(true) });
// protobufjs leaves out a zero, which means the same.
const number = fc.oneof(
  fc.constantFrom(1, 127, 128, 2 ** 32, Number.MAX_SAFE_INTEGER),
  fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
);

test("a response has the same bytes as with protobufjs", async () => {
  const headers = fc.record({ clusterId: id, memberId: id, revision: number, raftTerm: number });
  await fc.assert(
    fc.property(headers, (header) => {
      expect(putEncoder(header)(header.revision, header.raftTerm)).toEqual(encode({ header }));
    }),
  );
});
