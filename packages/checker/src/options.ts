/**
 * Checks a spec's options at run time, as TypeScript would. Specs run without type checks, and a misspelt option would be
 * ignored: a property would never be checked, or a crash never happen.
 */

import { didYouMean } from "@quorate/core/words";

/** Throws if `place` can't have this value. */
export type Check = (value: unknown, place: string) => void;

/** A check for each possible field. */
export type Checks<T> = { readonly [K in keyof T]-?: Check };

function reject(place: string, found: unknown, due: string): never {
  throw new TypeError(`${place} is ${shown(found)}, and should be ${due}`);
}

function shown(found: unknown): string {
  if (Array.isArray(found)) return "a list";
  if (typeof found === "function") return "a function";
  return typeof found === "object" && found !== null ? "an object" : (JSON.stringify(found) ?? typeof found);
}

export const anything: Check = () => {};

export const text: Check = (value, place) => {
  if (typeof value !== "string") reject(place, value, "a text");
};

export const func: Check = (value, place) => {
  if (typeof value !== "function") reject(place, value, "a function");
};

export const yesOrNo: Check = (value, place) => {
  if (typeof value !== "boolean") reject(place, value, "true or false");
};

export const list: Check = (value, place) => {
  if (!Array.isArray(value)) reject(place, value, "a list");
};

export const positive: Check = (value, place) => {
  if (typeof value !== "number" || !Number.isInteger(value) || value < 1) reject(place, value, "an integer from 1 on");
};

/** How often something may happen. */
export const budget: Check = (value, place) => {
  const isCount = typeof value === "number" && Number.isInteger(value) && value >= 0;
  if (!isCount && value !== "unlimited") reject(place, value, 'an integer from 0 on, or "unlimited"');
};

export function oneOf(...words: readonly string[]): Check {
  return (value, place) => {
    if (typeof value === "string" && words.includes(value)) return;
    reject(place, value, words.map((word) => JSON.stringify(word)).join(" or "));
  };
}

/** Their content is not in fields, so they would pass for empty records. */
const WITHOUT_FIELDS = [Map, Set, Promise] as const;

/** A record with any names; `check` applies to each value. */
export function each(check: Check): Check {
  return (value, place) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) reject(place, value, "a record");
    const other = WITHOUT_FIELDS.find((kind) => value instanceof kind);
    if (other !== undefined) throw new TypeError(`${place} is a ${other.name}, and should be a record`);
    if (Object.keys(value).length === 0) checkEmpty(value, place, check !== anything);
    for (const [name, item] of Object.entries(value)) if (item !== undefined) check(item, `${place}.${name}`);
  };
}

/** Rejects an object that only looks empty. @param needsOwn false if inherited fields count, as a protocol's methods do */
function checkEmpty(value: object, place: string, needsOwn: boolean): void {
  if (Symbol.iterator in value || Symbol.asyncIterator in value) {
    throw new TypeError(`${place} is an iterator, and should be a record`);
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  const inherited = Object.getOwnPropertyNames(prototype ?? {}).filter((name) => !(name in Object.prototype));
  if (!needsOwn || inherited.length === 0) return;
  throw new TypeError(`${place} only inherits ${inherited.join(", ")}, and should be a record with fields of its own`);
}

/** A record with these fields only; each may be absent. */
export function fields<T>(checks: Checks<T>): Check {
  const known = Object.keys(checks);
  return (value, place) => {
    each(anything)(value, place);
    // An option of a call is named without the call.
    const within = place.endsWith(")") ? "" : `${place}.`;
    for (const [name, item] of Object.entries(value as object)) {
      const check = known.includes(name) ? checks[name as keyof T] : undefined;
      if (check === undefined) {
        throw new TypeError(`${place} has no option ${name}.${didYouMean(name, known)} There are ${known.join(", ")}`);
      }
      if (item !== undefined) check(item, `${within}${name}`);
    }
  };
}
