/** Prints a simulation's result. */

import type { Console } from "./console.ts";
import { count } from "./console.ts";
import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { WorkResult } from "../gate/shard.ts";
import { isAboutRuns, keyOf } from "../properties.ts";
import type { PropertyKind } from "../properties.ts";
import type { SimulationResult } from "../simulation/simulate.ts";
import type { ParameterValues } from "../spec.ts";

/** @param command repeats the simulation, but for its options */
export function reportSimulation(console: Console, result: SimulationResult, command: string): void {
  const { properties, found, runs, steps, distinct, seconds, constrainedRuns, constraintName } = result;
  const { colors } = console;
  const width = properties.reduce((most, { kind }) => Math.max(most, kind.length), "sometimes".length);
  for (const { name, kind, verdict, trace } of properties) {
    const text = {
      violated: [colors.red("NO"), "violated"],
      reached: [colors.green("ok"), `reached after ${count((trace?.length ?? 1) - 1)} steps`],
      unknown: [colors.yellow("??"), unknownText(kind)],
      holds: ["", ""],
      unreached: ["", ""],
    }[verdict];
    console.report(`  ${text[0]}  ${kind.padEnd(width)} ${name}: ${text[1]}`);
  }
  reportCoverage(console, result);
  console.report(
    `  ${seconds.toFixed(2)} s, ${count(Math.round(steps / Math.max(seconds, 1e-3)))} steps a second; ` +
      `${count(runs)} runs ended, ${count(steps)} steps, ${count(distinct)} distinct states`,
  );
  if (result.hasPrefix === true)
    console.report("  The runs began after the prefix, whose own states don't count for the verdict.");
  if (constrainedRuns !== undefined)
    console.report(
      colors.yellow(`  The ${constraintName} ended ${count(constrainedRuns)} of ${count(runs)} runs early.`),
    );
  for (const sentence of result.warnings ?? []) console.report(colors.yellow(`  Warning: ${sentence}`));
  if (found === null) {
    console.report(
      runs + steps === 0
        ? "Incomplete: it was stopped before the first step."
        : "Nothing broke. That proves nothing about the states that these runs did not reach.",
    );
    return;
  }
  const trace = result.failure?.trace ?? properties.find(({ verdict }) => verdict === "violated")?.trace;
  const isShortened = (trace?.length ?? 0) <= found.steps;
  console.report(
    isShortened ? `Shortened from a run of ${count(found.steps)} steps. To repeat it:` : "To repeat the run:",
  );
  console.report(`  ${command} --seed ${found.seed} --runs 1`);
}

/**
 * The end of `merge`'s report, if all parts of a simulation have a result. It never says that properties hold.
 *
 * @param planned the value of `--runs`, if any
 * @param effort the time and the number of machines, in words
 */
export function joinedSimulationText(
  { colors }: Console,
  results: readonly WorkResult[],
  planned: number | null,
  code: ExitCode,
  effort: string,
): string {
  const runs = results.reduce((sum, result) => sum + (result.runs ?? 0), 0);
  const share = planned === null || runs >= planned ? count(runs) : `${count(runs)} of ${count(planned)}`;
  const constrained = results.reduce((sum, result) => sum + (result.constrainedRuns ?? 0), 0);
  const cut = constrained === 0 ? "" : ` A constraint or unwrittenMax ended ${count(constrained)} of them early.`;
  const total = `${share} runs ended, ${effort}.${cut}`;
  if (code === EXIT.ok) {
    return `${colors.green("No unexpected violation")}: ${total} That proves nothing about the states that these runs did not reach.`;
  }
  const parts = results
    .filter(({ exitCode }) => exitCode === code || (exitCode !== EXIT.ok && exitCode !== EXIT.incomplete))
    .map(({ index }) => index + 1);
  const which = `part ${parts.join(", ")} of ${results.length}`;
  if (code === EXIT.incomplete) return `${colors.yellow(`Incomplete, ${which} stopped early`)}: ${total}`;
  return `${colors.red(`Failed in ${which}`)}: ${total}`;
}

function unknownText(kind: PropertyKind): string {
  if (isAboutRuns(kind)) return "not checked, since it is about whole runs";
  return kind === "sometimes" ? "not reached in these runs" : "not broken in these runs";
}

/** Prints how many values each part had, and when the last new one was found: long ago means that little is left to find. */
function reportCoverage(console: Console, { coverage }: SimulationResult): void {
  const rows = coverage.map(({ part, values, lastNewRun }) => [part, count(values), String(lastNewRun)]);
  const header = ["part of the state", "values", "last new one with seed"];
  const widths = header.map((title, column) =>
    rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), title.length),
  );
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join("  ");
  console.report(console.colors.dim(`  ${line(header)}`));
  for (const row of rows) console.report(`  ${line(row)}`);
}

/** A simulation's result as one line of JSON. Scripts rely on its fields. */
export function simulationJson(
  spec: string,
  model: string,
  parameters: ParameterValues,
  result: SimulationResult,
  traceFiles: ReadonlyMap<string, string>,
  pictures: ReadonlyMap<string, object>,
): string {
  const { runs, steps, distinct, seconds, properties, failure, found, coverage, warnings, hasPrefix, constrainedRuns } =
    result;
  const isViolated = properties.some(({ verdict }) => verdict === "violated");
  return JSON.stringify({
    spec,
    model,
    parameters,
    verdict: isViolated ? "violated" : "incomplete",
    runs,
    steps,
    distinct,
    seconds: Number(seconds.toFixed(3)),
    properties: properties.map((property) => {
      const { name, kind, verdict } = property;
      const trace = verdict === "violated" ? traceFiles.get(keyOf(property)) : undefined;
      return { name, kind, verdict, ...(trace === undefined ? {} : { trace }), ...pictures.get(keyOf(property)) };
    }),
    ...(found === null ? {} : { seed: found.seed }),
    ...(failure === null ? {} : { error: failure.error.message }),
    coverage,
    ...(constrainedRuns === undefined ? {} : { constrainedRuns }),
    ...(hasPrefix === true ? { prefix: true } : {}),
    ...(warnings === undefined ? {} : { warnings }),
  });
}
