import type { RunResult } from "../run-result.ts";

export const NO_PROPERTIES = "the model has no properties.";

const NEEDS_MESSAGES_AGAIN: string =
  "one of the unknown properties can fail, unless a message that was delivered arrives once more. " +
  "Set network: { consumes: true } to get its counterexample.";

/** Sentences on why a result may mean less than it seems to. */
export function warningsOf(result: RunResult): readonly string[] {
  const { missingFields = [], oddOptions = [], needsMessagesAgain = false, fullHeap, properties, verdict } = result;
  const isEmpty = verdict === "holds" && properties.length === 0;
  return [
    ...missingFields,
    ...oddOptions,
    ...(isEmpty ? [NO_PROPERTIES] : []),
    ...(needsMessagesAgain ? [NEEDS_MESSAGES_AGAIN] : []),
    ...(fullHeap === undefined ? [] : [fullHeap]),
  ];
}
