import { isInstance } from "./plain.ts";
import type { Plain } from "./plain.ts";

/** A part of a value that is not plain data. */
export type PlainFault = {
  /** The place in the value, as in code: `.log[3].command`. Empty for the value itself. */
  readonly path: string;
  /** A description: "a function", "an instance of Map" and so on. */
  readonly found: string;
};

/** Far deeper than any real value. Getters can make one without an end, which would fill the memory. */
const DEPTH_MAX = 100_000;

/** The first fault of `value` in reading order, or null if it is plain. */
export function plainFault(value: unknown): PlainFault | null {
  // A loop, since the value is unknown and may be deeper than the stack.
  const open: OpenObject[] = [];
  const within = new Set<unknown>();
  for (let part = value; ;) {
    const found = within.has(part) ? "a cycle" : ownFault(part);
    if (found !== null) return { path: open.map(lastPlace).join(""), found };
    if (typeof part === "object" && part !== null && !(part instanceof Uint8Array)) {
      if (open.length === DEPTH_MAX) return { path: "", found: `nested more than ${DEPTH_MAX} deep` };
      open.push({ object: part, parts: Array.isArray(part) ? part : Object.values(part), read: 0 });
      within.add(part);
    }
    let last = open.at(-1);
    for (; last !== undefined && last.read === last.parts.length; last = open.at(-1)) within.delete(open.pop()?.object);
    if (last === undefined) return null;
    part = last.parts[last.read++];
  }
}

export function faultText({ path, found }: PlainFault): string {
  return `${path === "" ? "the value" : path} is ${found}`;
}

/**
 * Checks that an unknown `value` is plain data.
 *
 * @throws TypeError if it is not
 */
export function asPlain(value: unknown): Plain {
  const fault = plainFault(value);
  if (fault !== null) throw new TypeError(`This is not plain data: ${faultText(fault)}.`);
  return value as Plain;
}

/** An array or a record, and how many of its parts were read. */
type OpenObject = { readonly object: object; readonly parts: readonly unknown[]; read: number };

/** The place of the part that was read last, as in code. */
function lastPlace({ object, read }: OpenObject): string {
  return Array.isArray(object) ? `[${read - 1}]` : `.${Object.keys(object)[read - 1]}`;
}

/** The fault of a value without its parts, or null. */
function ownFault(value: unknown): string | null {
  switch (typeof value) {
    case "string":
    case "boolean":
      return null;
    case "number":
      return Number.isSafeInteger(value) ? null : numberText(value);
    case "undefined":
      return "undefined";
    case "function":
    case "symbol":
    case "bigint":
      return `a ${typeof value}`;
    case "object":
      return value === null || value instanceof Uint8Array ? null : objectFault(value);
  }
}

function objectFault(object: object): string | null {
  if (Array.isArray(object))
    return Object.keys(object).length > object.length ? "an array with fields of its own" : null;
  if (isInstance(object)) return `an instance of ${className(object)}`;
  return Object.getOwnPropertySymbols(object).length > 0 ? "a record with a symbol for a field" : null;
}

function numberText(value: number): string {
  return Number.isInteger(value) ? `${value}, an integer too large to be exact` : `${value}, not an integer`;
}

function className(object: object): string {
  const constructor: unknown = (object as { constructor?: unknown }).constructor;
  return typeof constructor === "function" && constructor.name !== "" ? constructor.name : "an unnamed class";
}
