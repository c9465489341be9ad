/** The verdicts of many models of one spec as a table, see `Matrix`. */

import { isEqual } from "../values/equal.ts";
import { CUSTOM } from "../catalog/settings.ts";
import type { RunResult } from "../run.ts";
import type { Matrix, ParameterValues, ParameterValue } from "../spec.ts";
import { commandLine } from "./command-line.ts";
import type { Console } from "./console.ts";
import type { Cut } from "./unjudged.ts";

/** One model that has been run. */
export interface MatrixRun {
  readonly model: string;
  readonly parameters: ParameterValues;
  readonly result: Pick<RunResult, "properties"> & Partial<Cut>;
}

/**
 * - `bounded`: yes, in all runs that the model's bounds allow to go on.
 * - `unknown`: the search has ended before.
 * - `lacking`: the model does not have all properties of the claim.
 */
export type Answer = "yes" | "bounded" | "no" | "unknown" | "lacking";

/** All that the table shows of one model. Files of results contain it. */
export interface Cell {
  readonly model: string;
  readonly row: ParameterValues;
  readonly column: ParameterValue;
  /** By claim. */
  readonly answers: { readonly [claim: string]: Answer };
  /** The claims with a `quiescent` property, if a constraint has cut the search. Their `yes` is printed as `bounded`. */
  readonly constrainedClaims?: readonly string[];
  /** The claims that break, each with the number of steps to that. */
  readonly broken: readonly { readonly claim: string; readonly steps: number }[];
}

/** The table of one spec, or a part of it. */
export interface Table {
  readonly spec: string;
  /** The folder of `--specs`, if the user named one. */
  readonly specs?: string;
  readonly matrix: Matrix;
  readonly cells: readonly Cell[];
}

/** The cell of a model that has no result. */
export function unknownCellOf(
  { rows, columns, claims }: Matrix,
  { model, parameters }: Omit<MatrixRun, "result">,
): Cell {
  return {
    model,
    row: Object.fromEntries(rows.map((name) => [name, parameters[name] ?? ""])),
    column: parameters[columns] ?? "",
    answers: Object.fromEntries(Object.keys(claims).map((claim) => [claim, "unknown"])),
    broken: [],
  };
}

export function cellOf(matrix: Matrix, { result, ...run }: MatrixRun): Cell {
  const { claims } = matrix;
  // A run that the constraint cuts might have led to another quiescent state.
  const cut = result.properties.filter(({ kind }) => kind === "quiescent" && result.isConstrained === true);
  return {
    ...unknownCellOf(matrix, run),
    ...constrained(Object.keys(claims).filter((claim) => cut.some(({ name }) => claims[claim]?.includes(name)))),
    answers: Object.fromEntries(Object.entries(claims).map(([claim, names]) => [claim, answerOf(names, result)])),
    broken: Object.entries(claims).flatMap(([claim, names]) => {
      const trace = result.properties.find((own) => own.verdict === "violated" && names.includes(own.name))?.trace;
      return trace === undefined ? [] : [{ claim, steps: Math.max(0, (trace?.length ?? 0) - 1) }];
    }),
  };
}

function constrained(claims: readonly string[] = []): Pick<Cell, "constrainedClaims"> {
  return claims.length === 0 ? {} : { constrainedClaims: [...new Set(claims)] };
}

function answerOf(names: readonly string[], { properties }: MatrixRun["result"]): Answer {
  const own = properties.filter(({ name }) => names.includes(name));
  if (own.some(({ verdict }) => verdict === "violated")) return "no";
  if (own.length === 0 || !names.every((wanted) => own.some(({ name }) => name === wanted))) return "lacking";
  if (own.some(({ verdict }) => verdict === "unknown" || verdict === "unreached")) return "unknown";
  return own.some(({ isBounded, keepsMessages }) => isBounded === true || keepsMessages === true) ? "bounded" : "yes";
}

/** One table for each spec, from its parts. */
export function joinTables(parts: readonly Table[]): readonly Table[] {
  const bySpec = new Map<string, Table & { readonly cells: Cell[] }>();
  for (const part of parts) {
    const table = bySpec.get(part.spec) ?? { ...part, cells: [] };
    bySpec.set(part.spec, table);
    for (const cell of part.cells) table.cells.push(cell);
  }
  return [...bySpec.values()];
}

/** The rows in the order of their first models. */
function rowsOf(all: readonly Cell[]): readonly { readonly parameters: ParameterValues; readonly cells: Cell[] }[] {
  const byRow = new Map<string, { readonly parameters: ParameterValues; readonly cells: Cell[] }>();
  for (const cell of all) {
    const key = JSON.stringify(cell.row);
    const row = byRow.get(key) ?? { parameters: cell.row, cells: [] };
    byRow.set(key, row);
    const other = row.cells.findIndex(({ column }) => column === cell.column);
    if (other === -1) row.cells.push(cell);
    else row.cells[other] = together(row.cells[other] as Cell, cell);
  }
  return [...byRow.values()];
}

