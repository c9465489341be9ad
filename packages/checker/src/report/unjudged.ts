/** What a short report has to add to "holds". */

import type { PropertyResult, RunResult } from "../run-result.ts";

/** A sentence for each kind of run that was not judged, with the properties that hold only without these runs. */
export function unjudgedNotes({ properties }: Pick<RunResult, "properties">): readonly string[] {
  const note = (isAffected: (property: PropertyResult) => boolean, runs: string): readonly string[] => {
    const affected = properties.filter((property) => property.verdict === "holds" && isAffected(property));
    return affected.length === 0 ? [] : [`Not judged for ${affected.map(({ name }) => name).join(", ")}: ${runs}.`];
  };
  return [
    ...note(({ isBounded }) => isBounded === true, "runs that go beyond the model's bounds"),
    ...note(({ keepsMessages }) => keepsMessages === true, "runs in which a delivered message is needed again"),
  ];
}
