/** Runs over members with bugs, to see whether the checks find them. */

import type { Judge } from "./judges.ts";
import { loadFor, memoryFor } from "./plants.ts";
import type { Plant } from "./plants.ts";
import { run } from "./run.ts";
import type { RunOptions } from "./run.ts";
import { FAULT_NAMES } from "./schedule.ts";
import type { FaultName } from "./schedule.ts";

/** The faults are the same each time, but the load is not. */
const TRIES = 3;
/** On a busy machine little happens in a minute. A run ends earlier, as soon as only checks at its end can find more. */
const SECONDS = 120;

/** The faults that reveal these bugs. */
function faultsFor(plants: readonly Plant[]): readonly FaultName[] {
  return FAULT_NAMES.filter((name) => plants.some(({ faults }) => faults.some(({ type }) => type === name)));
}

/** The faults that a machine must allow, or else these bugs can't be found on it. */
export function needsOf(plants: readonly Plant[]): readonly FaultName[] {
  return [...faultsFor(plants), ...(plants.some(({ needsFlushes }) => needsFlushes) ? (["power"] as const) : [])];
}

/** Runs members with all these bugs at once. Resolves with the checks that should have found one, and did not. */
export async function seekBugs(plants: readonly Plant[], options: RunOptions): Promise<readonly Judge[]> {
  const missing = new Set(plants.map(({ judge }) => judge));
  for (let tries = 0; tries < TRIES; tries++) {
    const left = plants.filter(({ judge }) => missing.has(judge));
    const { violations } = await run({
      ...options,
      seed: options.seed + tries,
      seconds: SECONDS,
      isWhole: true,
      load: loadFor(plants),
      memory: memoryFor(plants, options.memory),
      faults: faultsFor(left),
      script: left.flatMap(({ faults }) => faults),
      plants: left,
    });
    for (const { of } of violations) missing.delete(of);
    if (missing.size === 0) break;
    options.note(`nothing was found by ${[...missing].join(", ")}`);
    for (const { of, text } of violations) {
      if (!left.some(({ judge }) => judge === of)) options.note(`  but by ${of}: ${text.split("\n")[0] ?? ""}`);
    }
  }
  return [...missing];
}
