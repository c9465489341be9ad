/** A mutant shows nothing if its property breaks as soon without the edit. So the spec is searched again, as it is. */

import { EXIT, UserError } from "../exit.ts";
import type { RunResult } from "../run.ts";
import type { Spec } from "../spec.ts";

/**
 * Searches a spec without a mutant's edit. Observers that the property has not read in the mutant's search see no events, since
 * they would only multiply the states. If it reads one of them here, the search is repeated with all.
 *
 * @param ofMutant the result of the mutant's search
 * @returns null if the spec rejects the mutant's parameters
 */
export async function searchUnedited(
  spec: Spec,
  ofMutant: Pick<RunResult, "unreadHistories">,
  search: (spec: Spec) => Promise<RunResult>,
): Promise<RunResult | null> {
  const paused = ofMutant.unreadHistories ?? [];
  const result = paused.length === 0 ? null : await search(withPaused(spec, paused)).catch(nullIfUsers);
  if (result !== null && paused.every((name) => result.unreadHistories?.includes(name))) return result;
  try {
    return await search(spec);
  } catch (error) {
    if (error instanceof UserError && error.exitCode === EXIT.load) return null;
    throw error;
  }
}

/** The paused observers may be the reason for such an error: a property that reads one can miss what would have ended the search. */
function nullIfUsers(error: unknown): null {
  if (error instanceof UserError) return null;
  throw error;
}

function withPaused(spec: Spec, paused: readonly string[]): Spec {
  return {
    ...spec,
    build: (parameters) => {
      const subject = spec.build(parameters);
      if (subject.kind !== "cluster") return subject;
      const observers = Object.entries(subject.options.observers ?? {}).map(([name, observer]) => {
        return [name, paused.includes(name) ? { ...observer, observe: unchanged } : observer] as const;
      });
      return { ...subject, options: { ...subject.options, observers: Object.fromEntries(observers) } };
    },
  };
}

function unchanged<History>(history: History): History {
  return history;
}
