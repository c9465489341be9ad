/** The work of a run before its first state, which limits end as they end the search. */

import { setImmediate as yieldToEvents } from "node:timers/promises";
import type { Cluster } from "./cluster/cluster.ts";
import { forgedInTurns } from "./cluster/forged-messages.ts";
import { checkSubject } from "./subject.ts";
import { forgeryWarnings } from "./cluster/unforged.ts";
import { Explorer } from "./engine/explorer.ts";
import type { LimitName } from "./engine/limits.ts";
import type { System } from "./engine/system.ts";
import { unknownRuns } from "./liveness/results.ts";
import type { Model } from "./model/model.ts";
import { resultOf } from "./run-result.ts";
import type { RunResult } from "./run-result.ts";
import type { RunLimits } from "./run.ts";
import { settingUp } from "./subject-error.ts";
import type { Share } from "./workers/share.ts";

/** When a run began, and all that may end it. */
export interface Bounds {
  readonly started: number;
  readonly limits: RunLimits;
  readonly signal: AbortSignal | undefined;
  readonly share?: Share | undefined;
}

export interface Prepared {
  readonly prepared: Cluster | Model;
  readonly stop: LimitName | null;
  /** Sentences for a report without a violation or a failure. */
  readonly warnings: readonly string[];
}

/** Finds the messages that may be forged, which can take long. If a limit stops that, `prepared` has none, and must not be explored. */
export async function prepare(subject: Cluster | Model, bounds: Bounds): Promise<Prepared> {
  settingUp(() => checkSubject(subject));
  if (subject.kind === "model") return { prepared: subject, stop: null, warnings: [] };
  let isCut = false;
  const turns = forgedInTurns(subject, undefined, undefined, () => (isCut = true));
  for (;;) {
    const { done, value } = settingUp(() => turns.next());
    if (done === true) {
      const prepared = { ...subject, forged: value };
      return { prepared, stop: null, warnings: forgeryWarnings(prepared, isCut) };
    }
    const stop = await limitBeforeSearch(bounds);
    if (stop !== null) return { prepared: { ...subject, forged: [] }, stop, warnings: [] };
  }
}

async function limitBeforeSearch({ started, limits, signal, share }: Bounds): Promise<LimitName | null> {
  await yieldToEvents();
  if (signal?.aborted === true) return "interrupted";
  // So early, searches are only called together to be stopped.
  const order = share?.isCalled() === true ? await share.meet({ type: "undivided", queueHash: 0 }) : null;
  if (order?.type === "stop") return order.limit;
  // A search that is saved has to get further in each run.
  if (limits.checkpoint !== undefined) return null;
  return performance.now() - started > (limits.millisecondsMax ?? Number.POSITIVE_INFINITY) ? "time-limit" : null;
}

/** The result of a run that a limit has ended before its first state. */
export function resultBeforeSearch(system: System, limit: LimitName, started: number, isBrief = false): RunResult {
  const explorer = new Explorer(system);
  explorer.stop(limit);
  const progress = { generated: 0, distinct: 0, queued: 0, depth: 0, seconds: (performance.now() - started) / 1000 };
  return resultOf(system, explorer, unknownRuns(system), progress, null, isBrief);
}
