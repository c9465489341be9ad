/** The limits that a program gives to `run` or `simulate`, perhaps without a type check. */

import { inspect } from "node:util";
import { didYouMean } from "@quorate/core/words";

/** For each possible field, whether it is a number. */
export type LimitKinds<Limits> = { readonly [Name in keyof Limits]-?: "number" | "other" };

/**
 * The limits with numbers in place of texts such as "100", and without those that are null. An unknown one gets a warning of the process.
 *
 * @throws TypeError if one that should be a number is none
 */
export function givenLimits<Limits extends object>(call: string, limits: Limits, kinds: LimitKinds<Limits>): Limits {
  const known = Object.keys(kinds);
  for (const name of Object.keys(limits).filter((other) => !known.includes(other))) {
    process.emitWarning(`${call} ignores ${name}, which is not one of its limits.${didYouMean(name, known)}`);
  }
  const fields = known.flatMap((name) => {
    const value = limits[name as keyof Limits];
    if (value === undefined || value === null) return [];
    return [[name, kinds[name as keyof Limits] === "number" ? numberOf(value, `${name} of ${call}`) : value] as const];
  });
  return Object.fromEntries(fields) as Limits;
}

function numberOf(value: unknown, place: string): number {
  const isNumeric = typeof value === "number" || (typeof value === "string" && value.trim() !== "");
  if (isNumeric && !Number.isNaN(Number(value))) return Number(value);
  throw new TypeError(`${place} is ${inspect(value)}, and should be a number`);
}
