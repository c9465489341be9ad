import { isList } from "./plain.ts";
import type { Plain } from "./plain.ts";

/** Whether two plain values are equal. Shared parts are skipped. */
export function isSame(a: Plain, b: Plain): boolean {
  if (a === b) return true;
  if (a === null || b === null || typeof a !== "object" || typeof b !== "object") return false;
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return a instanceof Uint8Array && b instanceof Uint8Array && isSameBytes(a, b);
  }
  if (isList(a) || isList(b)) return isList(a) && isList(b) && isSameList(a, b);
  return isSameRecord(a, b);
}

function isSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

type Fields = { readonly [field: string]: Plain };

function isSameRecord(a: Fields, b: Fields): boolean {
  const fields = Object.keys(a);
  if (fields.length !== Object.keys(b).length) return false;
  for (const field of fields) {
    // A field may have the name of an inherited one.
    if (!Object.hasOwn(b, field)) return false;
    const part = a[field];
    const other = b[field];
    if (part === other) continue;
    if (part === undefined || other === undefined || !isSame(part, other)) return false;
  }
  return true;
}

function isSameList(a: readonly Plain[], b: readonly Plain[]): boolean {
  return a.length === b.length && a.every((item, at) => item === b[at] || isSame(item, b[at] ?? null));
}
