import type { RunResult } from "../../run.ts";
import * as merge from "../../workers/merge.ts";

/** @param visited the visited set, if the searches had one in common */
export function mergeResults(
  results: readonly RunResult[],
  visited?: { readonly bytes: number; readonly smallestGap: number },
): RunResult {
  const merged = merge.mergeResults(results);
  if (visited === undefined) return merged;
  return {
    ...merged,
    collisionProbability: { ...merged.collisionProbability, actual: 1 / visited.smallestGap },
    memory: { ...merged.memory, visitedBytes: visited.bytes },
  };
}
