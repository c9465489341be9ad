import { expect, test } from "vitest";
import { codecOf } from "./codec.ts";
import type { TxnRequest } from "./messages.ts";
import { memoryOfTxn } from "./txn-memory.ts";

const { decode } = codecOf<TxnRequest, object>("etcdserverpb.KV", "Txn");
const LENGTH_DELIMITED = 2;

const field = (number: number, wireType: number, content: number[] = []) => [
  (number << 3) | wireType,
  content.length,
  ...content,
];

/** A condition, and then an operation that is a transaction with 30 operations. Each of the three levels begins with `first`. */
function requestWith(first: number[]): Uint8Array {
  const inner = Array.from({ length: 30 }, () => field(3, LENGTH_DELIMITED)).flat();
  const operation = [...first, ...field(4, LENGTH_DELIMITED, [...first, ...inner])];
  return Uint8Array.from([
    ...first,
    ...field(1, LENGTH_DELIMITED, [0x1a, 1, 0x6b]),
    ...field(2, LENGTH_DELIMITED, operation),
  ]);
}

const memoryOfParts = (request: Uint8Array) => memoryOfTxn(request, Infinity) - request.length;

// Taken for a length, the second byte of each would hide the rest.
test.each([
  ["a number", [0x08, 100]],
  ["8 bytes", [0x09, 100, 0, 0, 0, 0, 0, 0, 0]],
  ["a group", [0x0b, 0x68, 0, 0x0c]],
  ["4 bytes", [0x0d, 100, 0, 0, 0]],
])("parts count also after %s in the field of a part, which the decoder skips", (_, skipped) => {
  const [odd, usual] = [requestWith(skipped), requestWith([])];
  expect(decode(odd)).toEqual(decode(usual));
  expect(memoryOfParts(usual)).toBeGreaterThan(100 * usual.length);
  expect(memoryOfParts(odd)).toBe(memoryOfParts(usual));
});

test.each([4, 6, 7])("the decoder refuses the wire type %i, at which counting ends", (wireType) => {
  expect(() => decode(requestWith(field(1, wireType)))).toThrow("error unmarshalling request");
});
