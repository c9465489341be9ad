/**
 * A mutant shows nothing if its property also breaks without the edit, within as many steps. So the spec is searched again, as it is.
 * That nearly always finds nothing, which a quicker search can show too.
 */

import { EXIT, UserError } from "../exit.ts";
import type { RunLimits, RunResult } from "../run.ts";
import type { Spec } from "../spec.ts";

export type Search = (spec: Spec, limits: RunLimits) => Promise<RunResult>;

/** @returns null if the spec rejects the mutant's parameters */
export async function searchUnedited(spec: Spec, limits: RunLimits, search: Search): Promise<RunResult | null> {
  try {
    return await search(spec, limits);
  } catch (error) {
    if (error instanceof UserError && error.exitCode === EXIT.load) return null;
    throw error;
  }
}

/**
 * Whether a quick search shows that nothing breaks up to a depth. It does not check purity, leaves out the last states as far as the
 * property allows, and the paused observers see no events.
 * False if it finds anything, or a paused history is read: only the usual search can tell what is so then.
 *
 * @param paused observers that are probably not read, so that they would only multiply the states
 */
export async function isQuicklyCleared(
  spec: Spec,
  depthMax: number,
  paused: readonly string[],
  search: Search,
): Promise<boolean> {
  try {
    const result = await search(withPaused(spec, paused), { depthMax, countsBeyondDepth: false, checksPurity: false });
    const { verdict, limit, unreadHistories = [] } = result;
    return (verdict === "holds" || limit === "max-depth") && paused.every((name) => unreadHistories.includes(name));
  } catch (error) {
    if (error instanceof UserError) return false;
    throw error;
  }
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
