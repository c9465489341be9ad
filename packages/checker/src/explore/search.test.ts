import { expect, onTestFinished, test, vi } from "vitest";
import { scriptedCluster } from "../testing/scripted.ts";
import { model, value } from "../model/model.ts";
import { spec } from "../spec.ts";
import { systemOf } from "../subject.ts";
import type { SearchView } from "./messages.ts";
import { search } from "./search.ts";
import { Walk } from "./walk.ts";

const counters = spec({
  about: "Two counters without an end.",
  build: () =>
    model(
      { a: value<number>(0), b: value<number>(0) },
      {
        actions: (action) => ({ a: action(({ a }) => ({ a: a + 1 })), b: action(({ b }) => ({ b: b + 1 })) }),
        always: { isSmall: ({ a }) => a < 3, isNatural: ({ a, b }) => a >= 0 && b >= 0 },
        sometimes: { isTwo: ({ a, b }) => a + b === 2, isLarge: ({ a, b }) => a + b === 150 },
      },
    ),
});

test("a search finds a path to each witness and counterexample, and says why it ended", async () => {
  const views: SearchView[] = [];
  const limits = { statesMax: 12_000, millisecondsMax: Infinity };
  await search({ title: "counters", spec: counters, parameters: {} }, limits, (view) => views.push(view));
  const walk = new Walk(systemOf(counters.build({})), false);
  const verdictAfter = (view: SearchView | undefined, name: string): unknown => {
    const { steps = null } = view?.findings.find((finding) => finding.name === name) ?? {};
    if (steps === null) return null;
    const { state, steps: taken } = walk.place({ steps, at: null });
    return [taken.length, state?.standings.find((standing) => standing.name === name)?.mark];
  };
  // The first, small search has most of the findings.
  const early = views.find(({ findings }) => findings.length > 0);
  expect(early?.isRunning).toBe(true);
  expect(["isSmall", "isTwo", "isLarge"].map((name) => verdictAfter(early, name))).toEqual([
    [4, "bad"],
    [3, "good"],
    null,
  ]);
  const last = views.at(-1);
  expect(last).toMatchObject({ isRunning: false, limit: "the search ended at its limit of states", failure: null });
  expect(verdictAfter(last, "isLarge")).toEqual([151, "good"]);
});

test("a function that throws ends the search, with the path to the state", async () => {
  const views: SearchView[] = [];
  const failing = spec({
    about: "A counter that fails at 2.",
    build: () =>
      model(
        { n: value<number>(0) },
        {
          actions: (action) => ({
            add: action(({ n }) => {
              if (n === 2) throw new Error("two is too much");
              return { n: n + 1 };
            }),
          }),
        },
      ),
  });
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "failing", spec: failing, parameters: {} }, limits, (view) => views.push(view));
  const { failure, isRunning } = views.at(-1) ?? {};
  expect(isRunning).toBe(false);
  expect(failure?.text).toContain("two is too much");
  expect(failure?.steps).toHaveLength(2);
});

test("a search that ends at a violation does not claim to have seen all states", async () => {
  const views: SearchView[] = [];
  const endless = spec({
    about: "A counter without an end.",
    build: () =>
      model(
        { a: value<number>(0), b: value<number>(0) },
        {
          actions: (action) => ({ a: action(({ a }) => ({ a: a + 1 })), b: action(({ b }) => ({ b: b + 1 })) }),
          always: { isSmall: ({ a }) => a < 3 },
          // No other property is left to judge.
          deadlock: "allowed",
        },
      ),
  });
  const limits = { statesMax: 12_000, millisecondsMax: Infinity };
  await search({ title: "endless", spec: endless, parameters: {} }, limits, (view) => views.push(view));
  expect(views.at(-1)).toMatchObject({ isRunning: false, limit: "then every property had its verdict" });
});

