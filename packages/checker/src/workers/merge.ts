/** Combines the results of several searches. */

import { isComplete } from "../run.ts";
import type { PropertyResult, RunResult } from "../run.ts";
import { sentencesOf } from "../values/missing-fields.ts";
import { faultAmong } from "./compared-orders.ts";

export function mergeResults(results: readonly RunResult[]): RunResult {
  const sum = (count: (result: RunResult) => number): number =>
    results.reduce((total, result) => total + count(result), 0);
  const most = (count: (result: RunResult) => number): number =>
    results.reduce((most, result) => Math.max(most, count(result)), 0);
  const [distinct, generated] = [sum((result) => result.distinct), sum((result) => result.generated)];
  // If one has seen a property read the messages, the others should not have made a second search.
  const isNeedless = ({ failure }: RunResult): boolean =>
    failure?.isOfSecondSearch === true && results.some(({ readsMessages }) => readsMessages === true);
  // If one search ended with a finding, the others were stopped for it.
  const found =
    results.find((result) => result.limit === null && !isComplete(result) && !isNeedless(result)) ??
    failedByOrders(results);
  // A search without waiting states may have ended long before the others.
  const limited = results.filter(({ limit }) => limit !== null);
  const stopped = limited.find(({ queued }) => queued > 0) ?? limited[0];
  const limit = found === undefined ? (stopped?.limit ?? null) : null;
  const fullHeap = limited.find((result) => result.fullHeap !== undefined)?.fullHeap;
  const isWhole = (found === undefined || hasSeenAll(found)) && stopped === undefined;
  const properties = propertiesOf(results, found, isWhole);
  const missing = (): readonly string[] => sentencesOf(results.flatMap(({ fieldsSeen }) => fieldsSeen ?? []));
  const isUnreached = properties.some(({ verdict }) => verdict === "unreached");
  return {
    generated,
    distinct,
    queued: sum(({ queued }) => queued),
    depth: most(({ depth }) => depth),
    seconds: most(({ seconds }) => seconds),
    workers: results.length,
    verdict: found?.verdict ?? (stopped === undefined ? (isUnreached ? "violated" : "holds") : "incomplete"),
    properties,
    actions: actionsOf(results),
    outdegrees: outdegreesOf(results),
    limit,
    ...(limit === "memory" && fullHeap !== undefined ? { fullHeap } : {}),
    failure: found?.failure ?? null,
    collisionProbability: {
      optimistic: (distinct * Math.max(0, generated - distinct)) / 2 ** 64,
      // Each has the fingerprints of one range.
      actual: most(({ collisionProbability }) => collisionProbability.actual),
    },
    memory: {
      visitedBytes: sum(({ memory }) => memory.visitedBytes),
      frontierBytesMax: sum(({ memory }) => memory.frontierBytesMax),
      traceBytes: sum(({ memory }) => memory.traceBytes),
    },
    passedOver: sum(({ passedOver }) => passedOver),
    calls: sum(({ calls }) => calls),
    isConstrained: results.some(({ isConstrained }) => isConstrained),
    ...(results[0]?.constraintName === undefined ? {} : { constraintName: results[0].constraintName }),
    ...(isWhole ? { missingFields: missing() } : {}),
    ...(found === undefined && stopped?.limit === "max-depth" ? { missingToDepth: missing() } : {}),
    ...(results[0]?.hasPrefix === true ? { hasPrefix: true } : {}),
    ...(results[0]?.oddOptions === undefined ? {} : { oddOptions: results[0].oddOptions }),
    quiescent: sum(({ quiescent }) => quiescent),
    reduction: null,
    timers: {
      budgets: results[0]?.timers.budgets ?? null,
      lengths: results[0]?.timers.lengths ?? null,
      set: [...new Set(results.flatMap(({ timers }) => timers.set))].sort(),
    },
    // Each search has met most values.
    ...(stopped?.variety === undefined ? {} : { variety: stopped.variety }),
    ...(stopped?.pile === undefined ? {} : { pile: stopped.pile }),
  };
}

/** Whether the search itself has ended without a finding or a limit. The second search of `kept-messages.ts` may have failed. */
export function hasSeenAll(result: RunResult): boolean {
  return isComplete(result) || result.failure?.isOfSecondSearch === true;
}

/** The failure that only the orders of fields in all searches together show, if any. No single path leads to it. */
function failedByOrders(results: readonly RunResult[]): RunResult | undefined {
  const error = faultAmong(results.flatMap(({ fieldOrders }) => fieldOrders ?? []));
  const [first] = results;
  if (error === null || first === undefined) return undefined;
  return { ...first, verdict: "failed", failure: { error, trace: [], isAmongThreads: true } };
}

/** @param found the search that ended with a finding, if any */
function propertiesOf(
  results: readonly RunResult[],
  found: RunResult | undefined,
  isWhole: boolean,
): readonly PropertyResult[] {
  const [first] = results as readonly [RunResult, ...RunResult[]];
  return first.properties.map(({ name, kind, isOfNode }, index): PropertyResult => {
    if (kind !== "sometimes") {
      const own = found?.properties[index];
      if (own?.verdict === "violated") return own;
      const isUnreached = kind === "quiescent" && results.every(({ quiescent }) => quiescent === 0);
      // A failure of the second search makes the properties unknown that it has not confirmed.
      const isInDoubt =
        found !== undefined && results.some(({ properties }) => properties[index]?.verdict === "unknown");
      const isKnown = isWhole && !isInDoubt;
      const verdict = isKnown ? (isUnreached ? "unreached" : "holds") : "unknown";
      const isKept = verdict === "holds" && results.some(({ properties }) => properties[index]?.keepsMessages === true);
      const kept = isKept ? ({ keepsMessages: true } as const) : {};
      const isBounded = isKnown && results.some(({ properties }) => properties[index]?.isBounded === true);
      const bounded = isBounded ? { isBounded } : {};
      return { name, kind, ...(isOfNode === undefined ? {} : { isOfNode }), verdict, trace: null, ...kept, ...bounded };
    }
    const reached = results
      .map(({ properties }) => properties[index] as PropertyResult)
      .filter(({ verdict }) => verdict === "reached")
      .sort((a, b) => (a.trace?.length ?? 0) - (b.trace?.length ?? 0));
    return reached[0] ?? { name, kind, verdict: isWhole ? "unreached" : "unknown", trace: null };
  });
}

/** Adds up the actions by name, since each search numbers them in its own order. */
function actionsOf(results: readonly RunResult[]): RunResult["actions"] {
  const counts = new Map<string, { taken: number; found: number }>();
  for (const { name, taken, found } of results.flatMap(({ actions }) => actions)) {
    const count = counts.get(name) ?? { taken: 0, found: 0 };
    counts.set(name, { taken: count.taken + taken, found: count.found + found });
  }
  return [...counts].map(([name, count]) => ({ name, ...count }));
}

function outdegreesOf(results: readonly RunResult[]): readonly number[] {
  const length = results.reduce((most, { outdegrees }) => Math.max(most, outdegrees.length), 0);
  return Array.from({ length }, (_, degree) =>
    results.reduce((states, { outdegrees }) => states + (outdegrees[degree] ?? 0), 0),
  );
}
