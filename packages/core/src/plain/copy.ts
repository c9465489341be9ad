import { setField } from "./fields.ts";
import type { Fields } from "./fields.ts";
import { isInstance } from "./plain.ts";

/**
 * A copy of `value` in new objects, including byte strings. Parts that are not plain are shared, since they can't be copied in
 * general.
 */
export function copy<T>(value: T): T {
  return copyPart(value) as T;
}

function copyPart(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return Uint8Array.from(value);
  if (Array.isArray(value)) return value.map(copyPart);
  if (isInstance(value)) return value;
  return copyRecord(value as Fields);
}

function copyRecord(record: Fields): Fields {
  const copied: Fields = {};
  for (const field of Object.keys(record)) setField(copied, field, copyPart(record[field]));
  return copied;
}

/** A deeply frozen copy of `value`. Byte strings can't be frozen in JavaScript and stay as they are. */
export function frozenCopy<T>(value: T): T {
  const copied = copy(value);
  deepFreeze(copied);
  return copied;
}

function deepFreeze(value: unknown): void {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
  Object.freeze(value);
  if (Array.isArray(value) || !isInstance(value)) for (const part of Object.values(value)) deepFreeze(part);
}
