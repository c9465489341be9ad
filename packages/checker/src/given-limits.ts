/** The limits that a program gives to `run` or `simulate`, perhaps without a type check. */

import { inspect } from "node:util";
import { didYouMean } from "@quorate/core/words";

/** For each possible field, whether it is a number. */
export type LimitKinds<Limits> = { readonly [Name in keyof Limits]-?: "number" | "other" };

/**
 * The limits with numbers in place of texts such as "100", and without those that are null. One that is unknown, or should be a number and
 * is none, is left out with a warning of the process.
 */
export function givenLimits<Limits extends object>(call: string, limits: Limits, kinds: LimitKinds<Limits>): Limits {
  const known = Object.keys(kinds);
  for (const name of Object.keys(limits).filter((other) => !known.includes(other))) {
    const advice = didYouMean(name, known) || ` There are ${known.join(", ")}.`;
    process.emitWarning(`${call} ignores ${name}, which is not one of its limits.${advice}`);
  }
  const fields = known.flatMap((name): (readonly [string, unknown])[] => {
    const value = limits[name as keyof Limits];
    if (value === undefined || value === null) return [];
    if (kinds[name as keyof Limits] === "other") return [[name, value]];
    if (isNumeric(value)) return [[name, Number(value)]];
    process.emitWarning(`${call} ignores ${name}: ${inspect(value)} is not a number.`);
    return [];
  });
  return Object.fromEntries(fields) as Limits;
}

function isNumeric(value: unknown): boolean {
  const isBlank = typeof value === "string" && value.trim() === "";
  return ["number", "bigint", "string"].includes(typeof value) && !isBlank && !Number.isNaN(Number(value));
}
