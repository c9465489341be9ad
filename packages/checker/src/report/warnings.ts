import type { RunResult } from "../run-result.ts";

/** Sentences on why a "holds" may mean less than it seems to. */
export function warningsOf({ missingFields = [], oddOptions = [], properties, verdict }: RunResult): readonly string[] {
  const isEmpty = verdict === "holds" && properties.length === 0;
  return [...missingFields, ...oddOptions, ...(isEmpty ? ["the model has no properties."] : [])];
}
