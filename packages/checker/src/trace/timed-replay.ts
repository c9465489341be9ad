/** A replay that ends even if a function of the spec does not return. */

import { CALL_MILLISECONDS_MAX, latenessOf } from "../call-timeout.ts";
import type { System } from "../engine/system.ts";
import { EXIT, UserError } from "../exit.ts";
import { lastCall } from "../values/purity.ts";
import type { TraceOrigin } from "./itf.ts";
import { replay } from "./replay.ts";
import type { ReplayResult } from "./replay.ts";
import type { Trace } from "./trace.ts";

/** Each step has this time besides that of one slow call, so that the longest traces end in time. */
const STEP_MILLISECONDS = 100;

/** @throws UserError if a function of the spec does not return */
export function replayInTime(
  system: System,
  trace: Trace,
  origin: Pick<TraceOrigin, "spec" | "property" | "kind">,
  callMilliseconds: number = CALL_MILLISECONDS_MAX,
): ReplayResult {
  const milliseconds = callMilliseconds + trace.length * STEP_MILLISECONDS;
  return replay(system, trace, origin, <T>(work: () => T): T => {
    const results: T[] = [];
    const late = latenessOf(milliseconds, () => results.push(work()), blame);
    if (late !== null) throw new UserError(EXIT.evaluation, `${origin.spec}: ${late}.`);
    return results[0] as T;
  });
}

function blame(): string {
  return `${lastCall.name} has not returned for ${Math.round((performance.now() - lastCall.at) / 1000)} s`;
}
