/** Installs the first release from this clone's history, for benchmarks that compare with it. */

import { spawnSync } from "node:child_process";
import { stderr } from "node:process";
import { ROOT } from "./command.ts";

export const RELEASE = "ca1ee82";

/** @returns whether it has worked. `folder` has to be empty */
export function installRelease(folder: string): boolean {
  const commands = [
    ["git", "clone", "--quiet", "--no-checkout", ROOT, "."],
    ["git", "checkout", "--quiet", RELEASE],
    ["npm", "ci"],
  ] as const;
  return commands.every(([program, ...words]) => {
    const { status, stderr: reason, error } = spawnSync(program, words, { cwd: folder, encoding: "utf8" });
    if (status === 0) return true;
    const needs = `It needs a clone whose history has ${RELEASE}, and npm's registry.`;
    stderr.write(`bench: \`${program} ${words.join(" ")}\` has failed. ${needs}\n${error?.message ?? reason}\n`);
    return false;
  });
}
