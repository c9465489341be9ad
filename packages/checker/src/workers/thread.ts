/** Starts the command's threads, and passes their errors on to the user. */

import { Worker } from "node:worker_threads";
import { UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { reserveForJson } from "../report/stdout.ts";
import type { RunResult } from "../run-result.ts";
import { setUpForThread } from "./v8-settings.ts";

/** An error in the form in which a thread sends it. */
export type Failure =
  | { readonly type: "user-error"; readonly message: string; readonly exitCode: ExitCode }
  | { readonly type: "error"; readonly message: string };

/** Sends what a spec prints to standard error, also in threads, since a program reads standard output. */
export function logToStderr(): void {
  reserveForJson();
}

/** Starts a thread with a module of this command, which reads `data` from its `workerData`. */
export function startThread(module: URL, data: object = {}, env: NodeJS.ProcessEnv = process.env): Worker {
  setUpForThread();
  return new Worker(new URL("../../bin/thread.mjs", import.meta.url), {
    env,
    workerData: { ...data, module: module.href },
  });
}

/** The URL of a module, by its path from the module at `from`. In an installed package both are compiled. */
export function moduleAt(path: `${string}.ts`, from: string): URL {
  return new URL(from.endsWith(".js") ? path.replace(/\.ts$/, ".js") : path, from);
}

/** Makes `process.exit` an error of the spec's function that calls it. It would end this thread without a result. */
export function forbidExit(): void {
  const exit = process.exit.bind(process);
  process.exit = () => {
    throw new Error("it calls process.exit, which would end the search without a verdict");
  };
  // Node itself calls it to end a thread after an uncaught error.
  process.once("uncaughtExceptionMonitor", () => {
    process.exit = exit;
  });
}

export function failureOf(error: unknown): Failure {
  if (error instanceof UserError) return { type: "user-error", message: error.message, exitCode: error.exitCode };
  return { type: "error", message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}

/** A result in the form in which a thread sends it. A spec may throw what can't be copied, and the report needs only its stack. */
export function sendable(result: RunResult): RunResult {
  if (result.failure === null) return result;
  const { error } = result.failure;
  const bare = ({ message, stack }: Error, cause?: Error): Error =>
    Object.assign(new Error(message, { cause }), { stack });
  return {
    ...result,
    failure: { ...result.failure, error: bare(error, error.cause instanceof Error ? bare(error.cause) : undefined) },
  };
}

export function errorOf(failure: Failure): Error {
  return failure.type === "user-error" ? new UserError(failure.exitCode, failure.message) : new Error(failure.message);
}
