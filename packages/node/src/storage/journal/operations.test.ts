import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Operation } from "../database.ts";
import { encodedBytes, encodeOperations, findOperations, operationAt } from "./operations.ts";

const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));
const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ type: fc.constant("put"), key: bytes, bytes }, { noNullPrototype: true }),
  fc.record({ type: fc.constant("remove"), key: bytes }, { noNullPrototype: true }),
);

/** Null if the bytes are not operations. */
function decodeOperations(encoded: Buffer): readonly Operation[] | null {
  const found: Operation[] = [];
  const isWhole = findOperations(encoded, (key, at) => {
    found.push(operationAt(encoded, at));
    expect(key).toBe(found.at(-1)?.key.toString("latin1"));
  });
  return isWhole ? found : null;
}

test("decoded operations equal the encoded ones", async () => {
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 8 }), (operations) => {
      expect(decodeOperations(encodeOperations(operations))).toStrictEqual(operations);
      expect(encodedBytes(operations)).toBe(encodeOperations(operations).length);
    }),
  );
});

test.each([
  ["less than a prefix", Buffer.from([1, 0, 0])],
  ["a key that is cut off", Buffer.from([1, 9, 0, 0, 0, 0, 1])],
  ["a value that is cut off", Buffer.from([1, 1, 9, 0, 0, 0, 1, 1])],
  ["a removal with a value", Buffer.from([2, 1, 1, 0, 0, 0, 1, 1])],
  ["an unknown type", Buffer.from([3, 1, 0, 0, 0, 0, 1])],
])("%s is not an operation", (_, encoded) => {
  expect(decodeOperations(encoded)).toBeNull();
});
