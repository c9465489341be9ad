/** A record that is being built. A loop with `setField` is faster than `Object.fromEntries`. */
export type Fields<T = unknown> = Record<string, T>;

export function setField<T>(record: Fields<T>, field: string, value: T): void {
  // An assignment would set the prototype.
  if (field !== "__proto__") record[field] = value;
  else Object.defineProperty(record, field, { value, enumerable: true, writable: true, configurable: true });
}
