import type { Fields } from "./fields.ts";
import { isInstance } from "./plain.ts";

/**
 * The place where two values first differ, as in code, or null if they are structurally equal. The order of a record's fields
 * does not matter. Functions and instances of classes count as equal to others of their kind: the law `plainData` reports that
 * they exist.
 */
export function difference(a: unknown, b: unknown): string | null {
  const path = differenceAt(a, b);
  return path === HERE ? "the whole value" : path;
}

const HERE = "";

/** Most values are equal, so the path is only made on the way back from a difference. */
function differenceAt(a: unknown, b: unknown): string | null {
  if (a === b || (Number.isNaN(a) && Number.isNaN(b))) return null;
  if (typeof a === "function" && typeof b === "function") return null;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return HERE;
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    if (!(a instanceof Uint8Array && b instanceof Uint8Array) || a.length !== b.length) return HERE;
    return a.every((byte, index) => byte === b[index]) ? null : HERE;
  }
  if (Array.isArray(a) !== Array.isArray(b)) return HERE;
  if (!Array.isArray(a) && (isInstance(a) || isInstance(b))) {
    return Object.getPrototypeOf(a) === Object.getPrototypeOf(b) ? null : HERE;
  }
  const fields = Object.keys(a);
  const others = Object.keys(b);
  if (fields.length !== others.length) return HERE;
  for (const [at, field] of fields.entries()) {
    const isInBoth = field === others[at] || Object.prototype.propertyIsEnumerable.call(b, field);
    const rest = isInBoth ? differenceAt((a as Fields)[field], (b as Fields)[field]) : HERE;
    if (rest !== null) return Array.isArray(a) ? `[${field}]${rest}` : `.${field}${rest}`;
  }
  return null;
}
