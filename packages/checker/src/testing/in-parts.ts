/** Runs several searches that share the work in one thread. Each continues until it has to wait for the others. */

import type { Cluster } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunLimits, RunResult } from "../run.ts";
import { Coordinator, NOT_CALLED } from "../workers/coordinator.ts";

/**
 * @param subject or a function that gives that of each search
 * @param divideAt the number of waiting states at which the work is divided
 */
export async function runInParts(
  subject: Cluster | Model | ((part: number) => Cluster | Model),
  parts: number,
  divideAt: number,
  limits: RunLimits = {},
): Promise<RunResult> {
  let calledAfter = NOT_CALLED;
  const coordinator = new Coordinator(
    parts,
    limits,
    (run) => (calledAfter = run),
    () => (calledAfter = NOT_CALLED),
  );
  const searches = Array.from({ length: parts }, async (_, part) => {
    const share = {
      part,
      parts,
      divideAt,
      isCalled: (run = 0) => run > calledAfter,
      meet: coordinator.meet.bind(coordinator, part),
    };
    const own = typeof subject === "function" ? subject(part) : subject;
    coordinator.end(part, await run(own, limits, undefined, undefined, share));
  });
  await Promise.all(searches);
  return coordinator.result();
}
