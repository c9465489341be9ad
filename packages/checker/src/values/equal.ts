import { DEPTH_MAX } from "./encode.ts";

/** Whether the caller is `compare`, and the records in which the order of fields differed. Each call sets it, since V8 may stop one. */
let comparesOrder = false;
const reordered: object[] = [];

/** The records of the first value that had another order in the last call of `compare`. */
export const lastReordered: readonly object[] = reordered;

/** Like `isEqual` for values that are known to be plain. Also tells whether some record has its fields in another order. */
export function compare(a: unknown, b: unknown): "equal" | "reordered" | "different" {
  if (reordered.length > 0) reordered.length = 0;
  comparesOrder = true;
  if (!isEqualAt(a, b, 0)) return "different";
  return reordered.length > 0 ? "reordered" : "equal";
}

/**
 * Whether two values have the same canonical encoding, without encoding them. A value that is not plain or is nested too deeply
 * equals only itself; the encoding rejects it later.
 */
export function isEqual(a: unknown, b: unknown): boolean {
  comparesOrder = false;
  if (isEqualAt(a, b, 0)) return true;
  if (Array.isArray(a) && Array.isArray(b)) {
    (a as Compared)[ON_UNEQUAL]?.(b);
    (b as Compared)[ON_UNEQUAL]?.(a);
  }
  return false;
}

/** The method by which a set variable learns of a list that it does not equal. It is the same in the copy of this file that a spec imports. */
export const ON_UNEQUAL: unique symbol = Symbol.for("quorate.on-unequal");

type Compared = { readonly [ON_UNEQUAL]?: (list: readonly unknown[]) => void };

function isEqualAt(a: unknown, b: unknown, depth: number): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (depth > DEPTH_MAX) return false;
  if (Array.isArray(a)) return Array.isArray(b) && areItemsEqual(a, b, depth + 1);
  if (a instanceof Uint8Array) return b instanceof Uint8Array && areItemsEqual(a, b, depth + 1);
  if (Array.isArray(b) || b instanceof Uint8Array) return false;
  return areFieldsEqual(a as Fields, b as Fields, depth + 1);
}

type Fields = { readonly [field: string]: unknown };

function areItemsEqual(a: ArrayLike<unknown>, b: ArrayLike<unknown>, depth: number): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (!isEqualAt(a[index], b[index], depth)) return false;
  return true;
}

function areFieldsEqual(a: Fields, b: Fields, depth: number): boolean {
  // `compare` only gets plain values.
  if (!comparesOrder && (!isRecord(a) || !isRecord(b))) return false;
  const order = comparesOrder ? Object.keys(b) : null;
  let fields = 0;
  // Faster than `Object.keys`. A plain record has no inherited fields.
  for (const field in a) {
    const other = b[field];
    // Every record inherits something under this name.
    if ((other === undefined || field === "__proto__") && !Object.hasOwn(b, field)) return false;
    if (order !== null && order[fields] !== field && reordered.at(-1) !== a) reordered.push(a);
    const own = a[field];
    if (own !== other && !isEqualAt(own, other, depth)) return false;
    fields++;
  }
  for (const _ in b) fields--;
  return fields === 0;
}

/** Whether an object is a record, not an instance of a class. */
function isRecord(object: Fields): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype === Object.prototype || prototype === null;
}
