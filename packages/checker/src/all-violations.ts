/** Finds all violated properties of a spec, each with its shortest counterexample. */

import { UserError } from "./exit.ts";
import { keyOf, optionOf } from "./properties.ts";
import type { PropertyResult, RunResult } from "./run.ts";
import type { Spec } from "./spec.ts";

type Subject = ReturnType<Spec["build"]>;

/**
 * A violation ends a search, so the next search no longer checks that property, until one has seen all states or was ended by
 * something else. The counts are those of the last search.
 *
 * @param explore runs a spec once
 * @param expected a property whose violation is a success, and so must not hide a failure
 * @param onError gets the user's error of a later search, which is otherwise thrown. The result is then that of the earlier ones
 */
export async function findAllViolations(
  spec: Spec,
  explore: (spec: Spec) => Promise<RunResult>,
  expected?: string,
  onError?: (error: UserError) => void,
): Promise<RunResult> {
  const violated: PropertyResult[] = [];
  // A later search has less time, and may end before it gets there again.
  const reached = new Map<string, PropertyResult>();
  // The warnings about violated properties, which later searches no longer have. One may explain the violation.
  const warnings: string[] = [];
  const faults: string[] = [];
  let seconds = 0;
  let soFar: RunResult | null = null;
  for (;;) {
    let result: RunResult;
    try {
      result = await explore(violated.length === 0 ? spec : without(spec, violated));
    } catch (error) {
      if (soFar === null || onError === undefined || !(error instanceof UserError)) throw error;
      onError(error);
      return soFar;
    }
    seconds += result.seconds;
    const found = result.properties.filter(({ verdict }) => verdict === "violated");
    const isLast =
      found.length === 0 ||
      result.limit !== null ||
      result.failure !== null ||
      !result.properties.some(({ verdict }) => verdict === "unknown");
    const others = result.properties
      .filter((property) => !violated.some((other) => keyOf(property) === keyOf(other)))
      .map((property) => (property.verdict === "unknown" ? (reached.get(keyOf(property)) ?? property) : property));
    // Unlike a function that fails, that leaves the violations as they are.
    const isDoubt = result.failure?.isOfSecondSearch === true && violated.some(({ name }) => name !== expected);
    const failure = isDoubt ? null : result.failure;
    const isViolated = violated.length > 0 && failure === null;
    soFar = {
      ...result,
      seconds,
      failure,
      ...(warnings.length === 0 ? {} : { oddOptions: [...warnings, ...(result.oddOptions ?? [])] }),
      ...(faults.length === 0 ? {} : { fileFaults: [...new Set([...faults, ...(result.fileFaults ?? [])])] }),
      ...(isDoubt ? { needsMessagesAgain: true } : {}),
      verdict: isViolated ? "violated" : result.verdict,
      properties: [
        ...violated,
        ...(violated.some(({ kind }) => kind === "quiescent") ? others.map(withAnyEnd) : others),
      ],
    };
    if (isLast) return soFar;
    for (const property of found) violated.push(property);
    for (const own of result.properties) if (own.verdict === "reached") reached.set(keyOf(own), own);
    for (const warning of result.oddOptions ?? []) if (isAboutAny(warning, found)) warnings.push(warning);
    for (const fault of result.fileFaults ?? []) faults.push(fault);
  }
}

function isAboutAny(warning: string, properties: readonly PropertyResult[]): boolean {
  return properties.some((property) => warning.startsWith(`${optionOf(property)}.${property.name} `));
}

/** `quiescent` properties tell a proper end from a deadlock. A search without one of them has not ruled out deadlocks. */
function withAnyEnd(property: PropertyResult): PropertyResult {
  return property.kind === "deadlock" ? { ...property, verdict: "unknown" } : property;
}

/** The spec without these claims. A property of states stays as one that always holds, since others may depend on its kind. */
function without(spec: Spec, violated: readonly PropertyResult[]): Spec {
  return {
    ...spec,
    build: (parameters) => {
      const subject = spec.build(parameters);
      const options: { [option: string]: unknown } = { ...subject.options };
      for (const property of violated) {
        const { name, kind } = property;
        if (kind === "deadlock") options["deadlock"] = "allowed";
        const option = optionOf(property);
        const properties = options[option];
        if (typeof properties !== "object" || properties === null || !Object.hasOwn(properties, name)) continue;
        const others = Object.entries(properties).filter(([other]) => other !== name);
        const isOfStates = kind !== "refines" && kind !== "valency";
        options[option] = Object.fromEntries(isOfStates ? [...others, [name, () => true]] : others);
      }
      return { ...subject, options } as unknown as Subject;
    },
  };
}
