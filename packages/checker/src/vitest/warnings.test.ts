import { expect, onTestFinished, test, vi } from "vitest";
import { model, value } from "../model/model.ts";
import { scriptedCluster, send, set } from "../testing/scripted.ts";
import { toHold, toSurvive } from "./matchers.ts";
import type { MatcherResult } from "./matchers.ts";

const faulty = model(
  { log: value<{ size: number; sice?: number }>({ size: 0 }) },
  {
    actions: (action) => ({ add: action(({ log }) => ({ log: { size: (log.size + 1) % 5 } })) }),
    always: { isShort: ({ log }) => (log.sice ?? 0) < 1, isFine: ({ log }) => log.size < 5 },
    step: { grows: ({ log }) => log.size >= 0 },
  },
);

async function warningsOf(match: () => Promise<MatcherResult>): Promise<readonly unknown[]> {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  expect((await match()).pass).toBe(true);
  return warn.mock.calls.map(([sentence]) => sentence);
}

test.each([
  ["isShort", "always", "add", ["reads sice"]],
  ["isShort", "always", "renamed", ["reads sice"]],
  ["grows", "step", "add", ["takes one argument"]],
  ["grows", "step", "renamed", ["takes one argument"]],
  ["isFine", "always", "add", []],
] as const)("toSurvive has the warnings of %s (%s) after the step %s", async (property, kind, step, texts) => {
  const warnings = await warningsOf(() => toSurvive(faulty, { property, kind, steps: [step] }));
  expect(warnings).toEqual(texts.map((text) => expect.stringContaining(text)));
});

test("toHold warns of a misspelt field within its depth", async () => {
  const warnings = await warningsOf(() => toHold(faulty, { property: "isShort", depthMax: 2 }));
  expect(warnings).toEqual([expect.stringContaining("reads sice")]);
});

test("toHold warns of a misspelt timer within its depth", async () => {
  const subject = scriptedCluster(
    { bob: { start: [set("alarm"), send("bob", "a")] } },
    { eventually: {}, timeouts: { alrm: 1 }, always: { quiet: (s) => !s.node("bob").disk } },
  );
  expect(await warningsOf(() => toHold(subject, { depthMax: 1 }))).toEqual([expect.stringContaining("names alrm")]);
});

test("toHold warns of a model without properties", async () => {
  const empty = model({ n: value(0) }, { actions: () => ({}), deadlock: "allowed" });
  expect(await warningsOf(() => toHold(empty))).toEqual(["the model has no properties."]);
});

test("toSurvive warns of a property that breaks within the prefix", async () => {
  const subject = scriptedCluster(
    { bob: { start: [send("bob", "a")] } },
    { eventually: {}, prefix: [{ lose: "all" }], always: { quiet: (s) => s.messages.length === 0 } },
  );
  const warnings = await warningsOf(() => toSurvive(subject, { property: "quiet", kind: "always", steps: [] }));
  expect(warnings).toEqual([expect.stringContaining("does not hold before prefix[0]")]);
});

type Counter = { readonly n: number };
const never = (): boolean => false;
const counter = (options: object) =>
  model(
    { n: value<number>(0) },
    { actions: (action) => ({ add: action(({ n }) => (n < 5 ? { n: n + 1 } : undefined)) }), ...options },
  );

test("toHold warns of properties that its depth or a constraint leaves unjudged", async () => {
  const deep = counter({ quiescent: { ends: never }, sometimes: { far: never, near: () => true } });
  expect(await warningsOf(() => toHold(deep, { depthMax: 2 }))).toEqual([
    expect.stringMatching(/^ends was not tested/),
    expect.stringMatching(/^far was not tested/),
  ]);
  vi.restoreAllMocks();
  const cut = counter({ alwaysPossible: { back: ({ n }: Counter) => n === 0 }, constraint: ({ n }: Counter) => n < 3 });
  expect(await warningsOf(() => toHold(cut))).toEqual(["Not judged for back: runs that go beyond the model's bounds."]);
});

test.each([
  [{ sometimes: { far: never } }, undefined, ["far"]],
  [{ fairness: "weak", leadsTo: { then9: [never, never] } }, "then9", ["then9"]],
  [{ sometimes: { far: never } }, "far", []],
  [{ sometimes: { far: never }, fairness: "weak", eventually: { stuck: never }, deadlock: "allowed" }, undefined, []],
  [{ sometimes: { far: never }, always: { small: ({ n }: Counter) => n < 3 } }, undefined, []],
])("not.toHold warns if it has no counterexample: %o, property %s", async (options, property, names) => {
  const warnings = await warningsOf(async () => {
    const match = await toHold.call(
      { isNot: true },
      counter({ deadlock: "allowed", ...options }),
      property === undefined ? {} : { property },
    );
    return { ...match, pass: !match.pass };
  });
  expect(warnings).toEqual(names.map((name) => expect.stringContaining(`only since ${name} is never reached`)));
});

/** Both ways of `pick` join. The run ends well with `end`, and badly with `other`. */
const joining = (options: object = {}) =>
  model(
    { at: value(0), way: value(0) },
    {
      actions: (action) => ({
        pick: action(({ at }) => (at === 0 ? [1, 2].map((way) => ({ at: 1, way })) : undefined)),
        go: action(({ at }) => (at === 1 || at === 2 ? { at: at + 1, way: 0 } : undefined)),
        end: action(({ at }) => (at === 3 ? { at: 4 } : undefined)),
        other: action(({ at }) => (at === 3 ? { at: 9 } : undefined)),
      }),
      quiescent: { done: ({ at }) => at === 4 },
      ...options,
    },
  );

test("toSurvive follows a run that goes on after its steps, and warns if it can't", async () => {
  const after = (...more: string[]) =>
    ({ property: "done", kind: "quiescent", steps: ["pick", "go", "go", ...more] }) as const;
  expect(await warningsOf(() => toSurvive.call({}, joining(), after("end")))).toEqual([]);
  expect((await toSurvive.call({}, joining(), after())).pass).toBe(false);
  const cut = joining({ constraint: ({ at }: { at: number }) => at < 9 });
  expect(await warningsOf(() => toSurvive.call({}, cut, after()))).toEqual([
    expect.stringContaining("done was not tested at all its ends"),
  ]);
});
