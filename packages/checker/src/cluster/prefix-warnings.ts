/**
 * Tests the properties of states and steps within a prefix. A fault there is only a warning, since a spec may claim what is true
 * only after its prefix, such as that there is a leader.
 */

import { CALL_MILLISECONDS_MAX, returnsWithin } from "../call-timeout.ts";
import { move } from "../engine/system.ts";
import type { Predicate } from "../engine/system.ts";
import type { Model } from "../model/model.ts";
import { optionOf } from "../properties.ts";
import type { PropertyResult } from "../run-result.ts";
import { SubjectError } from "../subject-error.ts";
import { enter } from "../trace/trace.ts";
import { Hasher } from "../values/hash.ts";
import { SpecError } from "../values/purity.ts";
import type { Cluster } from "./cluster.ts";
import { diskChoices, initialState } from "./initial-states.ts";
import { hasPrefix } from "./prefix.ts";
import { ClusterSystem } from "./system.ts";

/** A sentence for each property with a fault in the prefix, unless it is violated in `results` anyway. */
export function prefixWarnings(subject: Cluster | Model, results: readonly PropertyResult[] = []): readonly string[] {
  if (subject.kind !== "cluster" || !hasPrefix(subject.options)) return [];
  const faults = new Map<string, string>();
  try {
    // A system of its own, since the search's caches and counts of values must not depend on these states.
    const work = (): void => findFaults(new ClusterSystem(subject, new Hasher(0, false), [], false), faults);
    if (!returnsWithin(CALL_MILLISECONDS_MAX, work)) faults.set("a property", "takes too long in the prefix");
  } catch (error) {
    // Ctrl-C can end a simulation before it has played the prefix.
    if (!(error instanceof SpecError || error instanceof SubjectError)) throw error;
    faults.set("the prefix", "can't be played");
  }
  for (const result of results) if (result.verdict === "violated") faults.delete(`${optionOf(result)}.${result.name}`);
  return Array.from(faults, ([name, fault]) => `${name} ${fault}. The verdict is only about runs after the prefix.`);
}

/** Adds the first fault of each property to `faults`. */
function findFaults(system: ClusterSystem, faults: Map<string, string>): void {
  const { always, step, nodeStep } = system;
  for (const locals of diskChoices(system)) {
    initialState(system, locals, system.isSet, (state, when, isStep) => {
      move(system.to, state);
      for (const [option, predicates] of Object.entries(isStep ? { always, step, nodeSteps: nodeStep } : { always })) {
        for (const predicate of predicates) {
          const name = `${option}.${predicate.name}`;
          const fault = faults.has(name) ? null : faultOf(predicate);
          if (fault !== null) faults.set(name, `${fault} ${when}`);
        }
      }
      enter(system, state);
    });
  }
}

function faultOf(predicate: Predicate): string | null {
  try {
    return predicate.test() ? null : "does not hold";
  } catch (error) {
    if (error instanceof SpecError) return "can't be evaluated";
    throw error;
  }
}
