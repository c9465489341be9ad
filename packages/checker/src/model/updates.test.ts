import { expect, test } from "vitest";
import { run, SubjectError } from "../run.ts";
import { encode } from "../values/encode.ts";
import { model, setOf, value } from "./model.ts";

test.each<[unknown, string]>([
  [[{ n: 1 }, undefined], "it returned a list with undefined at index 1. Leave out the items that are not updates"],
  [[7], "it returned 7 at index 0 of a list instead of an update"],
  [7, "it returned 7 instead of undefined, an update or a list of updates"],
])("an action may not return %j", async (next, message) => {
  const subject = model({ n: value<number>(0) }, { actions: (action) => ({ up: action(() => next as never) }) });
  expect((await run(subject)).failure?.error.message).toContain(message);
});

test.each<[string, object]>([
  ["another value", { n: 2 }],
  ["a further item", { n: 1, items: { add: ["a"] } }],
])("an action that later returns %s after the same reads is not pure", async (_, later) => {
  let isLater = false;
  const subject = model(
    { n: value<number>(0), steps: value<number>(0), items: setOf<string>() },
    {
      actions: (action) => ({
        // Its result is remembered, and computed again from time to time.
        sets: action((s) => (s.items.has("b") ? undefined : isLater ? (later as never) : { n: 1 })),
        counts: action((s) => {
          isLater ||= s.steps > 3;
          return s.steps < 50 ? { steps: s.steps + 1, items: { add: [`${s.steps}`] } } : undefined;
        }),
      }),
    },
  );
  const { failure } = await run(subject);
  expect(failure?.error.message).toMatch(/^action sets is not pure: it depends on more than the state/);
  // The path to it is run again, with the results that the search had.
  expect(failure?.error.message).toContain(`on input the state ${encode(failure?.trace.at(-1)?.state)}`);
});

test("an action that returns something else only while a trace is made is the spec's fault too", async () => {
  let isOver = false;
  const subject = model(
    { n: value<number>(0), items: setOf<string>() },
    {
      actions: (action) => ({
        // The search evaluates it 100 times, so its 128th result is checked in the trace.
        idles: action((s) => (s.items.has("b") || !isOver ? undefined : { n: 0 })),
        counts: action(({ n }) => ({ n: n + 1, items: { add: [`${n}`] } })),
      }),
      always: { small: ({ n }) => !(isOver = n >= 100) },
    },
  );
  const error: unknown = await run(subject).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(SubjectError);
  // So the command exits with 75.
  expect(error).toMatchObject({ isUnusable: false, message: expect.stringMatching(/^action idles is not pure/) });
});
