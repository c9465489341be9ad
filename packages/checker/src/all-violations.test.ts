import { expect, test } from "vitest";
import { EXIT } from "./exit.ts";
import { judge } from "./expectation.ts";
import { model, value } from "./model/model.ts";
import type { ModelOptions } from "./model/model.ts";
import { run } from "./run.ts";
import { spec } from "./spec.ts";
import { findAllViolations } from "./all-violations.ts";

const variables = { x: value<number>(0) };

/** Counts to 9; returns the verdict of each property, and the length of its trace if it is violated. */
async function verdicts(
  options: Partial<ModelOptions<typeof variables>>,
): Promise<{ readonly [name: string]: unknown }> {
  const counting = spec({
    about: "A counter.",
    build: () =>
      model(variables, {
        actions: (action) => ({ count: action(({ x }) => (x < 9 ? { x: x + 1 } : undefined)) }),
        deadlock: "allowed",
        ...options,
      }),
  });
  const { properties } = await findAllViolations(counting, (given) => run(given.build({})));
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
