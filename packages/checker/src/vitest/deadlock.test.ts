import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { model, value } from "../model/model.ts";
import { Workplace } from "../testing/workplace.ts";
import { toHold, toSurvive } from "./matchers.ts";

/** Stops at 1, or goes on there without a change. */
const ending = (goal: number, idles = false) =>
  model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ go: action(({ n }) => (n === 0 || idles ? { n: 1 } : undefined)) }),
      quiescent: { isDone: ({ n }) => n === goal },
    },
  );
const only = { property: "deadlock" };

test("deadlock holds only if runs end as the quiescent properties say", async () => {
  expect((await toHold(ending(1), only)).pass).toBe(true);
  const { pass, message } = await toHold(ending(2), only);
  expect([pass, message()]).toEqual([false, expect.stringContaining("isDone does not hold.")]);
});

test("a violated quiescent property does not show a deadlock either", async () => {
  // After `.not`, this fails the test.
  expect((await toHold.call({ isNot: true }, ending(2, true), only)).pass).toBe(true);
});

test.each(["go", "renamed"])("a deadlock after the step %s is survived only as a proper end", async (step) => {
  const found = { ...only, kind: "deadlock", steps: [step] } as const;
  expect([(await toSurvive(ending(1), found)).pass, (await toSurvive(ending(2), found)).pass]).toEqual([true, false]);
});

test.each([
  ["count", EXIT.deadlock],
  ["renamed", EXIT.expectation],
])("replay does not take a wrong end after %s for a fixed deadlock", async (action, code) => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  await workplace.check("run", "counter.ts", "--set", "stops=true", "--trace", "stuck.json");
  const source = workplace.read("counter.ts").replace("count:", `${action}:`);
  workplace.write("counter.ts", source.replace("always:", "quiescent: { isDone: () => false }, always:"));
  expect((await workplace.check("replay", "stuck.json")).code).toBe(code);
});
