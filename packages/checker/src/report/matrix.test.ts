import { expect, test } from "vitest";
import type { PropertyResult } from "../run.ts";
import type { Matrix } from "../spec.ts";
import { spec } from "../spec.ts";
import { collected } from "./console.ts";
import { cellOf, matrixJson, reportMatrix } from "./matrix.ts";
import type { MatrixRun, Table } from "./matrix.ts";

const matrix: Matrix = { rows: ["links"], columns: "protocol", claims: { safety: ["agreement"], end: ["decided"] } };

function ran(
  model: string,
  [protocol, links]: readonly [string, string],
  ...verdicts: readonly Partial<PropertyResult>[]
): MatrixRun {
  const properties = verdicts.map((found, at): PropertyResult => {
    return { name: ["agreement", "decided"][at] ?? "", kind: "always", verdict: "holds", trace: null, ...found };
  });
  return { model, parameters: { protocol, links }, result: { properties } };
}

function tableOf(name: string, all: readonly MatrixRun[], of: Matrix = matrix): Table {
  return { spec: name, matrix: of, cells: all.map((run) => cellOf(of, run)) };
}

const step = { action: null, state: {} };
const runs = [
  ran("a", ["raft", "good"], {}, {}),
  ran("b", ["zab", "good"], {}, { isBounded: true }),
  ran("c", ["zab", "bad"], { verdict: "violated", trace: [step, step] }, { verdict: "unknown" }),
];

test("each cell answers each claim, and a no names its command", () => {
  expect(collected((console) => reportMatrix(console, tableOf("models", runs)))).toEqual([
    "links  raft      zab",
    "good   yes  yes  yes  yes*",
    "bad    -    -    no   -",
    "\nEach cell answers: safety? end?",
    "* in all runs that the model's bounds allow to go on",
    "- not known: the search has ended before, or has not reached what a property is about",
    '\nEach "no" has a run that shows it:',
    "  npx quorate-check run models:c  no safety after 1 step",
  ]);
});

test("each claim that breaks has its own number of steps, and a spec without a manifest has no model to name", () => {
  const broken = { verdict: "violated", trace: [step, step] } as const;
  const later = { verdict: "violated", trace: [step, step, step] } as const;
  const lines = collected((console) =>
    reportMatrix(console, tableOf("lock", [ran("custom", ["raft", "bad"], later, broken)])),
  );
  expect(lines.at(-1)).toBe("  npx quorate-check run lock  no safety after 2 steps, no end after 1 step");
});

test("a model that lacks a property of a claim does not answer yes", () => {
  const both = { ...matrix, claims: { good: ["agreement", "decided"] } };
  const some = [ran("a", ["raft", "good"], {}), ran("b", ["zab", "good"], { verdict: "violated" })];
  const table = tableOf("models", some, both);
  expect(collected((console) => reportMatrix(console, table)).slice(1, 4)).toEqual([
    "good   -     no",
    "\nEach cell answers: good?",
    "- not checked, since the model lacks a property of the claim",
  ]);
  expect(matrixJson(table)).toContain('"raft":{"model":"a","good":"unknown"}');
});

test("the same as JSON", () => {
  expect(JSON.parse(matrixJson(tableOf("models", runs)))).toEqual({
    spec: "models",
    matrix: {
      columns: "protocol",
      claims: ["safety", "end"],
      rows: [
        {
          links: "good",
          cells: {
            raft: { model: "a", safety: "yes", end: "yes" },
            zab: { model: "b", safety: "yes", end: "bounded" },
          },
        },
        { links: "bad", cells: { zab: { model: "c", safety: "no", end: "unknown" } } },
      ],
    },
  });
});

test("a table names parameters that exist", () => {
  const build = () => {
    throw new Error("not built");
  };
  expect(() => spec({ about: "", matrix, build })).toThrow("matrix names links, which is not a parameter.");
  expect(() => spec({ about: "", matrix: { rows: [] } as never, build })).toThrow(
    "matrix needs rows, columns and claims",
  );
});

test("two models in one cell give the worse answers, in either order", () => {
  const both = [
    ran("a", ["raft", "good"], {}, { isBounded: true }),
    ran("b", ["raft", "good"], { verdict: "violated" }, {}),
  ];
  for (const table of [tableOf("models", both), tableOf("models", both.toReversed())]) {
    expect(collected((console) => reportMatrix(console, table))[1]).toBe("good   no   yes*");
    expect(matrixJson(table)).toContain('"raft":{"model":"b","safety":"no","end":"bounded"}');
  }
});
