/**
 * Copies of plain values, to test that a function does not depend on the identity of objects. A copy equals the original and
 * shares no objects with it.
 */

import { DEPTH_MAX } from "./encode.ts";

/**
 * A copy that may be changed, with the fields of each record in reverse order unless `order` is `"same"`. Values that are not
 * plain data are not copied.
 *
 * A function that gives another result for the copy compares objects by identity, changes its input, or depends on the order of
 * fields.
 */
export function copyOf<T>(value: T, order: "reverse" | "same" = "reverse"): T {
  return copied(value, order === "reverse") as T;
}

/** The same, with the fields of each record in the order that `orderOf` returns. Its answers don't change the order of its calls. */
export function withOrders<T>(value: T, orderOf: (fields: readonly string[]) => readonly string[]): T {
  if (Array.isArray(value)) return value.map((item: unknown) => withOrders(item, orderOf)) as T;
  if (typeof value !== "object" || value === null || !isPlainObject(value)) return copyOf(value);
  const order = orderOf(Object.keys(value));
  const parts = new Map(Object.entries(value).map(([field, part]) => [field, withOrders<unknown>(part, orderOf)]));
  return Object.fromEntries(order.map((field) => [field, parts.get(field)])) as T;
}

let copies = new WeakMap<object, unknown>();

/** Call it after a search. V8 keeps dead entries until it collects old garbage, and they slow the next search. */
export function forgetCopies(): void {
  copies = new WeakMap();
}

/**
 * The same, but made once for each frozen value, since one state is the input of many calls. If a function changes the copy,
 * later calls differ and show it.
 */
export function keptCopyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  let copy = copies.get(value);
  if (copy === undefined) copies.set(value, (copy = copyOf(value)));
  return copy;
}

/**
 * Makes the kept copy of a frozen record from the kept copies of its parts. Records that have parts in common then need little time
 * and memory. The parts' copies still share nothing with each other. Lists, such as an event's effects, are rarely in common.
 */
export function keepCopyByParts(record: object): void {
  if (copies.has(record)) return;
  const copy: { [field: string]: unknown } = {};
  const fields = Object.keys(record);
  for (let index = fields.length - 1; index >= 0; index--) {
    const field = fields[index] as string;
    const part = (record as { readonly [field: string]: unknown })[field];
    copy[field] = Array.isArray(part) ? copyOf(part) : keptCopyOf(part);
  }
  copies.set(record, copy);
}

function copied(value: unknown, isReversed: boolean): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    const items: unknown[] = [];
    for (let index = 0; index < value.length; index++) items.push(copied(value[index], isReversed));
    // Without the room to grow, since many copies are kept.
    return items.slice();
  }
  if (value instanceof Uint8Array) return copyOfBytes(value);
  if (!isPlainObject(value)) return value;
  const fields = Object.keys(value);
  const copy: { [field: string]: unknown } = {};
  for (let index = 0; index < fields.length; index++) {
    const field = fields[isReversed ? fields.length - 1 - index : index] as string;
    const part = copied((value as { readonly [field: string]: unknown })[field], isReversed);
    if (field === "__proto__") Object.defineProperty(copy, field, { value: part, enumerable: true, writable: true });
    else copy[field] = part;
  }
  return copy;
}

function isPlainObject(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** The same bytes in separate memory. A `Buffer` stays one, though its own `slice` would share the memory. */
function copyOfBytes(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

/** The byte strings that only the checker has: only functions that receive them can change them. */
const own = new WeakSet<Uint8Array>();

/** The value with byte strings that its creator can't change any more. Returns the same object if there is nothing to copy. */
export function withOwnBytes<T>(value: T): T {
  return owned(value, 0) as T;
}

/** Values nested too deeply, such as cycles, are left for the encoding to reject. */
function owned(value: unknown, depth: number): unknown {
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return value;
  if (value instanceof Uint8Array) {
    if (own.has(value)) return value;
    const copy = copyOfBytes(value);
    own.add(copy);
    return copy;
  }
  if (Array.isArray(value)) {
    const items = value.map((item) => owned(item, depth + 1));
    return items.some((item, index) => item !== value[index]) ? items : value;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  const fields = Object.entries(value);
  const parts = fields.map(([field, part]) => [field, owned(part, depth + 1)] as const);
  return parts.some(([, part], index) => part !== fields[index]?.[1]) ? Object.fromEntries(parts) : value;
}

const knownToHoldBytes = new WeakMap<object, boolean>();

/** Whether a frozen value contains a byte string. Cached, since states share most of their structure. */
export function holdsBytes(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (value instanceof Uint8Array) return true;
  const known = knownToHoldBytes.get(value);
  if (known !== undefined) return known;
  const holds = Object.values(value).some(holdsBytes);
  knownToHoldBytes.set(value, holds);
  return holds;
}
