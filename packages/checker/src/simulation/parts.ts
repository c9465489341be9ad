/** The settings that the parts of a simulation save, and how `merge` compares them. */

import { EXIT, UserError } from "../exit.ts";

export interface SimulationSettings {
  /** With its spec and its parameters. */
  readonly model: string;
  readonly seed: number;
  /** Of all parts together; null without a limit. */
  readonly runs: number | null;
  readonly maxDepth: number;
  /** Of each part, in milliseconds; null without a limit. */
  readonly timeLimit: number | null;
}

/** A file of results, which has settings if it comes from a simulation. */
interface Part {
  readonly file: string;
  readonly simulation?: SimulationSettings;
}

/** The settings that decide which runs a part makes, with their names for a message. */
const SHARED = [
  ["model", "the model"],
  ["seed", "--seed"],
  ["runs", "--runs"],
  ["maxDepth", "--max-depth"],
] as const;

/** @throws UserError unless all parts come from the same simulation, or none comes from one */
export function rejectOtherSimulations(parts: readonly Part[]): void {
  const first = parts.find(({ simulation }) => simulation !== undefined);
  if (first?.simulation === undefined) return;
  const wanted = first.simulation;
  for (const { file, simulation } of parts) {
    if (simulation === undefined) {
      throw new UserError(
        EXIT.load,
        `${first.file} comes from a simulation, and ${file} does not. Merge them separately.`,
      );
    }
    const differences = SHARED.filter(([key]) => simulation[key] !== wanted[key]).map(
      ([key, name]) => `\n  ${name}: ${simulation[key] ?? "none"} and ${wanted[key] ?? "none"}`,
    );
    if (differences.length === 0) continue;
    const why = `${file} and ${first.file} come from different simulations: run one of these parts again.`;
    throw new UserError(EXIT.load, why + differences.join(""));
  }
}

/** A warning if the time limits differ. That is allowed: a part may be run again with more time. */
export function mixedTimeLimits(parts: readonly Part[]): readonly string[] {
  const [first, ...others] = parts;
  const other = others.find(({ simulation }) => simulation?.timeLimit !== first?.simulation?.timeLimit);
  return other === undefined ? [] : [`${other.file} and ${first?.file} had different time limits.`];
}
