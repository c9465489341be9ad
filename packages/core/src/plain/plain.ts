/**
 * Plain data: protocol states, messages, inputs and effects consist of it.
 *
 * Plain data has one canonical encoding, so any code can store, send, fingerprint and compare it without knowing its meaning.
 * Numbers are safe integers: fractions, `undefined`, functions, class instances and cycles are not plain.
 */
export type Plain =
  | null
  | boolean
  | number
  | string
  | Uint8Array
  | readonly Plain[]
  | { readonly [field: string]: Plain };

/** `Array.isArray` does not narrow readonly arrays. */
export function isList(value: Plain | undefined): value is readonly Plain[] {
  return Array.isArray(value);
}

/** Whether `value` is a record with fields. */
export function isRecord(value: Plain | undefined): value is { readonly [field: string]: Plain } {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}

/** Whether an object that is not an array is an instance of a class, and so not plain. */
export function isInstance(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype !== Object.prototype && prototype !== null;
}
