import { performance } from "node:perf_hooks";
import * as fc from "fast-check";

type Outcome = Awaited<ReturnType<fc.Property<unknown>["run"]>>;

/**
 * Ends the shrinking of a counterexample `limitMs` after the first failure. The test then fails with its seed and the smallest
 * case so far. Vitest's timeout can't stop a synchronous property, and fast-check's own limit would also cut short one that holds.
 */
export function shrinkLimit(limitMs: number, now: () => number = () => performance.now()): fc.Plugin<unknown> {
  return () => {
    let end = Infinity;
    const noted = (outcome: Outcome): Outcome => {
      if (outcome !== null && !fc.PreconditionFailure.isFailure(outcome)) end = Math.min(end, now() + limitMs);
      return outcome;
    };
    return {
      decorateRun: (run) => (value, context) => {
        if (now() >= end) return new fc.PreconditionFailure(true);
        const outcome = run(value, context);
        return outcome instanceof Promise ? outcome.then(noted) : noted(outcome);
      },
    };
  };
}

let isInstalled = false;

/** Gives all random tests of this process a minute to shrink. Test files share processes, so only the first call counts. */
export function installShrinkLimit(): void {
  if (!isInstalled) fc.installGlobalPlugin(shrinkLimit(60_000));
  isInstalled = true;
}
