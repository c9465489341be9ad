/** A violated property for its drawing, with the text that it has in the spec. */

import { esbuild } from "../esbuild.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { AFTER_PREFIX, hasPrefix } from "../cluster/prefix.ts";
import type { Model } from "../model/model.ts";
import { optionOf } from "../properties.ts";
import type { PropertyId } from "../properties.ts";
import { misfitText } from "../refinement/text.ts";
import { violationText } from "../report/text.ts";
import type { PropertyResult } from "../run.ts";
import type { Claim } from "./from-trace.ts";

/** @param result of a property that is violated, with its trace */
export async function claimOf(
  subject: Cluster | Model,
  result: PropertyResult,
  sentence: string = sentenceOf(result),
): Promise<Claim> {
  const { name, ending, misfit } = result;
  return {
    property: name,
    sentence: subject.kind === "cluster" && hasPrefix(subject.options) ? `${sentence} ${AFTER_PREFIX}` : sentence,
    code: misfit === undefined ? await codeOf(subject, result) : misfitText(misfit),
    label: labelOf(result),
    ...(ending === undefined ? {} : { loop: ending.loop }),
  };
}

function sentenceOf(result: PropertyResult): string {
  // A replay does not find out which lemma is broken.
  if (result.kind === "valency" && result.valency === undefined) return `Property ${result.name} does not hold.`;
  return violationText(result, result.trace?.length ?? 0);
}

/** The fault in the last state; null if it is in the whole run. */
function labelOf({ name, kind, valency }: PropertyResult): string | null {
  switch (kind) {
    case "always":
    case "quiescent":
      return `${name} does not hold here`;
    case "step":
    case "refines":
      return `${name} does not hold for the last step`;
    case "alwaysPossible":
      return `${name} can't be reached from here`;
    case "valency":
      return valencyLabel(valency);
    case "deadlock":
      return "no action is possible here";
    case "eventually":
    case "leadsTo":
    case "sometimes":
      return null;
  }
}

/** @param found undefined for a replay, which only knows that the property is still violated */
function valencyLabel(found: PropertyResult["valency"]): string {
  if (found === undefined) return "the counterexample ends here";
  if (found.disagreement !== undefined) return "two values are decided here";
  if (found.silent !== undefined) return "one silent process blocks the others here";
  return found.lemma === 3 ? "one event settles the decision from here" : "at most one decision is possible here";
}

async function codeOf({ options }: Cluster | Model, property: PropertyId): Promise<string | null> {
  const nodeSteps = "nodeSteps" in options ? options.nodeSteps : undefined;
  // A saved trace has the kind `step` for a property of `nodeSteps` too.
  const groups = Object.entries({ ...options, step: { ...nodeSteps, ...options.step } });
  const group: unknown = groups.find(([own]) => own === optionOf(property))?.[1];
  if (typeof group !== "object" || group === null) return null;
  const found: unknown = Object.entries(group).find(([own]) => own === property.name)?.[1];
  const functions = Array.isArray(found) ? found : [found];
  const texts = await Promise.all(functions.map(async (own) => (typeof own === "function" ? await textOf(own) : "")));
  const [text = "", goal] = texts;
  if (text === "") return null;
  return goal === undefined ? text : `after  ${text}\ncomes  ${goal}`;
}

/** A function's source with spaces and lines, which are lost when a spec is compiled. */
async function textOf(own: (...values: never) => unknown): Promise<string> {
  const source = String(own);
  try {
    const { code } = await esbuild().transform(`own = ${source}`, { logLevel: "silent", tsconfigRaw: {} });
    return withOwnNames(code.trim().replace(/^own = |;$/g, ""));
  } catch {
    // A method has no form outside of its object.
    return source;
  }
}

/** `nodes: nodes2` where it declares a variable: before an arrow, an assignment or `of`. In a record, both names are the author's. */
const RENAMED = /([A-Za-z_$][\w$]*): (\1\d+)\b(?=[^();]*(?:\) =>| = | of ))/g;

/**
 * Undoes the compiler's renaming of a parameter that hides a variable outside: `({ nodes: nodes2 }) => nodes2.length` was
 * `({ nodes }) => nodes.length`, unless it uses the variable outside too.
 */
function withOwnNames(code: string): string {
  return [...code.matchAll(RENAMED)].reduce((text, [pattern, name = "", renamed = ""]) => {
    if (wordIn(name).test(text.replaceAll(pattern, ""))) return text;
    return text.replaceAll(pattern, name).replaceAll(wordIn(renamed), name);
  }, code);
}

/** A variable where it is used, and not a field of the same name. */
function wordIn(name: string): RegExp {
  return new RegExp(`(?<![\\w$.])${name.replaceAll("$", "\\$&")}(?![\\w$:])`, "g");
}
