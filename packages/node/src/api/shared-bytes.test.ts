import { expect, test } from "vitest";
import type { KeyValue } from "../store/types.ts";
import { SharedBytes } from "./shared-bytes.ts";

const kv: KeyValue = { key: "a", value: "v".repeat(10_000), createRevision: 2, modRevision: 3, version: 2, lease: "0" };

test("an encoding is shared for the same form, key, revision and previous version, and for no other", () => {
  const shared = new SharedBytes();
  const cases = [
    ["put", kv, null],
    ["leader", kv, null],
    ["put", { ...kv, key: "b" }, null],
    ["put", { ...kv, modRevision: 4 }, null],
    ["put", kv, { ...kv, modRevision: 2 }],
  ] as const;
  const encodeAll = (from: number) =>
    cases.map(([form, own, before], at) =>
      shared.of(form, own, before, () => Uint8Array.of(0, from + at, 0).subarray(1, 2)),
    );
  const first = encodeAll(1);
  expect(first.map((bytes) => [...bytes])).toEqual([[1], [2], [3], [4], [5]]);
  expect(encodeAll(10)).toEqual(first);
});
