import { isList } from "./plain.ts";
import type { Plain } from "./plain.ts";

/**
 * The approximate size of a value in bytes: one for each character, and eight for each nested value. The names of fields are not
 * counted. This is called several times for every command, so it is recursive: values may be nested some thousand levels deep.
 */
export function sizeOf(value: Plain): number {
  if (typeof value === "string") return 8 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  if (value instanceof Uint8Array) return 8 + value.byteLength;
  let bytes = 8;
  if (isList(value)) for (const item of value) bytes += sizeOf(item);
  else for (const field in value) bytes += sizeOf(value[field] ?? null);
  return bytes;
}

/**
 * The most values that a message within both limits can have, since each has eight bytes or more; at least one. A sender that
 * looked at `countMax` values for each short message would take quadratic time.
 */
export function countWithin(countMax: number, bytesMax: number | null): number {
  return bytesMax === null ? countMax : Math.min(countMax, Math.max(1, Math.floor(bytesMax / 8)));
}
