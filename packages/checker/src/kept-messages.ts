/**
 * Without order, a message stays in flight if its receiver ignores it, and with unlimited duplication always: see `Network.consumes`.
 * A protocol may then make progress only because a message arrives once more. So what must happen is judged again, in a short search
 * in which each delivery consumes its message.
 */

import type { Cluster } from "./cluster/cluster.ts";
import { ClusterSystem } from "./cluster/system.ts";
import type { Limits } from "./engine/limits.ts";
import { REMAINDER } from "./engine/reads.ts";
import type { System } from "./engine/system.ts";
import type { Model } from "./model/model.ts";
import { isAboutRuns, keyOf } from "./properties.ts";
import { isComplete } from "./run-result.ts";
import type { PropertyResult, RunResult } from "./run-result.ts";
import { SubjectError } from "./subject-error.ts";

/** That search ends after so many states. It has several times as many as the first, and far more with unlimited duplication. */
export const CONSUMING_STATES_MAX = 20_000;

/** It may have no end, and ever larger states. So it goes only twice as deep as the first, and so many steps more. */
const DEPTH_MORE = 20;

const AFFECTED: ReadonlySet<PropertyResult["kind"]> = new Set([
  "quiescent",
  "eventually",
  "leadsTo",
  "alwaysPossible",
  "valency",
  "deadlock",
]);

const ADVICE =
  "Set network: { consumes: true } to get this as a counterexample, or consumes: false to rely on such messages.";

/**
 * The result of a search, in view of the second one.
 *
 * @param system the one that was searched
 */
export async function judgeAgain(
  subject: Cluster | Model,
  system: System,
  result: RunResult,
  search: (subject: Cluster, limits: Limits) => Promise<RunResult>,
): Promise<RunResult> {
  if (subject.kind !== "cluster" || !(system instanceof ClusterSystem)) return result;
  if (!isComplete(result) || !result.properties.some(isInDoubt)) return result;
  const { options } = subject;
  if (options.network?.consumes !== undefined || options.network?.order === "fifo") return result;
  // The violation is the result.
  if (result.properties.some(({ verdict }) => verdict === "violated")) return marked(result, []);
  // A property that reads messages may expect them to stay.
  if (result.readsMessages === true || readsMessages(system)) return { ...marked(result, []), readsMessages: true };

  const others = { always: {}, step: {}, nodeSteps: {}, sometimes: {}, refines: {} };
  const network = { ...options.network, consumes: true };
  const consumed = await search(
    { kind: "cluster", options: { ...options, ...others, network }, forged: system.forged },
    { statesMax: CONSUMING_STATES_MAX, depthMax: 2 * result.depth + DEPTH_MORE },
  ).catch((error: unknown) => {
    // A constraint on messages may exclude all initial states there.
    if (error instanceof SubjectError) return null;
    throw error;
  });
  if (consumed === null) return marked(result, []);
  const judged = { ...marked(result, verdictsOf(consumed, result)), seconds: result.seconds + consumed.seconds };
  const { limit, fullHeap } = consumed;
  // Its own bounds end it alike on every machine. After any other limit, the next run may find a violation.
  if (limit !== null && limit !== "max-states" && limit !== "max-depth") {
    return { ...judged, verdict: "incomplete", limit, ...(fullHeap === undefined ? {} : { fullHeap }) };
  }
  const broken = consumed.properties.find(({ verdict }) => verdict === "violated");
  // A timer that only its budget keeps from firing may be what sends the message again.
  const mayBeBudget = broken?.kind === "deadlock" && (options.timeouts ?? "unlimited") !== "unlimited";
  return broken === undefined || mayBeBudget ? judged : failed(judged, broken);
}

function isInDoubt({ kind, verdict }: PropertyResult): boolean {
  return verdict === "holds" && AFFECTED.has(kind);
}

/** Whether a property that is judged again has read the messages in this process. */
export function readsMessages({ quiescent, runs }: System): boolean {
  const ofRuns = runs.flatMap((property) =>
    property.kind === "valency"
      ? [{ parts: property.decisions.readParts?.() ?? 0 }]
      : [property.goal, property.when ?? []].flat(),
  );
  return [...quiescent, ...ofRuns].some(({ parts }) => (parts & REMAINDER) !== 0);
}

/** The results of the second search that count. If a constraint cuts only that search, only properties of runs do: they have `isBounded`. */
function verdictsOf({ properties, isConstrained }: RunResult, first: RunResult): readonly PropertyResult[] {
  return isConstrained && !first.isConstrained ? properties.filter(({ kind }) => isAboutRuns(kind)) : properties;
}

/** Marks the properties in doubt that don't hold in the second search, or there alone only within the bounds. */
function marked(result: RunResult, second: readonly PropertyResult[]): RunResult {
  const properties = result.properties.map((property): PropertyResult => {
    const again = second.find((other) => keyOf(other) === keyOf(property));
    const isConfirmed = again?.verdict === "holds" && (again.isBounded !== true || property.isBounded === true);
    return isInDoubt(property) && !isConfirmed ? { ...property, keepsMessages: true } : property;
  });
  return { ...result, properties };
}

/** A violation in the second search is a failure, since its trace is not one of the spec's own model and could not be replayed. */
function failed(result: RunResult, { name, kind, trace, ending }: PropertyResult): RunResult {
  const isLoop = ending !== undefined && ending.loop < (trace?.length ?? 0) - 1;
  const when = isLoop ? `and those after state ${ending.loop} again for ever, ` : "";
  const what = kind === "deadlock" ? "there is a deadlock" : `${name} can fail`;
  const error = new Error(
    `${when}${what}, unless a message that was delivered arrives once more. The model lets it, but a network need not. ${ADVICE}`,
  );
  const properties = result.properties.map((own): PropertyResult =>
    own.keepsMessages === true ? { name: own.name, kind: own.kind, verdict: "unknown", trace: null } : own,
  );
  return { ...result, verdict: "failed", properties, failure: { error, trace: trace ?? [], isOfSecondSearch: true } };
}
