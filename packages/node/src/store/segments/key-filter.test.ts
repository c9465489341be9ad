import { expect, test } from "vitest";
import { FilterBuilder, hashOfKey, mayHave } from "./key-filter.ts";

function filterOf(keys: readonly string[], count = keys.length) {
  const builder = new FilterBuilder(count);
  for (const key of keys) builder.add(key);
  return builder.build();
}

test.each([
  ["numbered", (at: number) => `/registry/pods/${at}`],
  ["binary", (at: number) => String.fromCharCode(at >> 8, at & 255)],
])("all %s keys that were added pass, and few others", (_, keyOf) => {
  const [added = [], others = []] = [0, 1].map((odd) => Array.from({ length: 20_000 }, (_, at) => keyOf(2 * at + odd)));
  const filter = filterOf(added);
  const passes = (key: string) => mayHave(filter, hashOfKey(key));
  expect(added.every(passes)).toBe(true);
  expect(others.filter(passes).length / others.length).toBeLessThan(0.015);
});

test("keys have the bits that stored filters have", () => {
  const { bits } = filterOf(["a", "\0ÿ", "/registry/pods/1"]);
  expect(Buffer.from(bits, "latin1").toString("hex")).toMatchInlineSnapshot(`"0401302c84c0214104100800"`);
});

test("a filter for very many keys fits into a message", () => {
  expect(filterOf([], 1e8).bits).toHaveLength(1024 * 1024);
});
