import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { randomPlain } from "../testing/random-plain.ts";
import { copyOf } from "./copy.ts";
import { encode } from "./encode.ts";
import { deepFreeze } from "./freeze.ts";

const isFrozen = (value: unknown): boolean =>
  typeof value !== "object" ||
  value === null ||
  value instanceof Uint8Array ||
  (Object.isFrozen(value) && Object.values(value).every(isFrozen));

test("a value is deeply frozen whatever the earlier one was, also an equal one", async () => {
  await fc.assert(
    fc.property(randomPlain, randomPlain, (one, other) => {
      const earlier = deepFreeze({ same: one, equal: one, changed: one, list: [one, one] });
      const value = { same: one, equal: copyOf(one), changed: other, list: [one, copyOf(one), copyOf(other)] };
      return isFrozen(deepFreeze(value, earlier));
    }),
  );
});

test("parts that the earlier value has at the same place are not read", () => {
  const ownKeys = vi.fn(Reflect.ownKeys);
  const part = new Proxy({ n: 1 }, { ownKeys });
  const earlier = deepFreeze({ record: { part }, list: [part] });
  ownKeys.mockClear();
  deepFreeze({ record: { part }, list: [part] }, earlier);
  expect(ownKeys).not.toHaveBeenCalled();
});

test("everything except byte strings is deeply frozen, and nothing is changed", async () => {
  await fc.assert(
    fc.property(randomPlain, (value) => {
      const before = encode(value);
      return deepFreeze(value) === value && isFrozen(value) && encode(value) === before;
    }),
  );
});

test("a large value stays frozen when it is frozen again, alone or within another", () => {
  const list = Array.from({ length: 9 }, (_, n) => ({ n: [n] }));
  const [first, second] = [deepFreeze({ list }), deepFreeze({ again: { list }, more: [{ n: [9] }] })];
  expect([first, second, second.more[0], second.more[0]?.n, list[8]?.n].every(Object.isFrozen)).toBe(true);
});

test("a value that shares structure with a frozen one is frozen as well", () => {
  const shared = deepFreeze({ list: [1] });
  const other = deepFreeze({ shared, own: { n: 1 } });
  expect(Object.isFrozen(other.own)).toBe(true);
});

test("content that an encoding can't show is rejected, with its place", () => {
  expect(() => deepFreeze({ a: [Object.assign([1], { extra: 2 })] })).toThrow(
    ".a[0] is an array with fields of its own",
  );
  expect(() => deepFreeze({ a: { [Symbol("s")]: 1 } })).toThrow(".a is a record with a symbol for a field");
  const cycle: { next?: object } = {};
  cycle.next = cycle;
  expect(() => deepFreeze(cycle)).toThrow(".next is a cycle");
});
