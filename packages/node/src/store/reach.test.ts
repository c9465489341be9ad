import fc from "fast-check";
import { expect, test } from "vitest";
import { range } from "./range.ts";
import { reachOf } from "./reach.ts";
import { del, get, put } from "./testing/requests.ts";
import { after } from "./testing/run.ts";
import { LEAF_BYTES_MAX } from "./tree/node.ts";

const LARGE = "v".repeat(1_000_000);

test("a large value at the end of a range counts, and one beside the range does not", () => {
  const state = after(put("a", "1"), put("c", LARGE), put("x", "1"));
  const ops = [get("c", "d"), get("a", "d", { limit: 5 }), del("c", "d", true), get("a", "c"), get("d", "e")];
  expect(ops.map((op) => reachOf(state, op) > LARGE.length)).toEqual([true, true, true, false, false]);
});

test("no range has much more than its estimate, at any revision", () => {
  const key = fc.constantFrom("a", "b", "c", "d", "e");
  const writes = fc.array(fc.tuple(key, fc.constantFrom("", "v".repeat(10_000), LARGE)), { minLength: 8 });
  const property = fc.property(writes, key, key, fc.nat(9), fc.nat(2), (some, first, end, revision, limit) => {
    const state = after(...some.map(([of, value]) => put(of, value)));
    const op = get(first, `${end}0`, { revision, limit });
    const answer = range(state, op);
    const { kvs } = answer.ok ? answer.value : expect.unreachable();
    const bytes = kvs.reduce((sum, { value }) => sum + value.length, 0);
    expect(bytes).toBeLessThanOrEqual(reachOf(state, op) + 2 * LEAF_BYTES_MAX);
  });
  fc.assert(property, { numRuns: 500 });
});
