/** Reads the values of flags. A reader throws an error for commander if its text is wrong. */

import { InvalidArgumentError } from "commander";
import type { Command } from "commander";
import { errorText } from "@quorate/core/words";
import { EXIT, UserError } from "../exit.ts";

/** Each worker has its own copy of the engine and its caches. */
const WORKERS_MAX = 64;

export function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

/** The last folder counts, so that a user can replace that of a script. */
export function specsFolder(folder: string, before: string | undefined): string {
  if (before !== undefined && before !== folder) {
    process.stderr.write(`quorate-check: warning: only the last --specs counts, so ${before} is left out.\n`);
  }
  return folder;
}

/** After a variable of the shell that is not set, a flag takes the next flag for its value. @throws UserError then */
export function rejectFlagsAsValues(commands: readonly Command[]): void {
  const flags = new Set(commands.flatMap(({ options }) => options.map(({ long }) => long)));
  for (const command of commands) {
    for (const option of command.options) {
      const values = [command.getOptionValue(option.attributeName()) as unknown].flat();
      const texts = values
        .map((one) => (one instanceof RegExp ? one.source : one))
        .filter((one) => typeof one === "string");
      const value = texts.find((text) => flags.has(text.split("=")[0]));
      if (value === undefined) continue;
      throw new UserError(EXIT.usage, `${option.long} needs a value, but the flag ${value} follows it.`);
    }
  }
}

export function natural(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new InvalidArgumentError("It must be an integer, 0 or more.");
  return value;
}

export function positive(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value === 0) {
    throw new InvalidArgumentError("It must be a positive integer.");
  }
  return value;
}

export function portNumber(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > 65_535) throw new InvalidArgumentError("It must be an integer from 0 to 65535.");
  return value;
}

/** Milliseconds from `500ms`, `60s`, `5m` or `1h`. */
export function duration(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) {
    throw new InvalidArgumentError("It must be a number with its unit, such as 500ms, 60s, 5m or 1h.");
  }
  return Number(amount) * ({ ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }[unit] ?? 1);
}

export function workers(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < 1 || value > WORKERS_MAX)
    throw new InvalidArgumentError(`It must be an integer from 1 to ${WORKERS_MAX}; one for each processor is enough.`);
  return value;
}

/** A regular expression. If the flag is given several times, any of them may match. */
export function patterns(text: string, before: readonly RegExp[] = []): readonly RegExp[] {
  try {
    return [...before, new RegExp(text)];
  } catch (error) {
    throw new InvalidArgumentError(
      `${errorText(error)}. Write \\ before a sign that stands for itself, and .* for any text.`,
    );
  }
}
