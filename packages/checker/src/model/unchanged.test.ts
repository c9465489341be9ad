import { expect, test } from "vitest";
import { run } from "../run.ts";
import { isEqual } from "../values/equal.ts";
import { functionOf, model, setOf } from "./model.ts";
import type { ModelState } from "./model.ts";

const keys = ["ada", "bob"] as const;
const variables = { f: functionOf(keys, false), g: functionOf(keys, false), a: setOf<string>(), b: setOf<string>() };
type State = ModelState<typeof variables>;

/** Each step changes a key of one function, an item of one set, or items of both sets. */
const toggling = (holds: (before: State, after: State) => boolean) =>
  model(variables, {
    actions: (action) => ({
      toggle: action({ key: keys }, (s, { key }) => {
        const toggled = (set: State["a"]) => (set.has(key) ? { remove: [key] } : { add: [key] });
        const [a, b] = [toggled(s.a), toggled(s.b)];
        return [{ f: { [key]: !s.f[key] } }, { g: { [key]: !s.g[key] } }, { a }, { b }, { a, b }];
      }),
    }),
    symmetry: { interchangeable: [keys] },
    step: { holds },
  });

test.each(["f", "g", "a", "b"] as const)("%s is === after a step exactly if it is unchanged", async (name) => {
  // Each step changes something, so a change that is missed would show.
  const others = (["f", "g", "a", "b"] as const).filter((other) => other !== name);
  const isRight = (before: State, after: State) =>
    before[name] === after[name]
      ? others.some((other) => !isEqual(before[other], after[other]))
      : !isEqual(before[name], after[name]);
  expect(await run(toggling(isRight))).toMatchObject({ verdict: "holds", distinct: 256, missingFields: [] });
});

test("changes of two sets are both seen", async () => {
  const result = await run(toggling((before, after) => before.a === after.a || before.b === after.b));
  expect(result.verdict).toBe("violated");
});

test.each([false, "symmetry"] as const)(
  "a property about steps that leave a function alone can fail; reduce: %s",
  async (reduce) => {
    const result = await run(
      toggling((before, after) => before.f !== after.f || after.a.size < 2),
      { reduce },
    );
    expect(result.verdict).toBe("violated");
  },
);
