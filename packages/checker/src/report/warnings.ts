import type { RunResult } from "../run-result.ts";

/** Sentences on why a "holds" may mean less than it seems to. */
export function warningsOf({ missingFields = [], properties, verdict }: RunResult): readonly string[] {
  return verdict === "holds" && properties.length === 0
    ? [...missingFields, "the model has no properties."]
    : missingFields;
}
