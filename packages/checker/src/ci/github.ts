/** Results where GitHub shows them: at the spec's file in a pull request, and on the page of the workflow's run. */

import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import type { Diagram } from "../diagram/diagram.ts";
import { mermaidText } from "../diagram/mermaid.ts";
import { isGood, selectionText } from "./outcome.ts";
import type { Outcome } from "./outcome.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export function isGitHub(environment: Environment): boolean {
  return environment["GITHUB_ACTIONS"] === "true";
}

/** The workflow command that marks a spec's file with an error. */
export function annotationOf(outcome: Outcome, environment: Environment): string {
  return `::error ${placeOf(outcome, environment)}::${data(outcome.reason)}`;
}

/** The workflow command that marks a spec's file with a model's warnings. */
export function warningAnnotationOf(outcome: Outcome, environment: Environment): string {
  return `::warning ${placeOf(outcome, environment)}::${data((outcome.warnings ?? []).join("\n"))}`;
}

function placeOf({ file, title }: Outcome, environment: Environment): string {
  const path = relative(environment["GITHUB_WORKSPACE"] ?? ".", file);
  return `file=${property(path)},title=${property(`quorate-check: ${title}`)}`;
}

/** Reports longer than this are cut, since GitHub rejects a summary above 1 MiB. */
const REPORT_LENGTH_MAX = 20_000;
const REPORTS_MAX = 20;
/** Mermaid draws no more than some hundred steps. */
const STEPS_MAX = 100;

/** Adds the results to the summary of a workflow's run, if there is one. */
export function appendSummary(
  outcomes: readonly Outcome[],
  diagrams: ReadonlyMap<string, Diagram>,
  environment: Environment,
  grep: readonly string[] = [],
): void {
  const file = environment["GITHUB_STEP_SUMMARY"];
  if (file !== undefined && file !== "") appendFileSync(file, summaryOf(outcomes, diagrams, grep));
}

/**
 * The results in GitHub's Markdown.
 *
 * @param diagrams the counterexamples, by the titles of outcomes
 * @param grep the patterns of `--grep`
 */
export function summaryOf(
  outcomes: readonly Outcome[],
  diagrams: ReadonlyMap<string, Diagram> = new Map(),
  grep: readonly string[] = [],
): string {
  const bad = outcomes.filter((outcome) => !isGood(outcome));
  const good = outcomes.length - bad.length;
  const lines = [`### quorate-check: ${good} of ${outcomes.length} models and mutants are as expected`, ""];
  if (grep.length > 0) lines.push(`<p>${html(selectionText(grep))}</p>`, "");
  for (const { title, reason, report } of bad.slice(0, REPORTS_MAX)) {
    const cut = report.length > REPORT_LENGTH_MAX ? `${report.slice(0, REPORT_LENGTH_MAX)}\n...` : report;
    lines.push(`<details><summary><b>${html(title)}</b>: ${html(reason)}</summary>`);
    lines.push("", `<pre>${html(cut).replaceAll("\n", "&#10;")}</pre>`, "");
    for (const line of pictureOf(diagrams.get(title))) lines.push(line);
    lines.push("</details>", "");
  }
  if (bad.length > REPORTS_MAX) lines.push(`${bad.length - REPORTS_MAX} more are in the log.`, "");
  return `${[...lines, ...notesOf(outcomes.filter(isGood))].join("\n")}\n`;
}

/** The runs that were not judged in models that are as expected. */
function notesOf(outcomes: readonly Outcome[]): readonly string[] {
  const notes = outcomes.flatMap(({ title, notes: own = [] }) => own.map((note) => `${title}: ${note}`));
  if (notes.length === 0) return [];
  const text = html(notes.join("\n").slice(0, REPORT_LENGTH_MAX)).replaceAll("\n", "&#10;");
  return ["<details><summary>Some runs were not judged</summary>", "", `<pre>${text}</pre>`, "", "</details>", ""];
}

/** A counterexample in a form that GitHub draws. */
function pictureOf(diagram: Diagram | undefined): readonly string[] {
  if (diagram === undefined || diagram.steps.length > STEPS_MAX) return [];
  return ["```mermaid", mermaidText(diagram), "```", ""];
}

function html(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

/** The text of a workflow command. */
function data(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function property(text: string): string {
  return data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
