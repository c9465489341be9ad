/** Prints a run's result. */

import { AFTER_PREFIX } from "../cluster/prefix.ts";
import { fileURLToPath } from "node:url";
import type { Console } from "./console.ts";
import { count } from "./console.ts";
import { pileText } from "./pile.ts";
import type { ParameterValues, Spec } from "../spec.ts";
import { misfitText } from "../refinement/text.ts";
import { stepText } from "../trace/text.ts";
import type { Trace } from "../trace/trace.ts";
import type { LimitName } from "../engine/limits.ts";
import type { RunEnding } from "../liveness/run-trace.ts";
import type { PropertyKind } from "../properties.ts";
import { labelLines, settledText } from "../valency/text.ts";
import { isEqual } from "../values/equal.ts";
import { isComplete } from "../run.ts";
import type { PropertyResult, RunResult } from "../run.ts";
import { boundOf } from "./unjudged.ts";
import type { Cut } from "./unjudged.ts";
import { LOOKED_AT } from "./variety.ts";
import { warningsOf } from "./warnings.ts";

/** With more parameters than this, a title leaves out those with default values. */
const PARAMETERS_NAMED = 4;

/** `spec:model (name=value, ...)`. */
export function titleOf(name: string, { parameters: known }: Spec, parameters: ParameterValues): string {
  const all = Object.entries(parameters);
  const named = all.length <= PARAMETERS_NAMED ? all : all.filter(([key, value]) => value !== known[key]?.default);
  const texts = named.map(([key, value]) => `${key}=${value}`);
  if (named.length < all.length) texts.push(named.length === 0 ? "all by default" : "others by default");
  return texts.length === 0 ? name : `${name} (${texts.join(", ")})`;
}

/** Prints the verdict of each property. */
export function reportProperties(console: Console, result: RunResult): void {
  const { properties, quiescent, timers, isConstrained } = result;
  const { colors } = console;
  const width = properties.reduce((most, { kind }) => Math.max(most, kind.length), "sometimes".length);
  for (const { name, kind, verdict, trace, isBounded, valency } of properties) {
    const good = verdict === "holds" || verdict === "reached";
    const mark = good ? colors.green("ok") : verdict === "unknown" ? colors.yellow("??") : colors.red("NO");
    let where = "";
    if (verdict === "reached") where = stepsTo(trace?.length ?? 0);
    if (verdict === "holds" && kind === "quiescent") where = ` in ${plural(quiescent, "quiescent state")}`;
    else if (verdict === "holds" && isBounded === true) where = " in all runs that the model's bounds allow to go on";
    console.report(`  ${mark}  ${kind.padEnd(width)} ${name}: ${verdict}${where}`);
    if (valency !== undefined) for (const line of labelLines(valency)) console.report(`        ${line}`);
  }
  if (properties.some(({ keepsMessages }) => keepsMessages === true)) {
    console.report("  Not judged: runs in which a delivered message is needed again. See network.consumes.");
  }
  // For a property of runs, a constraint may be the reason.
  const isOfTimers = !isConstrained && timers.set.length > 0 && timers.lengths === null;
  const bounded = properties.filter(({ isBounded }) => isBounded === true);
  if (!bounded.some(({ kind, verdict }) => kind === "quiescent" || (verdict === "holds" && isOfTimers))) return;
  console.report(
    "  Not judged: runs that stop because a timer has used up its budget. With synchrony, timers fire on.",
  );
}

/** The distance of a state, from the number of states on the path to it. */
function stepsTo(states: number): string {
  return states === 1 ? " in an initial state" : ` after ${plural(states - 1, "step")}`;
}

function plural(n: number, noun: string): string {
  return `${count(n)} ${noun}${n === 1 ? "" : "s"}`;
}

/** Prints the counterexamples or the failure, if there are any. */
export function reportTrace(
  console: Console,
  result: Pick<RunResult, "properties" | "failure" | "hasPrefix"> & Partial<Cut>,
): void {
  const { colors } = console;
  const heading = result.hasPrefix === true ? `\n${AFTER_PREFIX}\n` : "";
  for (const violated of result.properties) {
    if (violated.verdict !== "violated" || violated.trace === null) continue;
    if (violated.trace.length > LONG_TRACE) {
      console.report(colors.red(`${violated.name} is violated after ${plural(violated.trace.length - 1, "step")}:`));
    }
    console.report(heading);
    reportSteps(console, violated.trace);
    console.report(colors.red(colors.bold(violationText(violated, violated.trace.length))));
    if (violated.misfit !== undefined) console.report(`\n${misfitText(violated.misfit)}\n`);
  }
  if (result.failure !== null) {
    const { error, trace, isAmongThreads } = result.failure;
    if (trace.length > 0) {
      console.report(heading);
      reportSteps(console, trace);
    }
    const early = isAmongThreads === true ? "After some steps (shown without --workers), " : "At the start, ";
    const when = trace.length === 0 ? early : "After these steps, ";
    console.report(colors.red(`${colors.bold(when)}${error.message}`));
    for (const line of placesOf(error.cause)) console.report(line);
    console.report("");
  }
  for (const { name, kind, verdict } of result.properties) {
    if (verdict !== "unreached") continue;
    console.report(colors.red(unreachedText(name, kind, boundOf(result))));
  }
}

