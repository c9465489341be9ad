import { DEPTH_MAX, faultOf } from "./encode.ts";

/**
 * The objects that `deepFreeze` has frozen, so that structure shared by many states is visited once. Objects with little inside
 * are left out, since visiting them is as fast as a look-up; so is each outermost value, since other states don't share it,
 * and each part that replaces one of an earlier value, since the next value is compared with it in turn.
 */
let frozen = new WeakSet<object>();
/** An object is recorded if it contains at least so many others. */
const MANY = 3;

/** See `forgetCopies`. */
export function forgetFrozen(): void {
  frozen = new WeakSet();
}

/** In place of the number of objects: something can't be frozen. */
const FAULT = -1;

/**
 * Deeply freezes a plain value and returns it. Byte arrays can't be frozen in JavaScript and stay as they are.
 *
 * @param earlier a value whose parts this function has frozen. Those that both have at the same place are skipped
 * @throws NotPlainError for content that an encoding can't show: an array's fields other than its items, and fields named by
 * symbols
 */
export function deepFreeze<T>(value: T, earlier: unknown = null): T {
  if (!isOpen(value, earlier)) return value;
  if (freezeAt(value, earlier, 0) === FAULT) throw faultOf(value);
  return value;
}

/** Whether a value may still have to be frozen. */
function isOpen(value: unknown, earlier: unknown): value is object {
  if (typeof value !== "object" || value === null || value === earlier) return false;
  return !(value instanceof Uint8Array) && !frozen.has(value);
}

type Parts = { readonly [place: string]: unknown } | null;

/** Freezes an object and everything in it, and returns the number of objects; FAULT if one can't be frozen. */
function freezeAt(value: object, earlier: unknown, depth: number): number {
  if (depth > DEPTH_MAX || !showsAll(value)) return FAULT;
  const inside = Array.isArray(value)
    ? freezeItems(value, Array.isArray(earlier) ? earlier : NO_ITEMS, depth + 1)
    : freezeFields(value, earlier as Parts, depth + 1);
  if (inside !== FAULT) Object.freeze(value);
  return inside;
}

const NO_ITEMS: readonly unknown[] = [];

function freezeItems(list: readonly unknown[], earlier: readonly unknown[], depth: number): number {
  let inside = 0;
  for (let index = 0; index < list.length; index++) {
    const item = list[index];
    if (typeof item !== "object" || item === null) continue;
    const within = freezePart(item, index < earlier.length ? earlier[index] : null, depth);
    if (within === FAULT) return FAULT;
    inside += within;
  }
  return inside;
}

function freezeFields(record: object, earlier: Parts, depth: number): number {
  let inside = 0;
  // With `for ... in`, V8 can discard this function's code hundreds of times in a gate, see `node --trace-deopt`.
  const fields = Object.keys(record);
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index] as string;
    const part = (record as NonNullable<Parts>)[field];
    if (typeof part !== "object" || part === null) continue;
    const within = freezePart(part, earlier?.[field] ?? null, depth);
    if (within === FAULT) return FAULT;
    inside += within;
  }
  return inside;
}

/** The same for a part of an object, which is counted too. */
function freezePart(part: object, earlier: unknown, depth: number): number {
  if (!isOpen(part, earlier)) return 1;
  const within = freezeAt(part, earlier, depth);
  if (within === FAULT) return FAULT;
  if (within >= MANY && earlier === null) frozen.add(part);
  return within + 1;
}

/** Whether an encoding shows the object's whole content. */
function showsAll(value: object): boolean {
  if (Array.isArray(value) && Object.keys(value).length > value.length) return false;
  return Object.getOwnPropertySymbols(value).length === 0;
}
