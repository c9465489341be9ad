/**
 * Errors that a spec throws outside of the checker's calls, in a promise that it does not await or in a timer. Such an error may be a
 * failed assertion, so the run must not pass; but Node only reports it when the search pauses, which a short one never does.
 */

import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { EXIT, UserError } from "./exit.ts";

const PACKAGE = new URL("..", import.meta.url);

let first: UserError | null = null;

/** From now on, uncaught errors of a spec are kept for `takeUncaught`. `onOwn` gets those of the checker, and has to end the thread. */
export function keepUncaught(onOwn: (error: unknown) => void): void {
  process.on("uncaughtException", (error: unknown, origin) => {
    const place = placeOf(error);
    // The checker awaits all its promises, but has sockets and threads that may fail.
    const isOwn = place === null ? origin === "uncaughtException" && error instanceof Error : isInChecker(place);
    if (isOwn) onOwn(error);
    else first ??= uncaughtError(error, place);
  });
}

/** The first error that was kept since the last call. */
export function takeUncaught(): UserError | null {
  const error = first;
  first = null;
  return error;
}

/** The result of work that calls a spec's functions. @throws UserError (by rejection) if they have left an error uncaught */
export async function withoutUncaught<T>(title: string, work: Promise<T>): Promise<T> {
  // Also after work that has failed, or the error would count against the next.
  await Promise.allSettled([work]);
  await setImmediate();
  const error = takeUncaught();
  const result = await work;
  if (error !== null) throw new UserError(error.exitCode, `${title}: ${error.message}`);
  return result;
}

/** The first line of an error's stack that is not in Node or in a library. */
function placeOf(error: unknown): string | null {
  const lines = error instanceof Error ? (error.stack ?? "").split("\n") : [];
  const places = lines.filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line));
  return places.find((place) => isInChecker(place) || !/[ (]node:|node_modules/.test(place))?.trim() ?? null;
}

function isInChecker(place: string): boolean {
  return place.includes(PACKAGE.href) || place.includes(fileURLToPath(PACKAGE));
}

function uncaughtError(error: unknown, place: string | null): UserError {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return new UserError(
    EXIT.evaluation,
    `The spec's code has thrown in a promise or a timer: ${text}${place === null ? "" : `\n  ${place}`}\n` +
      "  The search waits for neither. A function has to do all its work before it returns.",
  );
}
