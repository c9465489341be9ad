import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { editOf } from "./edit.ts";
import { LITTLE_MEMORY } from "./little-memory.ts";
import { PLANT_NAMES, PLANTS } from "./plants.ts";
import { BUG_RUNS, WAITING_RUNS } from "./testing/bug-runs.ts";

const sourceOf = ({ file }: { file: string }) =>
  readFileSync(new URL(`../../../packages/node/src/${file}`, import.meta.url), "utf8");

test.each(PLANT_NAMES)("%s applies to the node as it is", (name) => {
  const plant = PLANTS[name];
  expect(editOf(sourceOf(plant), plant)).not.toBe(sourceOf(plant));
});

test.each(LITTLE_MEMORY)("little memory applies to the node as it is: $find", (edit) => {
  expect(editOf(sourceOf(edit), edit)).not.toBe(sourceOf(edit));
});

test("each bug is in a test run", () => {
  expect([...BUG_RUNS, ...WAITING_RUNS].flat().toSorted()).toEqual(PLANT_NAMES.toSorted());
});

test("an edit that does not apply, or to more than one place, is an error", () => {
  const plant = { ...PLANTS.noSync, find: "a" };
  expect(editOf("bab", plant)).toBe("bsync: false,b");
  expect(() => editOf("b", plant)).toThrow("is 0 times in node.ts");
  expect(() => editOf("aba", plant)).toThrow("is 2 times in node.ts");
});
