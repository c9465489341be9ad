import { expect, test } from "vitest";
import { readShard, workOf } from "./shard.ts";

const spec = { spec: "a", file: "a/spec.ts" };

test("each piece of work belongs to one part, and parts take about as long", () => {
  const all = [900, 10, 10, 10, 500, 400, 10, 300].map((cost, index) => ({
    title: `model ${index}`,
    cost,
    ...spec,
  }));
  const parts = [1, 2, 3].map((part) => workOf(all, { part, parts: 3 }));
  expect(parts.flat().toSorted((a, b) => a - b)).toEqual([...all.keys()]);
  const loads = parts.map((indices) => indices.reduce((sum, index) => sum + (all[index]?.cost ?? 0), 0));
  expect(Math.max(...loads)).toBe(900);
});

test("more parts than work leave some with none", () => {
  expect(workOf([{ title: "model", cost: 1, ...spec }], { part: 2, parts: 2 })).toEqual([]);
});

test("any number of parts that can be counted is possible", () => {
  expect(workOf([{ title: "model", cost: 1, ...spec }], readShard("1/99999999999"))).toEqual([0]);
  expect(() => readShard(`1/${"9".repeat(20)}`)).toThrow("There can't be so many parts.");
});

test.each(["0/2", "3/2", "1", "1/0", "a/b", "1/2/3"])("%s is refused as a part", (text) => {
  expect(() => readShard(text)).toThrow("It must be a part and the number of parts, from 1/5 to 5/5.");
});
