/** A violated property for its drawing, with the text that it has in the spec. */

import { esbuild } from "../esbuild.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { AFTER_PREFIX, hasPrefix } from "../cluster/prefix.ts";
import type { Model } from "../model/model.ts";
import { optionOf } from "../properties.ts";
import type { PropertyId, PropertyKind } from "../properties.ts";
import { misfitText } from "../refinement/text.ts";
import { violationText } from "../report/text.ts";
import type { PropertyResult } from "../run.ts";
import type { Claim } from "./from-trace.ts";

/** @param result of a property that is violated, with its trace */
export async function claimOf(
  subject: Cluster | Model,
  result: PropertyResult,
  sentence: string = violationText(result, result.trace?.length ?? 0),
): Promise<Claim> {
  const { name, kind, ending, misfit } = result;
  return {
    property: name,
    sentence: subject.kind === "cluster" && hasPrefix(subject.options) ? `${sentence} ${AFTER_PREFIX}` : sentence,
    code: misfit === undefined ? await codeOf(subject, result) : misfitText(misfit),
    label: result.valency?.disagreement === undefined ? labelOf(name, kind) : "two values are decided here",
    ...(ending === undefined ? {} : { loop: ending.loop }),
  };
}

/** The fault in the last state; null if it is in the whole run. */
function labelOf(name: string, kind: PropertyKind): string | null {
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
      return "one silent process blocks the others here";
    case "deadlock":
      return "no action is possible here";
    case "eventually":
    case "leadsTo":
    case "sometimes":
      return null;
  }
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

/**
 * Undoes the compiler's renaming of a parameter that hides a variable outside: `({ nodes: nodes2 }) => nodes2.length` was
 * `({ nodes }) => nodes.length`, unless it uses the variable outside too.
 */
function withOwnNames(code: string): string {
  return [...code.matchAll(/([A-Za-z_$][\w$]*): (\1\d+)\b/g)].reduce((text, [pattern, name = "", renamed = ""]) => {
    if (wordIn(name).test(text.replaceAll(pattern, ""))) return text;
    return text.replaceAll(pattern, name).replaceAll(wordIn(renamed), name);
  }, code);
}

/** A variable where it is used, and not a field of the same name. */
function wordIn(name: string): RegExp {
  return new RegExp(`(?<![\\w$.])${name.replaceAll("$", "\\$&")}(?![\\w$:])`, "g");
}
