import type { RunResult } from "../run-result.ts";

export const NO_PROPERTIES = "the model has no properties.";

/** Sentences on why a "holds" may mean less than it seems to. */
export function warningsOf({ missingFields = [], oddOptions = [], properties, verdict }: RunResult): readonly string[] {
  const isEmpty = verdict === "holds" && properties.length === 0;
  return [...missingFields, ...oddOptions, ...(isEmpty ? [NO_PROPERTIES] : [])];
}
