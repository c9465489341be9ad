import { expect, test } from "vitest";
import { EXIT } from "./exit.ts";
import { judge } from "./expectation.ts";
import { model, value } from "./model/model.ts";
import type { ModelOptions } from "./model/model.ts";
import { run } from "./run.ts";
import type { RunResult } from "./run.ts";
import { spec } from "./spec.ts";
import { findAllViolations } from "./all-violations.ts";

const variables = { x: value<number>(0) };

/** Counts to 9. */
function resultOf(options: Partial<ModelOptions<typeof variables>>): Promise<RunResult> {
  const counting = spec({
    about: "A counter.",
    build: () =>
      model(variables, {
        actions: (action) => ({ count: action(({ x }) => (x < 9 ? { x: x + 1 } : undefined)) }),
        deadlock: "allowed",
        ...options,
      }),
  });
  return findAllViolations(counting, (given) => run(given.build({})));
}

/** The verdict of each property, or the length of its trace if it is violated. */
async function verdicts(
  options: Partial<ModelOptions<typeof variables>>,
): Promise<{ readonly [name: string]: unknown }> {
  const { properties } = await resultOf(options);
  return Object.fromEntries(
    properties.map(({ name, verdict, trace }) => [name, verdict === "violated" ? trace?.length : verdict]),
  );
}

test("every violated property is found with its own shortest trace, and all others are judged", async () => {
  expect(
    await verdicts({
      always: { small: ({ x }) => x < 6, tiny: ({ x }) => x < 3, bounded: ({ x }) => x < 10 },
      step: { noFour: (_, { x }) => x !== 4 },
      quiescent: { endsLow: ({ x }) => x < 5 },
      sometimes: { high: ({ x }) => x > 8 },
    }),
  ).toEqual({ tiny: 4, noFour: 5, small: 7, endsLow: 10, bounded: "holds", high: "reached" });
});

test("a deadlock is one of the violations, but only if the spec forbids it", async () => {
  const always = { low: ({ x }: { readonly x: number }) => x < 2, bounded: () => true };
  expect(await verdicts({ always, deadlock: "forbidden" })).toEqual({ low: 3, deadlock: 10, bounded: "holds" });
  // An end is not a deadlock if it is as the spec says. This one is not, and later searches accept every end.
  const quiescent = { endsLow: () => false };
  expect(await verdicts({ always, deadlock: "forbidden", quiescent })).toEqual({
    low: 3,
    endsLow: 10,
    bounded: "holds",
    deadlock: "unknown",
  });
  expect(await verdicts({ always, deadlock: "forbidden", quiescent: { ends: () => true } })).toMatchObject({
    deadlock: "holds",
  });
});

test("a limit after the expected violation is not a success", async () => {
  const actions: ModelOptions<typeof variables>["actions"] = (action) => ({ count: action(({ x }) => ({ x: x + 1 })) });
  const build = () => model(variables, { actions, always: { known: ({ x }) => x < 3, other: ({ x }) => x < 4_000 } });
  const result = await findAllViolations(spec({ about: "A counter.", build }), (given) =>
    run(given.build({}), { statesMax: 100 }),
  );
  expect(judge(result, { verdict: "violated", property: "known" }).exitCode).toBe(EXIT.incomplete);
});

test("a file that an earlier search could not remove is reported", async () => {
  const always = { low: ({ x }: { readonly x: number }) => x < 0, any: () => true };
  const build = () => model(variables, { actions: () => ({}), always, deadlock: "allowed" });
  let searches = 0;
  const { fileFaults } = await findAllViolations(spec({ about: "A constant.", build }), async (given) => ({
    ...(await run(given.build({}))),
    fileFaults: [`of search ${++searches}`],
  }));
  expect(fileFaults).toEqual(["of search 1", "of search 2"]);
});

test("the warning about a violated property is kept", async () => {
  const options: Partial<ModelOptions<typeof variables>> = {
    step: { low: ({ x }) => x < 2 },
    always: { bounded: ({ x }) => x < 10 },
  };
  expect((await resultOf(options)).oddOptions).toEqual([expect.stringContaining("step.low takes one argument")]);
});

test("a property that one search has reached stays reached if a limit ends the next one earlier", async () => {
  const build = () =>
    model(variables, {
      actions: (action) => ({ count: action(({ x }) => ({ x: x + 1 })) }),
      always: { low: ({ x }) => x < 9, any: () => true },
      sometimes: { high: ({ x }) => x > 6 },
    });
  const limits = [{}, { statesMax: 2 }];
  const { properties } = await findAllViolations(spec({ about: "A counter.", build }), (given) =>
    run(given.build({}), limits.shift()),
  );
  const high = properties.find(({ name }) => name === "high");
  expect([high?.verdict, high?.trace?.length]).toEqual(["reached", 8]);
});
