/** Divides the runs of a simulation among machines, by their seeds. */

import { EXIT, UserError } from "../exit.ts";

/** A run depends on the lowest 32 bits of its seed, so further seeds would repeat earlier runs. */
const SEEDS_MAX = 2 ** 32;
/** Each part lists the work of all others. */
const PARTS_MAX = 10_000;

/** Consecutive seeds, one for each run. */
export interface SeedRange {
  readonly first: number;
  readonly size: number;
}

/**
 * The seeds of each part. Together they are those of one simulation with the same `seed` and `runs`.
 *
 * @param runs of all parts together; by default, all different runs are divided
 * @throws UserError if a part would have no run, or would repeat another's
 */
export function divideSeeds(parts: number, seed: number, runs: number = SEEDS_MAX): readonly SeedRange[] {
  if (parts > PARTS_MAX) reject(`A simulation has at most ${PARTS_MAX} parts, and --shard names ${parts}.`);
  if (runs < parts) reject(`--runs counts the runs of all parts together, so ${parts} parts need at least ${parts}.`);
  if (runs > SEEDS_MAX) reject(`--runs can be at most ${SEEDS_MAX}, since further seeds repeat earlier runs.`);
  const seedMax = Number.MAX_SAFE_INTEGER - runs;
  if (seed > seedMax) reject(`--seed can be at most ${seedMax} here, since the seeds of all parts follow it.`);
  const size = Math.floor(runs / parts);
  const rest = runs % parts;
  return Array.from({ length: parts }, (_, index) => ({
    first: seed + index * size + Math.min(index, rest),
    size: index < rest ? size + 1 : size,
  }));
}

function reject(reason: string): never {
  throw new UserError(EXIT.usage, reason);
}
