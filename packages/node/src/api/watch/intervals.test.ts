import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IntervalTree, intervalOf } from "./intervals.ts";

test("the tree finds the same intervals around a key as a search through all of them, after any additions and deletions", async () => {
  const key = fc.string({ unit: fc.constantFrom("\0", "a", "b", "ÿ"), maxLength: 3 });
  const range = fc.record({ key, rangeEnd: fc.oneof(fc.constantFrom("", "\0"), key) });
  const action = fc.record({ type: fc.constantFrom("add", "add", "delete"), range, value: fc.nat(3) });
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 60 }), fc.array(key, { maxLength: 10 }), (actions, keys) => {
      const tree = new IntervalTree<number>();
      const all = new Map<string, { start: string; end: string; value: number }>();
      for (const { type, range: its, value } of actions) {
        const interval = intervalOf(its);
        const name = JSON.stringify([interval, value]);
        if (type === "add") {
          tree.add(interval, value);
          all.set(name, { ...interval, value });
        } else {
          tree.delete(interval, value);
          all.delete(name);
        }
      }
      for (const at of keys) {
        const found: number[] = [];
        tree.at(at, (value) => found.push(value));
        const expected = [...all.values()]
          .filter(({ start, end }) => start <= at && at < end)
          .map(({ value }) => value);
        const ordered = (values: number[]) => values.sort((a, b) => a - b);
        expect(ordered(found)).toEqual(ordered(expected));
        expect(tree.hasAt(at)).toBe(expected.length > 0);
      }
      for (const { range: its, value } of actions) {
        const interval = intervalOf(its);
        expect(tree.get(interval)?.has(value) ?? false).toBe(all.has(JSON.stringify([interval, value])));
      }
    }),
    { numRuns: 500 },
  );
});

test("the same additions give each tree another shape, so that no client can make one deep", () => {
  // A search compares the interval with each node on its way.
  const depths = () => {
    const tree = new IntervalTree<number>();
    const starts = Array.from({ length: 200 }, (_, at) => `${at}`);
    for (const start of starts) tree.add({ start, end: "z" }, 0);
    return starts.map((start) => {
      let looks = 0;
      tree.get({
        get start() {
          looks += 1;
          return start;
        },
        end: "z",
      });
      return looks;
    });
  };
  expect(depths()).not.toEqual(depths());
});
