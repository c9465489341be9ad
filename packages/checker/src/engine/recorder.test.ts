import { expect, test } from "vitest";
import { deepFreeze } from "../values/freeze.ts";
import { Hasher } from "../values/hash.ts";
import { Recorder } from "./recorder.ts";

type Value = { items: number[]; name: string };

/** Calls functions with a reversed copy of one value. */
function caller() {
  const recorder = new Recorder(new Hasher());
  const value = deepFreeze({ items: [1], name: "ada" });
  return <T>(use: (copy: Value) => T) => recorder.record("it", () => use(recorder.give(value)), null, "reverse").result;
}

test("second calls get the same copy of a value, with its fields reversed", () => {
  const call = caller();
  const copy = call((given) => given);
  expect([Object.keys(copy), Object.isFrozen(copy)]).toEqual([["name", "items"], false]);
  expect(call((given) => given)).toBe(copy);
});

test.each<[string, (copy: Value) => unknown]>([
  ["it changes its input in place", ({ items }) => items.push(2)],
  ["after a change", ({ items }) => (items.push(2), JSON.parse("after a change"))],
])("no later call gets a copy that was changed: %s", (_, change) => {
  const call = caller();
  expect(() => call(change)).toThrow();
  expect(call(({ items }) => [...items])).toEqual([1]);
});
