/** Matchers for specs, for vitest and for every test runner with the same `expect.extend`. */

import { absenceText } from "../absent-property.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { prefixWarnings } from "../cluster/prefix-warnings.ts";
import { strayTimeout } from "../cluster/timers.ts";
import type { TimerUse } from "../engine/system.ts";
import { withOnly } from "../gate/jobs.ts";
import { judge, reasonOf } from "../expectation.ts";
import { EXIT } from "../exit.ts";
import { setting } from "../catalog/settings.ts";
import type { Model } from "../model/model.ts";
import { oddOptionsOf } from "../odd-options.ts";
import { searchForOne } from "../one-property.ts";
import { anything, each, fields, list, oneOf, text, yesOrNo } from "../options.ts";
import type { Check } from "../options.ts";
import { isAboutRuns, levelsTo, PROPERTY_KINDS } from "../properties.ts";
import type { PropertyKind } from "../properties.ts";
import { collected } from "../report/console.ts";
import { reportTrace } from "../report/text.ts";
import { boundOf, onlyWithin, unjudgedNotes } from "../report/unjudged.ts";
import { warningsOf } from "../report/warnings.ts";
import type { PropertyResult, RunLimits, RunResult } from "../run.ts";
import { runSpec } from "../run-spec.ts";
import type { ParameterValues, Spec } from "../spec.ts";
import { systemOf } from "../subject.ts";
import { pathsAlong } from "../trace/follow.ts";
import { unjudgedEndText } from "../trace/later-end.ts";
import { isClaimed, replay } from "../trace/replay.ts";
import type { ReplayResult } from "../trace/replay.ts";
import { traceText } from "../trace/text.ts";
import type { Trace } from "../trace/trace.ts";

/** A spec, or the state space that its `build` returns. */
export type Subject = Spec | Cluster | Model;

export interface HoldOptions extends Pick<RunLimits, "statesMax" | "depthMax" | "millisecondsMax" | "reduce"> {
  /** Values of the spec's parameters; the others have their defaults. */
  readonly parameters?: ParameterValues;
  /** Checks this property only. */
  readonly property?: string;
}

/** A counterexample that was found before, as `quorate-check replay --emit-test` writes it. */
export interface Counterexample {
  readonly parameters?: ParameterValues;
  readonly property: string;
  readonly kind: PropertyKind;
  /** Its actions, as a report prints them. */
  readonly steps: readonly string[];
}

/** A search to the depth 0 would pass. */
const depth: Check = (value, place) => {
  if (typeof value !== "number" || !(value >= 1)) throw new TypeError(`${place} should be a number from 1 on`);
};

const limit: Check = (value, place) => {
  if (typeof value !== "number" || !(value >= 0)) throw new TypeError(`${place} should be a number from 0 on`);
};

/** A misspelt option would be ignored, and a test might claim less than it says. */
const checkHoldOptions = fields<HoldOptions>({
  parameters: each(anything),
  property: text,
  statesMax: limit,
  depthMax: depth,
  millisecondsMax: limit,
  reduce: (value, place) => (typeof value === "string" ? oneOf("symmetry", "all") : yesOrNo)(value, place),
});
const checkCounterexample = fields<Counterexample>({
  parameters: each(anything),
  property: text,
  // oxlint-disable-next-line spread/arguments -- a few fixed words
  kind: oneOf(...PROPERTY_KINDS),
  steps: list,
});

/** Whether a matcher's `this` tells of `.not`. If a program calls a matcher itself, `this` may be anything. */
function isNegated(assertion: unknown): boolean {
  return typeof assertion === "object" && assertion !== null && "isNot" in assertion && assertion.isNot === true;
}

export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/**
 * Whether all properties hold in all states. A search that a limit ends does not show that, except `depthMax`, which says how
 * far to look.
 */
export async function toHold(this: unknown, received: unknown, options: HoldOptions = {}): Promise<MatcherResult> {
  checkHoldOptions(options, "toHold(...)");
  const { parameters = {}, property, ...limits } = options;
  const { spec, values } = subjectOf(received, parameters);
  const search = (variant: Spec): Promise<RunResult> => runSpec("the spec", variant, values, limits);
  const result = await (property === undefined ? search(spec) : searchForOne(spec, property, search));
  if (property !== undefined && !result.properties.some(({ name }) => name === property)) {
    throw new TypeError(absenceText(spec.build(values), property));
  }
  const ofRuns = result.limit === "max-depth" ? result.properties.find(({ kind }) => isAboutRuns(kind)) : undefined;
  if (ofRuns !== undefined) {
    throw new TypeError(`${ofRuns.name} is about whole runs, so it needs all states: leave out depthMax.`);
  }
  // Otherwise a test of one such property would pass without a state that it is about.
  const untested = result.properties.filter(
    ({ kind, verdict }) =>
      (kind === "sometimes" && verdict === "unknown") || (kind === "quiescent" && result.quiescent === 0),
  );
  const match = matched(result, this, property, property === undefined || untested.length === 0);
  if (match.pass && !isNegated(this)) warn([...untested.map(untestedNote), ...unjudgedNotes(result)]);
  if (!match.pass && isNegated(this)) warn(unbrokenNotes(result, property));
  return match;
}

/** Only `depthMax` lets a test pass with such a property. */
function untestedNote({ name }: PropertyResult): string {
  return `${name} was not tested: no state within depthMax is one that it is about.`;
}

