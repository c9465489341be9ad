/** Runs `quorate-check` as a user does. Threads that this process starts would load everything through tsx, and be slower. */

import { execFile } from "node:child_process";
import type { ExecFileException } from "node:child_process";
import { env, execPath } from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export const ROOT: string = fileURLToPath(new URL("../../..", import.meta.url));

/** What a command has printed, and how long it took. */
export interface Timed {
  readonly output: string;
  readonly seconds: number;
  /** With all threads, and the processes that it has waited for. */
  readonly processorSeconds: number;
}

/** A command has failed, so its time means nothing. */
export class CommandError extends Error {}

/** The error shows so many lines of the command's output. */
const LINES_MAX = 10;

/** Node does not tell the processor time of another process. The shell prints it in its last line, as `0m1.5s 0m0.2s`. */
const TIMED = `"$@" && times >&2`;

/**
 * @param root of a clone
 * @throws CommandError unless the exit code is 0
 */
export async function timeCheck(words: readonly string[], root: string = ROOT): Promise<Timed> {
  const command = ["-c", TIMED, "sh", execPath, "packages/checker/bin/check.mjs", ...words];
  const options = { cwd: root, maxBuffer: 2 ** 26, env: { ...env, NO_COLOR: "1", LC_ALL: "C" } };
  const started = performance.now();
  const { stdout, stderr } = await promisify(execFile)("sh", command, options).catch((failure: ExecFileException) => {
    throw errorOf(failure);
  });
  const seconds = (performance.now() - started) / 1000;
  const times = [...stderr.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  const processorSeconds = times.reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
  return { output: stdout, seconds, processorSeconds };
}

function errorOf({ code, signal, stdout = "", stderr = "" }: ExecFileException): CommandError {
  const lines = `${stdout}\n${stderr}`.split("\n").filter((line) => line !== "");
  const failed = lines.filter((line) => line.startsWith("FAIL"));
  const shown = (failed.length > 0 ? failed : lines).slice(-LINES_MAX);
  return new CommandError([`quorate-check has ended with ${code ?? signal}.`, ...shown].join("\n  "));
}

/** Has a clone compile its sources, which its first command does. */
export async function warmUp(root: string = ROOT): Promise<void> {
  await timeCheck(["run", "examples/election"], root);
}

/** The models and mutants that a gate has reported as good. */
export function jobsIn({ output }: Pick<Timed, "output">): readonly string[] {
  return [...output.matchAll(/^ok +(mutant \S+ of \S+|\S+)/gm)].map(([, name = ""]) => name);
}

/** The flags with which the gate does exactly these. */
export function selecting(jobs: readonly string[]): readonly string[] {
  return ["--grep", `^(${jobs.map((name) => name.replaceAll(/\W/g, "\\$&")).join("|")})$`];
}
