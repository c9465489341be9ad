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

/** A condition, and then an operation that has a read and a transaction with 30 operations. */
function requestWith(wireType: number): Uint8Array {
  const read = field(1, wireType, [0x0a, 1, 0x6b]);
  const inner = Array.from({ length: 30 }, () => field(3, wireType)).flat();
  return Uint8Array.from([
    ...field(1, wireType, [0x1a, 1, 0x6b]),
    ...field(2, wireType, [...read, ...field(4, wireType, inner)]),
  ]);
}

test.each([0, 1, 3, 4, 5, 6, 7])("parts count also with the wire type %i, since the decoder takes them", (wireType) => {
  const [odd, usual] = [requestWith(wireType), requestWith(LENGTH_DELIMITED)];
  expect(decode(odd)).toEqual(decode(usual));
  expect(memoryOfTxn(usual, Infinity)).toBeGreaterThan(100 * usual.length);
  expect(memoryOfTxn(odd, Infinity)).toBe(memoryOfTxn(usual, Infinity));
});
