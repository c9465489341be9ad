/** The seeds that fast-check chooses in a run of tests follow from one, which is printed first. So a test can be repeated even if it never ends. */

import { hash, randomInt } from "node:crypto";

const VARIABLE = "QUORATE_TESTS_SEED";

/** Chooses the run's seed unless the variable has one. Vitest calls this before it starts any test's process. */
export function setup(): void {
  const seed = (process.env[VARIABLE] ??= String(randomInt(2 ** 31)));
  console.log(`To repeat fast-check's cases of this run: ${VARIABLE}=${seed}`);
}

/** A function that returns another seed each time. They depend only on the run's seed and on `name`, not on other tests. */
export function seedsOf(name: string, runSeed: string | undefined = process.env[VARIABLE]): () => number {
  let count = 0;
  return () => hash("sha256", JSON.stringify([runSeed, name, count++]), "buffer").readInt32BE();
}
