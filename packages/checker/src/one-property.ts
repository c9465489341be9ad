/** A search that has to show that one property holds. */

import { resultOfOnly, withOnly } from "./gate/jobs.ts";
import type { RunResult } from "./run.ts";
import type { Spec } from "./spec.ts";

/**
 * `quiescent` properties tell a proper end from a deadlock. So a search for deadlocks keeps them. If one is violated, that is the
 * result, and `deadlock` is unknown.
 */
export async function searchForOne(
  spec: Spec,
  property: string,
  search: (spec: Spec) => Promise<RunResult>,
): Promise<RunResult> {
  const found = await search(withOnly(spec, property, true));
  const hasWrongEnd = found.properties.some(({ kind, verdict }) => kind === "quiescent" && verdict === "violated");
  return hasWrongEnd ? found : resultOfOnly(found, property);
}