/** How the last state of a trace breaks its property, or the run that goes on from there. */
export function violationText({ name, kind, trace, ending, valency }: PropertyResult, states: number): string {
  switch (kind) {
    case "always":
      return `Property ${name} does not hold in state ${states}.`;
    case "step":
      return `Property ${name} does not hold for the step to state ${states}.`;
    case "refines":
      return states === 1
        ? `Refinement ${name} does not hold: the abstract model does not begin like this.`
        : `Refinement ${name} does not hold: the step to state ${states} is not one of the abstract model.`;
    case "quiescent":
      return `Property ${name} does not hold in state ${states}, and nothing more happens there by itself.`;
    case "eventually":
      return `Property ${name} holds in no state of this run. ${endingText(ending, states, trace)}`;
    case "leadsTo":
      return `Property ${name} does not hold: its goal is not met from state ${(ending?.since ?? 0) + 1} on. ${endingText(ending, states, trace)}`;
    case "alwaysPossible":
      return `Property ${name} can't be reached any more from state ${states}.`;
    case "valency":
      return `Property ${name} does not hold: ${valency === undefined ? "" : settledText(valency, states)}`;
    case "deadlock":
      return `State ${states} is a deadlock: no action is possible in it.`;
    case "sometimes":
      return "";
  }
}

function endingText(ending: RunEnding | undefined, states: number, trace: PropertyResult["trace"]): string {
  const next = ending?.loop ?? states;
  const [before, last] = trace?.slice(-2) ?? [];
  // Only time passes in such a step.
  const isIdle = before !== undefined && last !== undefined && isEqual(before.state, last.state);
  if (next === states - 1 && isIdle) return "Its last step may repeat for ever.";
  if (next === states - 1) return `It may end in state ${states}, where nothing more has to happen.`;
  return `State ${states} is state ${next} again, and the steps from there may repeat for ever.`;
}

/** Why a property says nothing about the model. @param bound see `boundOf` */
export function unreachedText(name: string, kind: PropertyKind, bound: string | null = null): string {
  if (kind === "quiescent") {
    return bound === null
      ? `Property ${name} is not tested: no state is quiescent, since in each of them something more can happen by itself.`
      : `Property ${name} is not tested: no state within the ${bound} is quiescent. Such states may lie beyond it.`;
  }
  const cut = bound === null ? "" : ` The search stayed within the ${bound}.`;
  if (kind === "leadsTo") return `Property ${name} is not tested: no run has its condition and then its goal.${cut}`;
  if (kind === "valency") return `Property ${name} is not tested: there are no two decisions to choose from.${cut}`;
  return `Property ${name} is never reached: no state satisfies it.${cut}`;
}

/** Before a trace of more steps than this, its finding is printed as well as after it. */
const LONG_TRACE = 100;

/** Prints a trace step by step, since all of it may be longer than a string can be. */
export function reportSteps(console: Console, trace: Trace): void {
  for (const index of trace.keys()) console.report(`${stepText(trace, index)}\n`);
}

/** The folder of the checker's own code, as it appears in stacks. */
const OWN_CODE = fileURLToPath(new URL("..", import.meta.url));
const PLACES_MAX = 4;

/** The place in the spec's or the protocol's code at which an error was thrown: its stack without the checker's own calls. */
function placesOf(cause: unknown): readonly string[] {
  if (!(cause instanceof Error)) return [];
  const calls = (cause.stack ?? "").split("\n").filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line));
  const theirs = calls.filter((line) => !line.includes(OWN_CODE) && !line.includes("node:internal"));
  return theirs.slice(0, PLACES_MAX);
}

