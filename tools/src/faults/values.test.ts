import { expect, test } from "vitest";
import { decodeValue, encodeValue, sized } from "./values.ts";

const LARGE = sized("load/1/largeValues/0 7", 1_000_000);

test("values are read as they were written", () => {
  for (const text of ["", "a", "load/1/registers/0 12", LARGE]) expect(decodeValue(encodeValue(text))).toBe(text);
  expect(encodeValue(LARGE)).toHaveLength(1_000_000);
});

test("a large value that lacks a part, or has another, is damaged", () => {
  const stored = encodeValue(LARGE);
  const changed = Buffer.from(stored);
  changed.writeUInt8(changed.readUInt8(700_000) ^ 1, 700_000);
  const moved = Buffer.concat([
    stored.subarray(0, 300_000),
    stored.subarray(400_000),
    stored.subarray(300_000, 400_000),
  ]);
  for (const damaged of [stored.subarray(0, 999_999), stored.subarray(0, LARGE.length), changed, moved]) {
    expect(decodeValue(damaged)).toMatch(/^a damaged value of /);
  }
});
