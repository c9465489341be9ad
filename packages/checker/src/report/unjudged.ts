/** What a short report has to add to "holds". */

import type { PropertyResult, RunResult } from "../run-result.ts";

/** The part of a result that tells whether a bound has cut its search. */
export type Cut = Pick<RunResult, "isConstrained" | "constraintName">;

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

/** The name of the bound that has cut a search, to follow "the"; null if none has. */
export function boundOf({ isConstrained, constraintName = "constraint" }: Partial<Cut>): string | null {
  return isConstrained === true ? constraintName : null;
}

/** Follows "holds" if a bound has cut the search for a known bug. */
export function onlyWithin(bound: string): string {
  return `only within the ${bound}. The bug may still lie beyond it.`;
}
