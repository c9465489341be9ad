/** Runs `quorate-check` as a user does. Threads that this process starts would load everything through tsx, and be slower. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { env, execPath } from "node:process";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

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

/** A command that has begun, and can be paused. Its pauses don't count as its time. */
export class Check {
  /** Rejects with a CommandError unless the exit code is 0. */
  readonly ended: Promise<Timed>;
  hasEnded = false;
  readonly #pid: number | undefined;
  /** Its time before the last pause, and when that ended: null during a pause. */
  #seconds = 0;
  #since: number | null = performance.now();

  /**
   * @param root of a clone
   * @param variables of the environment, beside those of this process
   */
  constructor(words: readonly string[], root: string = ROOT, variables: NodeJS.ProcessEnv = {}) {
    const command = ["-c", TIMED, "sh", execPath, "packages/checker/bin/check.mjs", ...words];
    const environment = { ...env, ...variables, NO_COLOR: "1", LC_ALL: "C" };
    // In a process group of its own, so that a signal reaches all its processes.
    const child = spawn("sh", command, { cwd: root, detached: true, env: environment });
    this.#pid = child.pid;
    // Before slower listeners: a paused command that outlives this process would stay for ever.
    process.prependOnceListener("exit", this.kill);
    this.ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
      .finally(() => {
        this.hasEnded = true;
        process.off("exit", this.kill);
      })
      .then(([output, errors]) => {
        if (child.exitCode !== 0) throw errorOf(child.exitCode ?? child.signalCode, `${output}\n${errors}`);
        return { output, seconds: this.seconds, processorSeconds: processorSecondsIn(errors) };
      });
  }

  /** How long it has run so far. */
  get seconds(): number {
    return this.#seconds + (this.#since === null ? 0 : (performance.now() - this.#since) / 1000);
  }

  pause(): void {
    this.#signal("SIGSTOP");
    this.#seconds = this.seconds;
    this.#since = null;
  }

  resume(): void {
    this.#since ??= performance.now();
    this.#signal("SIGCONT");
  }

  readonly kill = (): void => this.#signal("SIGKILL");

  #signal(signal: NodeJS.Signals): void {
    if (this.hasEnded || this.#pid === undefined) return;
    try {
      process.kill(-this.#pid, signal);
    } catch {
      // It has just ended.
    }
  }
}

/** @throws CommandError unless the exit code is 0 */
export function timeCheck(words: readonly string[], root: string = ROOT): Promise<Timed> {
  return new Check(words, root).ended;
}

function processorSecondsIn(errors: string): number {
  const times = [...errors.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return times.reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
}

function errorOf(end: number | string | null, printed: string): CommandError {
  const lines = printed.split("\n").filter((line) => line !== "");
  const failed = lines.filter((line) => line.startsWith("FAIL"));
  const shown = (failed.length > 0 ? failed : lines).slice(-LINES_MAX);
  return new CommandError([`quorate-check has ended with ${end}.`, ...shown].join("\n  "));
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
