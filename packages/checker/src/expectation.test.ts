import { describe, expect, test } from "vitest";
import { EXIT } from "./exit.ts";
import { judge } from "./expectation.ts";
import { parseManifest } from "./manifest.ts";
import { model, value } from "./model/model.ts";
import { run } from "./run.ts";
import type { RunLimits, RunResult } from "./run.ts";

/** A counter that starts over or stops at 2, with a goal and a property that breaks at `broken`. */
function count(
  { broken = -1, goal = 2, stops = false, throwsAt = -1 } = {},
  limits: RunLimits = {},
): Promise<RunResult> {
  const subject = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({
        count: action(({ n }) => {
          if (n === throwsAt) throw new Error("here");
          return stops && n === 2 ? undefined : { n: (n + 1) % 3 };
        }),
      }),
      always: { isFine: ({ n }) => n !== broken },
      step: { isStep: (before, after) => before.n !== 1 || after.n !== broken - 10 },
      sometimes: { atGoal: ({ n }) => n === goal },
    },
  );
  return run(subject, limits);
}

const holds = { verdict: "holds" } as const;
const breaks = (property: string): { verdict: "violated"; property: string } => ({ verdict: "violated", property });

describe("without an expectation", () => {
  test.each<readonly [string, Parameters<typeof count>, number]>([
    ["holds", [], EXIT.ok],
    ["a property that breaks", [{ broken: 1 }], EXIT.safety],
    ["a step that breaks", [{ broken: 12 }], EXIT.safety],
    ["a deadlock", [{ stops: true }], EXIT.deadlock],
    ["a limit", [{}, { statesMax: 2 }], EXIT.incomplete],
    ["a function that throws", [{ throwsAt: 1 }], EXIT.evaluation],
  ])("%s", async (_, words, exitCode) => {
    expect(judge(await count(...words), null)).toEqual({ exitCode, differences: [] });
  });

  test("a goal never reached", async () => {
    const differences = ["atGoal was never reached"];
    expect(judge(await count({ goal: 9 }), null)).toEqual({ exitCode: EXIT.expectation, differences });
  });
});

describe("with an expectation of `bounded`", () => {
  /** Each try may succeed, and the third does. The constraint allows `triesMax` tries that fail. */
  function tries(triesMax: number): Promise<RunResult> {
    const subject = model(
      { failed: value<number>(0), isDone: value<boolean>(false) },
      {
        actions: (action) => ({
          fail: action(({ failed, isDone }) => (isDone || failed === 2 ? undefined : { failed: failed + 1 })),
          succeed: action(() => ({ isDone: true })),
        }),
        fairness: { succeed: "weak" },
        constraint: ({ failed }) => failed <= triesMax,
        eventually: { ends: ({ isDone }) => isDone },
      },
    );
    return run(subject);
  }
  const fine = { exitCode: EXIT.ok, differences: [] };

  test("false fails if the bounds cut a run short, also in a reduced search", async () => {
    const result = await tries(1);
    const differences = ["ends holds only in the runs that the model's bounds allow to go on, and should hold in all"];
    const reduced: RunResult = { ...result, reduction: { on: ["dead messages"], off: [], isCounted: false } };
    for (const one of [result, reduced]) {
      expect(judge(one, { ...holds, bounded: false })).toEqual({ exitCode: EXIT.expectation, differences });
    }
    expect(judge(result, { ...holds, bounded: true })).toEqual(fine);
    expect(judge(result, holds)).toEqual(fine);
  });

  test("false fails if the constraint may hide a quiescent state", async () => {
    const properties = [{ name: "isCalm", kind: "quiescent", verdict: "holds", trace: null }] as const;
    const result = { ...(await tries(2)), properties };
    const codeIf = (isConstrained: boolean) =>
      judge({ ...result, isConstrained }, { ...holds, bounded: false }).exitCode;
    expect([codeIf(false), codeIf(true)]).toEqual([EXIT.ok, EXIT.expectation]);
  });

  test("true fails if they cut none", async () => {
    const result = await tries(2);
    const differences = ["no property depends on the bounds, but the manifest expects that"];
    expect(judge(result, { ...holds, bounded: true })).toEqual({ exitCode: EXIT.expectation, differences });
    expect(judge(result, { ...holds, bounded: false })).toEqual(fine);
  });

  test("a manifest may have it with the verdict `holds` only", () => {
    const read = (expectation: object): unknown => {
      const only = { about: "", parameters: {}, gate: false, expect: expectation };
      return parseManifest(JSON.stringify({ source: "", models: { only } })).models["only"]?.expect;
    };
    expect(read({ ...holds, bounded: false })).toEqual({ ...holds, bounded: false });
    expect(() => read({ ...breaks("ends"), bounded: false })).toThrow("`bounded` goes only with the verdict `holds`");
  });
});

describe("with an expectation", () => {
  test("equal counts, and each different one", async () => {
    const result = await count();
    const counts = { distinct: 3, generated: 4, depth: 3 };
    expect(judge(result, { ...holds, ...counts })).toEqual({ exitCode: EXIT.ok, differences: [] });
    for (const name of ["distinct", "generated", "depth"] as const) {
      const differences = [`${name} is ${counts[name]}, and should be 9`];
      expect(judge(result, { ...holds, ...counts, [name]: 9 })).toEqual({ exitCode: EXIT.expectation, differences });
    }
  });

  test("a violation that is expected is success, and its counts matter", async () => {
    const result = await count({ broken: 1 });
    expect(judge(result, breaks("isFine")).exitCode).toBe(EXIT.ok);
    expect(judge(result, { ...breaks("isFine"), distinct: 9 }).exitCode).toBe(EXIT.expectation);
  });

  test("a deadlock can be expected", async () => {
    expect(judge(await count({ stops: true }), breaks("deadlock")).exitCode).toBe(EXIT.ok);
  });

  test("another violation than the expected one keeps its own code, and so does one where none is expected", async () => {
    const result = await count({ broken: 1 });
    expect(judge(result, breaks("deadlock"))).toEqual({ exitCode: EXIT.safety, differences: [] });
    expect(judge(result, { ...holds, distinct: 9 })).toEqual({ exitCode: EXIT.safety, differences: [] });
  });

  test("no violation where one is expected", async () => {
    const differences = ["isFine should break and does not"];
    expect(judge(await count(), breaks("isFine"))).toEqual({ exitCode: EXIT.expectation, differences });
    const misspelt = judge(await count(), breaks("isFien"));
    expect(misspelt.differences).toEqual(["isFien should break and is not a property"]);
  });

  test("a limit is never success, whatever was expected", async () => {
    const result = await count({}, { statesMax: 3 });
    for (const expectation of [{ ...holds, distinct: 3 }, breaks("isFine")]) {
      expect(judge(result, expectation).exitCode).toBe(EXIT.incomplete);
    }
  });
});
