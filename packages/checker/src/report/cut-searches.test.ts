/** Reports say when a bound has cut a search or a run. */

import { createColors } from "picocolors";
import { expect, onTestFinished, test, vi } from "vitest";
import { reportMutant } from "../cli/mutants-command.ts";
import { reportHolding } from "../cli/replay-command.ts";
import { judge } from "../expectation.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { catchOf } from "../gate/jobs.ts";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { partVerdictOf } from "../simulation/verdict.ts";
import { toSurvive } from "../vitest/matchers.ts";
import { collected } from "./console.ts";
import { cellOf, matrixJson, reportMatrix } from "./matrix.ts";
import { joinedSimulationText, reportSimulation, simulationJson } from "./simulation.ts";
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

test("a replay whose search was cut is not green", async () => {
  const colors = createColors(true);
  const linesOf = async (max: number): Promise<readonly string[]> => {
    const result = await run(counter(max));
    return collected((console) => reportHolding({ ...console, colors }, "isFine", "traces", result));
  };
  expect(await linesOf(3)).toEqual([colors.green("isFine holds today in all traces.")]);
  expect(await linesOf(1)).toEqual([
    colors.yellow("isFine holds today in all traces, but only within the constraint. The bug may still lie beyond it."),
  ]);
});

test.each([
  [1, [["isFine holds only within the constraint. The bug may still lie beyond it."]]],
  [3, []],
])("toSurvive passes with numbers up to %i, and warns if its search was cut", async (max, warnings) => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const steps = ["count", "count", "count"];
  expect((await toSurvive(counter(max), { property: "isFine", kind: "always", steps })).pass).toBe(true);
  expect(warn.mock.calls).toEqual(warnings);
});

test("a matrix marks a quiescent property of a cut search, also in a shared cell, and JSON keeps its yes", async () => {
  const matrix = { rows: [], columns: "column", claims: { end: ["ends"], safe: ["isFine"] } };
  const whole = await run(counter(3, { quiescent: { ends: () => true } }));
  const cut = { ...whole, isConstrained: true };
  const cells = Object.entries({ whole: [whole], cut: [cut], both: [cut, whole] }).flatMap(([column, results]) =>
    results.map((result) => cellOf(matrix, { model: "m", parameters: { column }, result })),
  );
  const table = { spec: "counter", matrix, cells };
  expect(collected((console) => reportMatrix(console, table)).slice(1)).toEqual([
    "yes  yes  yes* yes  yes* yes",
    "\nEach cell answers: end? safe?",
    "* in all runs that the model's bounds allow to go on",
  ]);
  const yes = { model: "m", end: "yes", safe: "yes" };
  const marked = { ...yes, constrainedClaims: ["end"] };
  expect(JSON.parse(matrixJson(table)).matrix.rows).toEqual([{ cells: { whole: yes, cut: marked, both: marked } }]);
});

test.each([
  [1, " The constraint has cut the search, so the bug may lie beyond it."],
  [3, ""],
])("the reason why a mutant survives with numbers up to %i", async (max, more) => {
  const edit = { file: "", find: "", replace: "" };
  const mutant = { id: "1", about: "", source: "", ...edit, parameters: {}, property: "isFine" };
  const files = { name: "counter", specFile: "", manifestFile: "", mutantsFile: "" };
  const ended = { parameters: {}, result: await run(counter(max)), breaksUnedited: false };
  const reason = `It survives: isFine does not break (holds).${more}`;
  const lines = collected((console) => {
    expect(reportMutant(console, { type: "mutant", files, mutant }, ended).reason).toBe(reason);
  });
  expect(lines.at(-1)?.trim()).toBe(reason);
});

test.each([
  [1, "goal, never reached within the constraint"],
  [3, "goal, never reached"],
])("a mutant that is caught by an unreached goal, with numbers up to %i", async (max, text) => {
  const mutant = { id: "1", about: "", source: "", file: "", find: "", replace: "", parameters: {}, property: "goal" };
  expect(catchOf(mutant, await run(counter(max, { sometimes: { goal: () => false } })))?.text).toBe(text);
});

test.each([
  [1, 5, ["  The constraint ended 5 of 5 runs early."], "A constraint or unwrittenMax ended 10 of them early."],
  [3, undefined, [], undefined],
])("a simulation with numbers up to %i counts the runs that were cut, also in parts", async (max, cut, lines, sum) => {
  const limits = { runsMax: 5 };
  const result = await simulate(counter(max), limits);
  const report = collected((console) => reportSimulation(console, result, ""));
  expect(report.filter((line) => line.includes("early"))).toEqual(lines);
  expect(JSON.parse(simulationJson("", "", {}, result, new Map(), new Map())).constrainedRuns).toBe(cut);
  const parts = [0, 1].map((index) => ({ index, report: "", ...partVerdictOf(result, limits, undefined) }));
  const [joined = ""] = collected((console) => console.report(joinedSimulationText(console, parts, 10, 0, "")));
  expect(/A constraint.*early\./.exec(joined)?.[0]).toBe(sum);
});
