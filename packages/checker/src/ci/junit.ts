/** Results as JUnit's XML, which nearly every CI server shows: a suite for each spec, a case for each model and mutant. */

import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { errorText } from "@quorate/core/words";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { isGood } from "./outcome.ts";
import type { Outcome } from "./outcome.ts";
import { makeFolder } from "../folders.ts";

/** @throws UserError if the file can't be written */
export function writeJunit(file: string, outcomes: readonly Outcome[], grep: readonly string[] = []): void {
  try {
    makeFolder(dirname(file));
    writeFileSync(file, junitXml(outcomes, grep));
  } catch (error) {
    throw new UserError(
      EXIT.system,
      `The results can't be saved: ${errorText(error)}. Name another file with --junit.`,
    );
  }
}

/** @param grep the patterns of `--grep` */
export function junitXml(outcomes: readonly Outcome[], grep: readonly string[] = []): string {
  const suites = new Map<string, Outcome[]>();
  for (const outcome of outcomes) {
    const own = suites.get(outcome.spec) ?? [];
    suites.set(outcome.spec, [...own, outcome]);
  }
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="quorate-check" ${totals(outcomes)}>`,
    ...[...suites].flatMap(([spec, own]) => [
      `  <testsuite name="${escaped(spec)}" ${totals(own)}>`,
      ...properties(grep),
      ...own.map(testCase),
      "  </testsuite>",
    ]),
    "</testsuites>",
    "",
  ].join("\n");
}

function properties(grep: readonly string[]): readonly string[] {
  if (grep.length === 0) return [];
  const lines = grep.map((pattern) => `      <property name="grep" value="${escaped(pattern)}"/>`);
  return ["    <properties>", ...lines, "    </properties>"];
}

function totals(outcomes: readonly Outcome[]): string {
  const bad = outcomes.filter((outcome) => !isGood(outcome));
  const errors = bad.filter(({ exitCode }) => isError(exitCode)).length;
  const seconds = outcomes.reduce((sum, outcome) => sum + outcome.seconds, 0);
  return `tests="${outcomes.length}" failures="${bad.length - errors}" errors="${errors}" time="${seconds.toFixed(3)}"`;
}

function testCase(outcome: Outcome): string {
  const { spec, title, seconds, exitCode, reason, report, notes = [], warnings = [] } = outcome;
  const start = `    <testcase classname="${escaped(spec)}" name="${escaped(title)}" time="${seconds.toFixed(3)}"`;
  if (isGood(outcome)) {
    const lines = [...notes, ...warnings.map((sentence) => `Warning: ${sentence}`)];
    if (lines.length === 0) return `${start}/>`;
    return `${start}>\n      <system-out>${escaped(lines.join("\n"))}</system-out>\n    </testcase>`;
  }
  const kind = isError(exitCode) ? "error" : "failure";
  return `${start}>\n      <${kind} message="${escaped(reason).replaceAll("\n", "&#10;")}">${escaped(report)}</${kind}>\n    </testcase>`;
}

/** Whether a model could not be judged, as opposed to one that was found wrong. */
function isError(exitCode: ExitCode): boolean {
  return exitCode === EXIT.load || exitCode === EXIT.evaluation || exitCode === EXIT.system;
}

const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** Text for XML. Characters that XML can't contain are replaced. */
function escaped(text: string): string {
  return text
    .replace(/\p{Surrogate}/gu, "\ufffd")
    // oxlint-disable-next-line no-control-regex -- these are the ones to replace
    .replace(/[\0-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]/g, "\ufffd")
    .replace(/[&<>"]/g, (character) => ENTITIES[character] ?? character);
}
