/** Mistakes of programs that call the library without a type check. */

import { expect, onTestFinished, test, vi } from "vitest";
import { model, value } from "./model/model.ts";
import { run } from "./run.ts";
import { simulate } from "./simulation/simulate.ts";
import { integer, spec } from "./spec.ts";
import { systemOf } from "./subject.ts";
import { scriptedCluster } from "./testing/scripted.ts";

const counter = (max: number, options: object = {}) =>
  model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ add: action(({ n }) => (n < max ? { n: n + 1 } : undefined)) }),
      deadlock: "allowed",
      always: { isSmall: ({ n }) => n < 3 },
      ...options,
    },
  );
const parameters = { max: integer("the largest number", { min: 0, max: 5, default: 3 }) };
const counters = spec({ about: "A counter.", parameters, build: ({ max }) => counter(max) });

function warnings(): () => readonly unknown[] {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.map(([sentence]) => sentence);
}

test.each([
  [{}, "violated", []],
  [undefined, "violated", []],
  [{ max: undefined }, "violated", []],
  [null, "violated", []],
  [{ max: null }, "violated", []],
  [{ max: 0 }, "holds", []],
  [Object.create({ max: 0 }), "holds", []],
  [{ max: 0, ofAnother: 1 }, "holds", []],
  [{ max: Number.NaN }, "holds", ["build(...) got NaN for max, which should be a number."]],
  [{ max: "many" }, "holds", ["build(...) got 'many' for max, which should be a number."]],
  [{ mac: 2 }, "violated", ["build(...) got mac, which is not a parameter of its spec. Did you mean max?"]],
])("build(%o) has the defaults", async (values, verdict, sentences) => {
  const warned = warnings();
  expect((await run(counters.build(values as never))).verdict).toBe(verdict);
  expect(warned()).toEqual(sentences);
});

test("a limit that is null is none, and a text with a number is that number", async () => {
  for (const limits of [{ runsMax: null }, { stepsMax: null }, { runsMax: "1", millisecondsMax: "60000" }]) {
    expect((await simulate(counter(3), limits as never)).properties[0]?.verdict).toBe("violated");
  }
  expect(await run(counter(3), { statesMax: "2" } as never)).toMatchObject({ limit: "max-states", distinct: 2 });
});

test.each([
  ["", "''"],
  ["60s", "'60s'"],
  [Number.NaN, "NaN"],
])("the limit %o is left out, with a warning", async (given, shown) => {
  const warned = warnings();
  const limits = { millisecondsMax: given } as never;
  expect((await run(counter(3), limits)).verdict).toBe("violated");
  expect((await simulate(counter(3), limits)).found).not.toBeNull();
  const sentences = ["run", "simulate"].map(
    (call) => `${call}(...) ignores millisecondsMax: ${shown} is not a number.`,
  );
  expect(warned()).toEqual(sentences);
});

test.each([{ runsMax: -1 }, { runsMax: 0 }, { stepsMax: -1, runsMax: 1 }])(
  "%o allows no step, and gets a warning",
  async (limits) => {
    const warned = warnings();
    expect((await simulate(counter(3), limits)).steps).toBe(0);
    expect(warned()).toEqual([
      `simulate(...) takes no step with ${Object.entries(limits)[0]?.join(" ")}. For no limit, give Infinity.`,
    ]);
  },
);

test("an unknown limit gets a warning", async () => {
  const warned = warnings();
  await run(counter(3), { stateMax: 1 } as never);
  await simulate(counter(3), { runMax: 1, length: 1 } as never);
  expect(warned()).toEqual([
    "run(...) ignores stateMax, which is not one of its limits. Did you mean statesMax?",
    "simulate(...) ignores runMax, which is not one of its limits. Did you mean runsMax?",
    "simulate(...) ignores length, which is not one of its limits. There are seed, runsMax, millisecondsMax, stepsMax.",
  ]);
});

test.each([
  [counters, "this is a spec(...): pass what its build({}) returns"],
  [undefined, "this is not a cluster(...) or a model(...)"],
  [counter(3, { always: { isSmall: undefined } }), "always.isSmall is undefined"],
  [counter(3, { refines: { other: undefined } }), "refines.other is undefined"],
  [scriptedCluster({ ada: {} }, { nodeSteps: { grows: undefined as never } }), "nodeSteps.grows is undefined"],
  [counter(3, { actions: () => ({ add: undefined }) }), "actions.add is undefined"],
])("what can't be explored is named: %#", async (subject, text) => {
  await expect(run(subject as never)).rejects.toThrow(text);
  await expect(simulate(subject as never, { runsMax: 1 })).rejects.toThrow(text);
  expect(() => systemOf(subject as never)).toThrow(text);
});
