/** Random runs of total order protocols, for their tests. */

import * as fc from "fast-check";
import type { Protocol, Signature } from "../../protocol.ts";
import { demandNoFailure, untilFailure } from "../random-runs.ts";
import type { Tries } from "../random-runs.ts";
import { orderSchedules } from "./events.ts";
import type { OrderEvent } from "./events.ts";
import { Simulation } from "./simulation.ts";
import type { Case } from "./subject.ts";

/** A cluster, with how its runs begin and end. */
export type RunCase<S extends Signature> = Case<S> & {
  /** Every run begins with these events. Default: none. */
  readonly opening?: readonly OrderEvent<S>[];
  /**
   * The progress of the cluster once the faults end, where it promises more than that every node delivers again. `which` is any
   * number, for choices.
   *
   * @throws Error that begins with the name of a property
   */
  readonly demandService?: (simulation: Simulation<S>, which: number) => void;
};

export type RunsOptions = {
  readonly runs: number;
  readonly lengthMax: number;
  /** Whether the faults end after the events, and the cluster then has to serve its clients. Default: true. */
  readonly isRecovered?: boolean;
};

/** All schedules for this cluster. */
function schedules<S extends Signature>(
  { subject, members }: Case<S>,
  lengthMax: number,
): fc.Arbitrary<readonly OrderEvent<S>[]> {
  return orderSchedules(
    subject,
    members.map(({ id }) => id),
    lengthMax,
  );
}

/** @throws Error that begins with the name of a property, if one does not hold */
function simulate<S extends Signature>(
  of: RunCase<S>,
  events: readonly OrderEvent<S>[],
  isRecovered: boolean,
): Simulation<S> {
  const simulation = new Simulation(of);
  for (const event of [...(of.opening ?? []), ...events]) simulation.act(event);
  if (!isRecovered) return simulation;
  if (of.demandService === undefined) simulation.recover();
  else of.demandService(simulation, events.length);
  return simulation;
}

/** @throws Error with a seed, the property that does not hold, and a short schedule that shows it */
export async function demandProperties<S extends Signature>(
  of: RunCase<S>,
  options: RunsOptions & Tries,
): Promise<void> {
  const { lengthMax, isRecovered = true } = options;
  await demandNoFailure(schedules(of, lengthMax), (events) => simulate(of, events, isRecovered), options);
}

/**
 * Which of the `required` events were seen too rarely, with their average number for each run; `required` has the lowest allowed
 * one. Empty if none was. The seed is fixed, since random ones could miss an event by chance.
 */
export async function rareSights<S extends Signature>(
  of: RunCase<S>,
  required: Readonly<Record<string, number>>,
  { runs, lengthMax }: RunsOptions,
): Promise<readonly string[]> {
  const seen = new Map<string, number>();
  const see = (sight: string, count: number) => seen.set(sight, (seen.get(sight) ?? 0) + count / runs);
  for (const events of await fc.sample(schedules(of, lengthMax), { seed: 7, numRuns: runs })) {
    const { sights, ordered } = simulate(of, events, false);
    for (const [sight, count] of sights) see(sight, count);
    see("commands", ordered);
  }
  const rare = Object.entries(required).filter(([sight, count]) => (seen.get(sight) ?? 0) < count);
  return rare.map(([sight]) => `${sight}: ${seen.get(sight) ?? 0}`);
}

/**
 * Runs a protocol with a fault until `property` does not hold. A run may end with the violation of another one, since most faults
 * have several effects.
 *
 * @returns the names of all properties that were violated, and of errors; `property` is the last one if it was found
 */
export async function violationsWith<S extends Signature>(
  of: RunCase<S>,
  protocol: Protocol<S>,
  property: string,
  { runs, lengthMax, isRecovered = true }: RunsOptions,
): Promise<readonly string[]> {
  const faulty = { ...of, subject: { ...of.subject, protocol } };
  const found = new Set<string>();
  const isOther = (events: readonly OrderEvent<S>[]): boolean => {
    const violated = violationIn(() => simulate(faulty, events, isRecovered));
    if (violated !== null) found.add(violated);
    return violated !== property;
  };
  await untilFailure(fc.property(schedules(of, lengthMax), isOther), { seed: 2014, numRuns: runs });
  return [...found];
}

/** The name of the property that does not hold, or the error; null if there is none. */
function violationIn(run: () => void): string | null {
  try {
    run();
    return null;
  } catch (error) {
    return String(error).match(/^Error: (\w+) does not hold/)?.[1] ?? String(error);
  }
}