const WORST_FIRST: readonly Answer[] = ["no", "unknown", "lacking", "bounded", "yes"];

/** Models that differ only in other parameters share a cell, which has the worst of their answers. */
function together(one: Cell, other: Cell): Cell {
  const answers = Object.keys(one.answers).map((claim) => {
    const worst = WORST_FIRST.find((answer) => answer === one.answers[claim] || answer === other.answers[claim]);
    return [claim, worst ?? "unknown"] as const;
  });
  const cut = constrained([one, other].flatMap(({ constrainedClaims = [] }) => constrainedClaims));
  return { ...(one.broken.length > 0 ? one : other), ...cut, answers: Object.fromEntries(answers) };
}

function printedAnswer(cell: Cell | undefined, claim: string): Answer {
  const answer = cell?.answers[claim] ?? "unknown";
  return answer === "yes" && cell?.constrainedClaims?.includes(claim) === true ? "bounded" : answer;
}

const TEXTS: { readonly [A in Answer]: string } = { yes: "yes", bounded: "yes*", no: "no", unknown: "-", lacking: "-" };

/** Prints the table, and for each "no" the command that shows it. */
export function reportMatrix(console: Console, { spec, specs, matrix, cells: all }: Table): void {
  const { colors } = console;
  const rows = rowsOf(all);
  const claims = Object.keys(matrix.claims);
  const columns = [...new Set(rows.flatMap(({ cells }) => cells.map(({ column }) => column)))];
  const wide = claims.map(() => TEXTS.bounded.length);
  const table = [
    [...matrix.rows, ...columns.map(String)],
    ...rows.map(({ parameters, cells }) => [
      ...matrix.rows.map((name) => String(parameters[name])),
      ...columns.map((column) => {
        const cell = cells.find((other) => other.column === column);
        const texts = claims.map((claim) => TEXTS[printedAnswer(cell, claim)]);
        return texts.map((text, at) => text.padEnd(wide[at] ?? 0)).join(" ");
      }),
    ]),
  ];
  const widths = (table[0] ?? []).map((_, column) => longest(table.map((row) => row[column]?.trimEnd() ?? "")));
  const painted = (line: string): string =>
    line.replace(/\b(yes\*?|no)(?= |$)/g, (word) => (word === "no" ? colors.red(word) : colors.green(word)));
  for (const [index, row] of table.entries()) {
    const line = row
      .map((text, column) => text.trimEnd().padEnd(widths[column] ?? 0))
      .join("  ")
      .trimEnd();
    console.report(index === 0 ? colors.bold(line) : painted(line));
  }
  const texts = rows.flatMap(({ cells }) => cells.flatMap((cell) => claims.map((claim) => printedAnswer(cell, claim))));
  console.report(`\nEach cell answers: ${claims.map((claim) => `${claim}?`).join(" ")}`);
  if (texts.includes("bounded")) console.report("* in all runs that the model's bounds allow to go on");
  if (texts.includes("unknown"))
    console.report("- not known: the search has ended before, or has not reached what a property is about");
  if (texts.includes("lacking")) console.report("- not checked, since the model lacks a property of the claim");
  const broken = rows.flatMap(({ parameters }) => {
    return all.filter(({ row, broken: found }) => found.length > 0 && isEqual(row, parameters));
  });
  if (broken.length === 0) return;
  console.report('\nEach "no" has a run that shows it:');
  const commands = broken.map(({ model }) => commandLine(["run", model === CUSTOM ? spec : `${spec}:${model}`], specs));
  const width = longest(commands);
  for (const [index, { broken: found }] of broken.entries()) {
    const texts = found.map(({ claim, steps }) => `no ${claim} after ${steps === 1 ? "1 step" : `${steps} steps`}`);
    console.report(`  ${commands[index]?.padEnd(width)}  ${texts.join(", ")}`);
  }
}

function longest(texts: readonly string[]): number {
  return texts.reduce((most, text) => Math.max(most, text.length), 0);
}

/** The table as one line of JSON. */
export function matrixJson({ spec, matrix, cells: all }: Table): string {
  // Scripts know only one word for a claim without an answer.
  const known = ({ answers }: Cell): Cell["answers"] =>
    Object.fromEntries(Object.entries(answers).map(([claim, own]) => [claim, own === "lacking" ? "unknown" : own]));
  const rows = rowsOf(all).map(({ parameters, cells }) => ({
    ...parameters,
    cells: Object.fromEntries(
      cells.map((cell) => [
        String(cell.column),
        { model: cell.model, ...constrained(cell.constrainedClaims), ...known(cell) },
      ]),
    ),
  }));
  return JSON.stringify({ spec, matrix: { columns: matrix.columns, claims: Object.keys(matrix.claims), rows } });
}