/** `.not` also passes if something is never reached, as in a model that is too small for its bug. A test may mean that of `sometimes`. */
function unbrokenNotes({ properties }: RunResult, property: string | undefined): readonly string[] {
  if (properties.some(({ verdict }) => verdict === "violated")) return [];
  return properties
    .filter(({ name, kind, verdict }) => verdict === "unreached" && !(kind === "sometimes" && name === property))
    .map(({ name }) => `.not.toHold() passes without a counterexample, only since ${name} is never reached.`);
}

/**
 * Whether the bug of a counterexample is gone: its property holds after each of these steps; or, if the code no longer allows them,
 * in all states that are as near.
 */
export async function toSurvive(
  this: unknown,
  received: unknown,
  counterexample: Counterexample,
): Promise<MatcherResult> {
  checkCounterexample(counterexample, "toSurvive(...)");
  const { parameters = {}, property, kind, steps } = counterexample;
  list(steps, "steps");
  const { spec, values } = subjectOf(received, parameters);
  const subject = spec.build(values);
  const system = systemOf(subject);
  if (!isClaimed(system, { property, kind })) throw new TypeError(absenceText(subject, property, kind));
  if (!isAboutRuns(kind)) {
    const replayed = (path: Trace, isWholeRun: boolean): ReplayResult =>
      replay(system, path, { property, kind }, undefined, isWholeRun);
    const joined: Trace[] = [];
    const replays = pathsAlong(system, steps, (beginning) => joined.push(beginning)).map((path) =>
      replayed(path, true),
    );
    for (const { verdict, trace } of [...replays, ...joined.map((beginning) => replayed(beginning, false))]) {
      if (verdict !== "violated") continue;
      const text = `${property} still breaks at the end of these steps:\n\n${traceText(trace)}`;
      return { pass: false, message: () => text };
    }
    // A constraint may exclude these steps, and leave others that lead to the bug.
    const isFollowed = replays.length > 0 && replays.every(({ verdict }) => verdict === "holds");
    if (isFollowed) {
      const only = withOnly(spec, property).build(values);
      warn([...oddOptionsOf(only), ...prefixWarnings(only)]);
      if (replays.some((result) => "isEndUnjudged" in result)) warn([unjudgedEndText(property)]);
      warnOfSomeStates(system.missingFields?.sentences() ?? [], system.timers());
      return { pass: true, message: () => `${property} holds after each of these steps.` };
    }
  }
  const limits = isAboutRuns(kind) ? {} : { depthMax: levelsTo(steps.length + 1, kind) };
  const result = await searchForOne(spec, property, (only) => runSpec("the spec", only, values, limits));
  const match = matched(result, this, property);
  const bound = boundOf(result);
  // With `.not`, a search without a verdict has `pass` too.
  if (match.pass && !isNegated(this) && bound !== null) warn([`${property} holds ${onlyWithin(bound)}`]);
  return match;
}

/** @param mayEndAtDepth whether a search to `depthMax` is enough */
function matched(
  result: RunResult,
  assertion: unknown,
  property: string | undefined,
  mayEndAtDepth = true,
): MatcherResult {
  warn(warningsOf(result));
  if (result.missingToDepth !== undefined) warnOfSomeStates(result.missingToDepth, result.timers);
  const outcome = judge(result, null);
  const isDeepEnough = mayEndAtDepth && result.limit === "max-depth";
  if (outcome.exitCode === EXIT.ok || isDeepEnough) {
    const states = `${result.distinct} states`;
    return { pass: true, message: () => `All properties hold in ${states}, and one of them should not.` };
  }
  const lines = collected((console) => reportTrace(console, result));
  const isOfOther =
    property !== undefined &&
    result.properties.some(({ name, verdict }) => verdict === "violated" && name !== property);
  // A search without a verdict fails the test, also after `.not`.
  const hasVerdict = !isOfOther && outcome.exitCode !== EXIT.evaluation && outcome.exitCode !== EXIT.incomplete;
  return {
    pass: !hasVerdict && isNegated(assertion),
    message: () => [reasonOf(result, outcome), ...lines].join("\n"),
  };
}

function warn(sentences: readonly string[]): void {
  for (const sentence of sentences) process.emitWarning(sentence);
}

/** Other states may have these fields and timers, but the test passes without them. */
function warnOfSomeStates(missingFields: readonly string[], timers: TimerUse): void {
  const stray = strayTimeout(timers);
  const sentences = stray === null ? missingFields : [...missingFields, `${stray}.`];
  warn(sentences.map((sentence) => `as far as this test looks, ${sentence}`));
}

/** @throws UserError if the parameters don't fit */
function subjectOf(
  received: unknown,
  parameters: ParameterValues,
): { readonly spec: Spec; readonly values: ParameterValues } {
  const kind = typeof received === "object" && received !== null && "kind" in received ? received.kind : null;
  if (kind === "spec") {
    const spec = received as Spec;
    return { spec, values: setting(spec, null, "the spec", parameters).parameters };
  }
  if (kind !== "cluster" && kind !== "model") {
    throw new TypeError("expect(...) needs a spec(...), a cluster(...) or a model(...) here.");
  }
  if (Object.keys(parameters).length > 0)
    throw new TypeError(`A ${kind}(...) has no parameters: pass the spec instead.`);
  const subject = received as Cluster | Model;
  return { spec: { kind: "spec", about: "", parameters: {}, build: () => subject }, values: {} };
}
