/** Stops calls that never return, such as an endless loop in a spec's function. Not even Ctrl-C could stop them. */

import { Script } from "node:vm";
import type { RunningScriptOptions } from "node:vm";
import { isMainThread } from "node:worker_threads";
import { restoreGlobals } from "./values/second-call.ts";

/** The time that one call of a function may take. */
export const CALL_MILLISECONDS_MAX = 30_000;

const WORK = Symbol.for("quorate.work");
const script = new Script(`globalThis[Symbol.for("quorate.work")]()`);

/**
 * Runs `work`, and stops it after so many milliseconds.
 *
 * Node starts a thread for this that watches the time. On a busy machine that takes some milliseconds, so `work` should be long.
 *
 * @returns whether it returned by itself
 * @throws what `work` throws
 */
export function returnsWithin(milliseconds: number, work: () => void): boolean {
  return stopOf(work, { timeout: Math.max(1, Math.ceil(milliseconds)) }) === null;
}

/** A process that has used less than this share of a processor has waited, or was paused. */
const IDLE_SHARE = 0.02;

/**
 * As `returnsWithin`, for an error message.
 *
 * @param blame names what was too slow
 * @returns null if `work` returned by itself
 */
export function latenessOf(milliseconds: number, work: () => void, blame: () => string): string | null {
  const before = process.cpuUsage();
  if (returnsWithin(milliseconds, work)) return null;
  const { user, system } = process.cpuUsage(before);
  const hasWorked = (user + system) / 1000 >= IDLE_SHARE * milliseconds;
  return hasWorked
    ? blame()
    : `${blame()}; or the process was paused so long, as by Ctrl-Z: then run the command again`;
}

/** The longest timeout that Node takes. */
const TIMEOUT_MAX = 2 ** 31 - 1;

/**
 * Runs long work that can't let the event loop run: it ends after so many milliseconds, or by Ctrl-C.
 *
 * @param milliseconds any number, also infinite
 * @returns what has stopped it; null if it returned by itself
 * @throws what `work` throws
 */
export function runUntilStopped(milliseconds: number, work: () => void): "time-limit" | "interrupted" | null {
  // Signals reach the main thread only.
  if (milliseconds === Number.POSITIVE_INFINITY && !isMainThread) {
    work();
    return null;
  }
  const timeout = Math.min(TIMEOUT_MAX, Math.max(1, Math.ceil(milliseconds)));
  return stopOf(work, { timeout, breakOnSigint: isMainThread });
}

function stopOf(work: () => void, options: RunningScriptOptions): "time-limit" | "interrupted" | null {
  const place = globalThis as { [WORK]?: (() => void) | undefined };
  place[WORK] = work;
  try {
    script.runInThisContext({ ...options, displayErrors: false });
    return null;
  } catch (error) {
    const code = (error as { readonly code?: unknown } | null)?.code;
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return "time-limit";
    if (code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") return "interrupted";
    throw error;
  } finally {
    restoreGlobals();
    // A global reference would keep everything alive that `work` uses.
    place[WORK] = undefined;
  }
}
