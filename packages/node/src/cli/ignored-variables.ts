import { FLAG_NAMES, variableOf } from "../config/flags.ts";

/**
 * Warnings for the variables that have no effect under `quorate cluster`.
 *
 * @param words the arguments of a member, whose flags override variables
 * @param dataDir the folder of the cluster
 */
export function ignoredVariables(
  words: readonly string[],
  dataDir: string,
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  const ignored = ["config-file", ...FLAG_NAMES.filter((flag) => words.includes(`--${flag}`))];
  return ignored
    .filter((flag) => (environment[variableOf(flag)] ?? "") !== "")
    .map((flag) => `The variable ${variableOf(flag)} is ignored: ${reasonFor(flag, dataDir)}.`);
}

function reasonFor(flag: string, dataDir: string): string {
  if (flag === "config-file") return "such a file describes a single member";
  if (flag === "data-dir") return `the data are in ${dataDir}. For another folder, give --data-dir`;
  return `quorate cluster gives each member --${flag}`;
}
