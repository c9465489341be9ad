/** Reports say when a bound has cut a search or a run. */

import { expect, test } from "vitest";
import { judge } from "../expectation.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import { collected } from "./console.ts";
import { reportTrace } from "./text.ts";

/** Counts up to 3, with a constraint that allows numbers up to `max`. */
function counter(max: number, properties: Partial<Model["options"]> = {}): Model {
  const subject = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ count: action(({ n }) => (n < 3 ? { n: n + 1 } : undefined)) }),
      constraint: ({ n }) => n <= max,
      always: { isFine: ({ n }) => n < 9 },
      deadlock: "allowed",
    },
  );
  return { ...subject, options: { ...subject.options, ...properties } };
}

test("states that were not reached may lie beyond the bound", async () => {
  const found = await run(counter(1, { quiescent: { ends: () => true }, sometimes: { goal: () => false } }));
  const result = { ...found, constraintName: "bound unwrittenMax" };
  expect(collected((console) => reportTrace(console, result))).toEqual([
    "Property ends is not tested: no state within the bound unwrittenMax is quiescent. Such states may lie beyond it.",
    "Property goal is never reached: no state satisfies it. The search stayed within the bound unwrittenMax.",
  ]);
  expect(judge(result, null).differences).toEqual([
    "ends was not tested, since no state is quiescent within the bound unwrittenMax",
    "goal was never reached within the bound unwrittenMax",
  ]);
});
