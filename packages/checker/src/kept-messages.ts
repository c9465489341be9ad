/**
 * Without order, a message stays in flight if its receiver ignores it, and with unlimited duplication always: see `Network.consumes`.
 * A protocol may then make progress only because a message arrives once more. So what must happen is judged again, in a short search
 * in which each delivery consumes its message.
 */

import { networkOf } from "./cluster/cluster.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Model } from "./model/model.ts";
import type { PropertyResult, RunResult } from "./run-result.ts";

/** That search ends after so many states. It has several times as many as the first, and far more with unlimited duplication. */
export const CONSUMING_STATES_MAX = 20_000;

/**
 * The same cluster with consumed messages, and only with the properties for which that may matter. Null if it has none, if its messages
 * are consumed already, or if its spec says that they are not.
 */
export function consuming(subject: Cluster | Model): Cluster | null {
  if (subject.kind !== "cluster") return null;
  const { options } = subject;
  if (options.network?.consumes !== undefined || networkOf(options).consumes === true) return null;
  const { quiescent = {}, eventually = {}, leadsTo = {}, alwaysPossible = {}, deadlock } = options;
  const isAsked = [quiescent, eventually, leadsTo, alwaysPossible].some((claims) => Object.keys(claims).length > 0);
  if (!isAsked && deadlock !== "forbidden") return null;
  const others = { always: {}, step: {}, nodeSteps: {}, sometimes: {}, refines: {}, valency: {} };
  return { kind: "cluster", options: { ...options, ...others, network: { ...options.network, consumes: true } } };
}

/**
 * A result that holds, in view of the search with consumed messages. A violation there is a failure here, since its trace is not one of
 * the spec's own model and could not be replayed.
 */
export function inViewOf(result: RunResult, consumed: RunResult): RunResult {
  const broken = consumed.properties.find(({ verdict }) => verdict === "violated");
  if (broken === undefined) return consumed.verdict === "holds" ? result : { ...result, keepsMessages: true };
  const error = new Error(
    `${broken.kind === "deadlock" ? "there is a deadlock" : `${broken.name} can fail`}, unless a message that was delivered ` +
      "arrives once more. The model lets it, but a network need not. Set network: { consumes: true } to get this as a " +
      "counterexample, or consumes: false to rely on such messages.",
  );
  const isAffected = ({ name, kind }: PropertyResult): boolean =>
    consumed.properties.some((own) => own.name === name && own.kind === kind && own.verdict !== "holds");
  const properties = result.properties.map((property): PropertyResult => {
    const { name, kind } = property;
    return isAffected(property) ? { name, kind, verdict: "unknown", trace: null } : property;
  });
  return { ...result, verdict: "failed", properties, failure: { error, trace: broken.trace ?? [] } };
}
