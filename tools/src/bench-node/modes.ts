/** Which flags go together. A flag that was ignored in silence would let a figure seem to be of another measurement. */

const USUAL_FLAGS: readonly string[] = ["seconds", "warm", "rounds", "only", "long", "release"];

/** Of several modes, the first in this list runs. */
const FLAGS_OF_MODES: ReadonlyMap<string, readonly string[]> = new Map([
  ["protocols", ["seconds", "rounds"]],
  ["catch-up", ["only"]],
  ["small-heaps", ["seconds", "rounds", "only"]],
  ["fan-out", ["only"]],
  ["jobs", ["only", "keys", "bytes", "heap"]],
]);

/** The warning for the first of these flags that would have no effect, or null. Their names have no dashes in front. */
export function misfitIn(given: readonly string[]): string | null {
  const mode = [...FLAGS_OF_MODES.keys()].find((flag) => given.includes(flag));
  const used = FLAGS_OF_MODES.get(mode ?? "") ?? USUAL_FLAGS;
  const misfit = given.find((flag) => flag !== mode && !used.includes(flag));
  if (misfit === undefined) return null;
  return `--${misfit} has no effect ${mode === undefined ? "without --jobs" : `with --${mode}`}.`;
}