/** The texts of the findings for a counter that stops at 2, or starts over there. */
async function texts(startsOver: boolean): Promise<{ readonly [name: string]: string }> {
  const counter = spec({
    about: "A counter to 2.",
    build: () =>
      model(
        { n: value<number>(0) },
        {
          actions: (action) => ({ add: action(({ n }) => (n < 2 || startsOver ? { n: (n + 1) % 3 } : undefined)) }),
          fairness: "weak",
          always: { always: () => true },
          step: { step: () => true },
          quiescent: { quiescent: ({ n }) => n === 2 },
          eventually: { eventually: ({ n }) => n === 2 },
          leadsTo: { leadsTo: [({ n }) => n === 3, () => true] },
          alwaysPossible: { alwaysPossible: ({ n }) => n === 2 },
        },
      ),
  });
  const views: SearchView[] = [];
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "counter", spec: counter, parameters: {} }, limits, (view) => views.push(view));
  return Object.fromEntries(views.at(-1)?.findings.map(({ name, text }) => [name, text]) ?? []);
}

test("a finding says what its verdict means for its kind of property", async () => {
  expect(await texts(false)).toEqual({
    always: "Holds in all states.",
    step: "Holds for all steps.",
    quiescent: "Holds in all quiescent states.",
    deadlock: "No state is a deadlock.",
    eventually: "Holds in some state of each run.",
    leadsTo: expect.stringContaining("no run has its condition and then its goal"),
    alwaysPossible: "Can be reached from every state.",
  });
  expect((await texts(true))["quiescent"]).toContain("no state is quiescent");
});

test("a search has the warnings of a report", async () => {
  const always = { isFine: () => true };
  const silent = scriptedCluster({ ada: {}, bob: {} }, { eventually: {}, always, faults: { byzantine: ["bob"] } });
  const views: SearchView[] = [];
  const loaded = { title: "silent", spec: spec({ about: "A liar.", build: () => silent }), parameters: {} };
  await search(loaded, { statesMax: 100, millisecondsMax: Infinity }, (view) => views.push(view));
  expect(views.at(-1)?.warnings).toEqual([expect.stringContaining("forged")]);
});

test("a search that a constraint cuts says so", async () => {
  const cut = spec({
    about: "A counter that is explored up to 3.",
    build: () =>
      model(
        { n: value<number>(0) },
        {
          actions: (action) => ({ add: action(({ n }) => ({ n: n + 1 })) }),
          constraint: ({ n }) => n < 3,
          always: { isSmall: ({ n }) => n < 9 },
          sometimes: { isLarge: ({ n }) => n === 9 },
        },
      ),
  });
  const views: SearchView[] = [];
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "cut", spec: cut, parameters: {} }, limits, (view) => views.push(view));
  expect(views.at(-1)?.isConstrained).toBe(true);
  expect(views.at(-1)?.findings.map(({ text }) => text)).toEqual([
    "Holds in all states within the constraint.",
    "No state is a deadlock within the constraint.",
    expect.stringMatching(/\. The search stayed within the constraint\.$/),
  ]);
});

test("findings stay if the time ends a larger search before it has found them again", async () => {
  let [now, stepMs] = [0, 0];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += stepMs));
  onTestFinished(() => clock.mockRestore());
  const far = spec({
    about: "A counter that gets large in the middle of the first search.",
    build: () =>
      model(
        { n: value<number>(0) },
        {
          actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }),
          sometimes: { isLarge: ({ n }) => n === 5_000 },
        },
      ),
  });
  const views: SearchView[] = [];
  // The limit also stops a turn by the real clock.
  const hourMs = 3_600_000;
  await search({ title: "far", spec: far, parameters: {} }, { statesMax: 1e6, millisecondsMax: hourMs }, (view) => {
    if (view.findings.length === 0) return;
    views.push(view);
    stepMs = 2 * hourMs;
  });
  expect(views.map(({ isRunning }) => isRunning)).toEqual([true, false]);
  expect(views[1]?.distinct).toBe(10_000);
  expect(views[1]?.findings.find(({ name }) => name === "isLarge")?.steps).toHaveLength(5_000);
});
