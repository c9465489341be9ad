/** Options that are valid, and probably don't check what their author thinks. */

import { parseExpressionAt } from "acorn";
import { optionsOfCrashes } from "./cluster/check-crashes.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Model } from "./model/model.ts";

type Functions = { readonly [name: string]: { readonly length: number } | undefined };

/** A sentence for each such option. */
export function oddOptionsOf(subject: Cluster | Model): readonly string[] {
  const ofSteps = ignoringAfter("step", subject.options.step);
  if (subject.kind === "model") return ofSteps;
  return [
    ...ofSteps,
    ...ignoringAfter("nodeSteps", subject.options.nodeSteps),
    ...comparingViews(subject.options.step),
    ...idleCrashes(subject.options),
    ...withoutCrashes(subject.options),
    ...endlessRecovery(subject.options),
    ...hiddenDeadlocks(subject.options),
  ];
}

/** Such a function never sees a state in which a run ends. */
function ignoringAfter(option: string, properties: Functions = {}): readonly string[] {
  return Object.keys(properties)
    .filter((name) => takesOneArgument(properties[name]))
    .map(
      (name) =>
        `${option}.${name} takes one argument, so it sees only the state before a step. What holds in each state belongs under always. If this is meant, name the second argument too.`,
    );
}

/** A function's length does not count a rest parameter, or one with a default. */
function takesOneArgument(property: Functions[string]): boolean {
  if (property?.length !== 1) return false;
  const text = Function.prototype.toString.call(property);
  return (parametersIn(text) ?? parametersIn(`function ${text}`)) === 1 && !/\barguments\b/.test(text);
}

/** Null if the text is not a function by itself, as that of a method. */
function parametersIn(text: string): number | null {
  try {
    const node = parseExpressionAt(text, 0, { ecmaVersion: "latest" });
    return "params" in node ? node.params.length : null;
  } catch {
    return null;
  }
}

const FIRST_TWO_PARAMETERS = /^[^(]*\(\s*([\w$]+)\s*,\s*([\w$]+)\s*\)/;
const SAME_PART = /(?<![\w$.])([\w$]+)\.(nodes|messages|history)\s*[!=]==?\s*([\w$]+)\.\2(?![\w$]|\s*(?:\??\.|\[))/g;

/** To make these parts one object if they are equal, the search would have to compare them in each transition. */
function comparingViews(properties: Functions = {}): readonly string[] {
  return Object.entries(properties).flatMap(([name, property]) => {
    const text = property === undefined ? "" : Function.prototype.toString.call(property);
    const states: readonly unknown[] = FIRST_TWO_PARAMETERS.exec(text)?.slice(1) ?? [];
    const found = [...text.matchAll(SAME_PART)].find(
      ([, left, , right]) => states.includes(left) && states.includes(right),
    );
    if (found === undefined) return [];
    return [`step.${name} compares the whole ${found[2]} of two states, which are never ===. Use isEqual.`];
  });
}

function idleCrashes({ faults = {} }: Cluster["options"]): readonly string[] {
  const { mayCrash, crashStop = 0, crashRecovery = 0 } = faults;
  const isIdle = mayCrash?.length === 0 && (crashStop !== 0 || crashRecovery !== 0);
  return isIdle ? ["faults.mayCrash is empty, so no node crashes. Leave it out to let all of them crash."] : [];
}

function withoutCrashes(options: Cluster["options"]): readonly string[] {
  const { crashStop = 0, crashRecovery = 0 } = options.faults ?? {};
  if (crashStop !== 0 || crashRecovery !== 0) return [];
  return optionsOfCrashes(options).map((name) => `faults.${name} has no effect, since the budgets for crashes are 0.`);
}

function endlessRecovery({ synchrony, faults, fairness, eventually, leadsTo }: Cluster["options"]): readonly string[] {
  const { crashRecovery = 0, mayCrash } = faults ?? {};
  const waits = synchrony?.since === "recovery" && crashRecovery !== 0 && mayCrash?.length !== 0;
  if (!waits || Object.keys({ ...eventually, ...leadsTo }).length === 0) return [];
  const needs = [
    ...((fairness?.restart ?? "none") === "none" ? ['fairness: { restart: "weak" }'] : []),
    ...(crashRecovery === "unlimited" ? ["a number as faults.crashRecovery"] : []),
  ];
  if (needs.length === 0) return [];
  return [`with since: "recovery", this cluster may never become synchronous. Give it ${needs.join(" and ")}.`];
}

function hiddenDeadlocks({ deadlock, quiescent = {}, faults = {}, synchrony }: Cluster["options"]): readonly string[] {
  const doFaultsEnd = synchrony !== undefined && synchrony.since !== "start";
  if (deadlock !== "forbidden" || Object.keys(quiescent).length > 0 || doFaultsEnd) return [];
  return (["crashRecovery", "partitions"] as const)
    .filter((fault) => faults[fault] === "unlimited")
    .map(
      (fault) =>
        `faults.${fault} is unlimited and hides deadlocks, since a fault counts as an action. Give it a number.`,
    );
}
