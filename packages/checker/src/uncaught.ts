/**
 * Errors that a spec throws outside of the checker's calls, in a promise that it does not await or in a timer. Such an error may be a
 * failed assertion, so it ends the command. Only its stack tells whose it is: it may come while another model runs.
 */

import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { EXIT, UserError } from "./exit.ts";

const PACKAGE = new URL("..", import.meta.url);

/** The result of work that calls a spec's functions, after Node has reported their errors. It does so only when a search pauses. */
export async function afterUncaught<T>(work: Promise<T>): Promise<T> {
  const result = await work;
  await setImmediate();
  return result;
}

/** An uncaught error of this thread or another: a `UserError` if it comes from a spec, otherwise the same error. */
export function blameUncaught(error: unknown): Error {
  const place = placeOf(error);
  if (error instanceof Error && (place === null ? !isOfBareValue(error) : isInChecker(place))) return error;
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return new UserError(
    EXIT.evaluation,
    `A spec's code has thrown in a promise or a timer: ${text}${place === null ? "" : `\n  ${place}`}\n` +
      "  The search waits for neither. A function has to do all its work before it returns.",
  );
}

/** Node makes such an error if a promise is rejected with something else, which the checker never does. */
function isOfBareValue(error: Error): boolean {
  return "code" in error && error.code === "ERR_UNHANDLED_REJECTION";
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
