/**
 * Random runs for tests. A failure prints a seed, and a short schedule with the same failure. `QUORATE_RANDOM_SEED=7` repeats it,
 * and `QUORATE_RANDOM_RUNS=1000` does that many runs for each kind of cluster.
 */

import * as fc from "fast-check";
import { shorten } from "./shorten.ts";

/** The number of runs. Without a seed they differ each time. */
export type Tries = { readonly runs: number; readonly seed: number | null };

/** The options that the environment's variables ask for, by default so many `runs`. */
export function triesIn(environment: Readonly<Record<string, string | undefined>>, runs: number): Tries {
  const seed = environment["QUORATE_RANDOM_SEED"];
  return { runs: Number(environment["QUORATE_RANDOM_RUNS"] ?? runs), seed: seed === undefined ? null : Number(seed) };
}

/** Tests a property up to its first failure, which is not shrunk and not thrown. */
export async function untilFailure<T>(
  property: fc.Property<T>,
  parameters: fc.Parameters<T>,
): Promise<fc.RunDetails<T>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<T>>();
  const plugins = [() => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, endOnFailure: true, noDefaultPlugins: true, plugins });
  return await promise;
}

/** @throws Error with a seed, the property that does not hold, and a short schedule that shows it */
export async function demandNoFailure<E>(
  schedules: fc.Arbitrary<readonly E[]>,
  simulate: (events: readonly E[]) => unknown,
  { runs, seed: given }: Tries,
): Promise<void> {
  const property = fc.property(schedules, (events) => void simulate(events));
  const seeded = given === null ? {} : { seed: given };
  const { failed, seed, counterexample } = await untilFailure(property, { numRuns: runs, ...seeded });
  if (!failed) return;
  const [events = []] = counterexample ?? [];
  throw shortFailure(events, simulate, seed);
}

/** The error for a schedule that fails, with as few of its events as show the same failure. */
export function shortFailure<E>(
  events: readonly E[],
  simulate: (events: readonly E[]) => unknown,
  seed: number,
): Error {
  const failureOf = (list: readonly E[]): string | null => {
    try {
      simulate(list);
      return null;
    } catch (error) {
      return String(error);
    }
  };
  const name = nameOf(failureOf(events));
  const short = shorten(events, (list) => nameOf(failureOf(list)) === name);
  return new Error(`${failureOf(short) ?? ""} Seed ${seed}, ${short.length} events: ${JSON.stringify(short)}`);
}

/** The name of the property without the details. */
function nameOf(failure: string | null): string | null {
  return failure?.split(/[:;]/).slice(0, 2).join() ?? null;
}