/** Prints each action's counts. Only a complete search with all messages shows that an action is never enabled. */
export function reportActions(console: Console, result: RunResult): void {
  const { actions } = result;
  const rows = actions.map(({ name, taken, found }) => [name, count(taken), count(found), count(taken - found)]);
  if (rows.length === 0) return;
  const header = ["action", "taken", "new states", "known states"];
  const widths = header.map((title, column) =>
    rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), title.length),
  );
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join("  ");
  console.report(console.colors.dim(`  ${line(header)}`));
  const mark = result.reduction?.isCounted === false ? "not taken in this reduced search" : "never enabled";
  for (const [index, row] of rows.entries()) {
    const never = actions[index]?.taken === 0 && isComplete(result);
    console.report(`  ${never ? console.colors.yellow(`${line(row)}  ${mark}`) : line(row)}`);
  }
}

/** Why a search is incomplete. */
export const REASON: { readonly [limit in LimitName]: string } = {
  "max-states": "the search ended at its limit of states",
  "max-depth": "the search ended at its limit of depth",
  "time-limit": "the search ended at its limit of time",
  memory: "there was no memory for more states",
  disk: "the disk took no more states",
  interrupted: "the search was stopped",
};

/** Prints TLC's three lines, and above them the other counts. */
export function reportCounts(console: Console, result: RunResult): void {
  const {
    generated,
    distinct,
    queued,
    depth,
    collisionProbability: collision,
    seconds,
    calls,
    passedOver,
    limit,
    workers,
    isConstrained,
  } = result;
  console.report(
    `  ${seconds.toFixed(2)} s${workers > 1 ? ` with ${workers} workers` : ""}, ${count(Math.round(generated / Math.max(seconds, 1e-3)))} transitions a second, ` +
      `${count(calls)} function calls` +
      (passedOver > 0 ? `, ${count(passedOver)} transitions skipped` : ""),
  );
  console.report(
    `  chance of a fingerprint collision: ${probability(collision.optimistic)} calculated (optimistic), ` +
      `${probability(collision.actual)} from the fingerprints found`,
  );
  if (limit !== null) console.report(console.colors.yellow(`  Incomplete: ${REASON[limit]} (${limit}).`));
  if (result.pile !== undefined) console.report(console.colors.yellow(`  ${pileText(result.pile)}`));
  reportWarnings(console, result);
  reportVariety(console, result);
  if (result.hasPrefix === true)
    console.report("  The search began after the prefix, whose own states don't count for the verdict.");
  if (isConstrained) {
    const cut = `The ${boundOf(result)} kept states from being explored, and so all that comes after them.`;
    console.report(console.colors.yellow(`  ${cut}`));
  }
  const { average, least, most, percentile95 } = outdegree(result.outdegrees);
  console.report(`${generated} states generated, ${distinct} distinct states found, ${queued} states left on queue.`);
  console.report(
    `The depth of the ${isComplete(result) && !isConstrained ? "complete " : ""}state graph search is ${depth}.`,
  );
  console.report(
    `The average outdegree of the state graph is ${average.toFixed(2)} ` +
      `(minimum is ${least}, the maximum ${most} and the 95th percentile is ${percentile95}).`,
  );
}

export function reportWarnings(console: Console, result: RunResult): void {
  for (const sentence of warningsOf(result)) console.report(console.colors.yellow(`  Warning: ${sentence}`));
}

/** Prints which parts of the state vary most, if a limit ended the search. */
function reportVariety(console: Console, { variety = [] }: RunResult): void {
  if (variety.length === 0) return;
  console.report("  Most different values, so these parts are worth a bound:");
  const width = variety.reduce((most, { part }) => Math.max(most, part.length), 0);
  for (const { part, values, fields } of variety) {
    const details = fields.map((field) => `${field.field} ${count(field.values)}`).join(", ");
    const sample = values > LOOKED_AT ? `in ${count(LOOKED_AT)} of them: ` : "";
    console.report(`    ${part.padEnd(width)}  ${count(values)}${details === "" ? "" : `  (${sample}${details})`}`);
  }
}

function probability(value: number): string {
  return value === 0 ? "0" : value.toExponential(1);
}

function outdegree(histogram: readonly number[]): {
  readonly average: number;
  readonly least: number;
  readonly most: number;
  readonly percentile95: number;
} {
  const states = histogram.reduce((sum, states) => sum + (states ?? 0), 0);
  if (states === 0) return { average: 0, least: 0, most: 0, percentile95: 0 };
  let successors = 0;
  let seen = 0;
  let percentile95 = -1;
  for (let degree = 0; degree < histogram.length; degree++) {
    successors += degree * (histogram[degree] ?? 0);
    seen += histogram[degree] ?? 0;
    if (percentile95 < 0 && seen >= 0.95 * states) percentile95 = degree;
  }
  const least = histogram.findIndex((states) => (states ?? 0) > 0);
  return {
    average: successors / states,
    least,
    most: histogram.findLastIndex((states) => (states ?? 0) > 0),
    percentile95,
  };
}
