import type { Outcome } from "../expectation.ts";
import { EXIT } from "../exit.ts";
import type { Expectation } from "../manifest.ts";
import type { RunResult } from "../run.ts";
import { count } from "./console.ts";
import type { Console } from "./console.ts";
import { unjudgedNotes } from "./unjudged.ts";
import { warningsOf } from "./warnings.ts";

/** Prints a model's result on one line, and below it what is not as expected or was not judged, and its warnings. */
export function reportModelLine(
  console: Console,
  title: string,
  expect: Expectation | null,
  result: RunResult,
  { exitCode, differences }: Outcome,
): void {
  const { colors } = console;
  const mark = exitCode === EXIT.ok ? colors.green("ok  ") : colors.red("FAIL");
  const expected = expect?.property !== undefined && exitCode === EXIT.ok;
  const verdict = expected ? `${expect.property} breaks, as expected` : result.verdict;
  const hasOwnCounts = result.reduction !== null && !result.reduction.isCounted;
  const remarks = `${hasOwnCounts ? ", reduced" : ""}${result.hasPrefix === true ? ", after a prefix" : ""}`;
  const counts = `${count(result.distinct)} distinct, ${count(result.generated)} generated, depth ${result.depth}${remarks}`;
  console.report(`${mark}  ${title.padEnd(58)} ${verdict}  ${colors.dim(`${counts}, ${result.seconds.toFixed(2)} s`)}`);
  for (const difference of differences) console.report(colors.red(`        ${difference}`));
  for (const note of unjudgedNotes(result)) console.report(colors.dim(`        ${note}`));
  for (const sentence of warningsOf(result)) console.report(colors.yellow(`        Warning: ${sentence}`));
}
