import type { Cluster } from "./cluster.ts";

/** The options of `faults` that say at which further moments a node may crash. */
export const CRASH_MOMENTS = ["duringFlush", "duringSend"] as const;

/** @throws TypeError if one of them would have no effect, so that a verdict would only seem to cover it */
export function checkCrashMoments({ faults = {}, persistence = "synchronous" }: Cluster["options"]): void {
  const given = CRASH_MOMENTS.find((moment) => faults[moment] === true);
  if (given !== undefined && faults.crashStop === undefined && faults.crashRecovery === undefined) {
    throw new TypeError(`faults.${given} only says when nodes crash: crashStop or crashRecovery says how often`);
  }
  if (faults.duringFlush !== true || persistence !== "synchronous") return;
  throw new TypeError('faults.duringFlush needs a disk that takes time: persistence: "asynchronous" or "group-commit"');
}
