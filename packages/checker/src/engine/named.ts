/**
 * Wraps parts of a state for the spec's functions: records that reject unknown fields, and lists that are read only when
 * needed.
 */

// oxlint-disable spread/arguments -- only the arguments of one call are passed on to another

import { didYouMean } from "@quorate/core/words";
import { DEPTH_MAX } from "../values/encode.ts";
import { PROBES } from "../values/missing-fields.ts";
import { insist } from "../values/purity.ts";
import { isSearch, searchByContent } from "./search-by-content.ts";

/**
 * Only the records and lists created here have this field. They read the state on access, so a state must not contain one.
 * A set of them would be slower: properties get millions.
 */
const IS_VIEW = Symbol("reads a state");

/**
 * A record that throws for each unknown name. A misspelt one would be `undefined`, and most properties hold for that.
 *
 * @param what the record's name in errors
 */
export function named<T extends object>(what: string, record: T): T {
  return new Proxy<T>(record, handlers.getOrInsertComputed(what, rejectingUnknown));
}

/** By the name of a record. Most records are made for a single call, and a handler for each would be garbage. */
const handlers = new Map<string, ProxyHandler<object>>();

function rejectingUnknown(what: string): ProxyHandler<object> {
  return {
    get: (target, field) => {
      const value: unknown = (target as { readonly [field: string | symbol]: unknown })[field];
      if (value !== undefined || field in target) return value;
      if (field === IS_VIEW) return true;
      if (typeof field === "string" && !PROBES.has(field)) reject(what, field, Object.keys(target));
      return undefined;
    },
  };
}

/** Node's `util.inspect` calls this field of a proxy's target, with the proxy as `this`. */
const INSPECT = Symbol.for("nodejs.util.inspect.custom");

/** The records of getters, by their proxies. V8 lists a record's fields many times faster without a proxy. */
const behind = new WeakMap<object, object>();

/** As `named`, for a record of getters. `console.log` shows their values. */
export function namedGetters<T extends object>(what: string, record: T): T {
  Object.defineProperty(record, INSPECT, { value: fieldsOfThis, configurable: true });
  const proxy = new Proxy<T>(record, {
    ...rejectingUnknown(what),
    // The symbol is hidden, since a record that has one is not plain. A frozen proxy can't hide anything.
    ownKeys: Object.getOwnPropertyNames,
    preventExtensions: (target) => Reflect.deleteProperty(target, INSPECT) && Reflect.preventExtensions(target),
  });
  behind.set(proxy, record);
  return proxy;
}

function fieldsOfThis(this: object): object {
  return { ...this };
}

const known = new WeakMap<object, object>();

/** The same for a record that is returned repeatedly. Returns the same object each time. */
export function namedOnce<T extends object>(what: string, record: T): T {
  let proxy = known.get(record);
  if (proxy === undefined) known.set(record, (proxy = named(what, record)));
  return proxy as T;
}

function reject(what: string, field: string, names: readonly string[], others = names): never {
  const all = others.length === 0 ? "" : ` There ${others.length === 1 ? "is" : "are"} ${others.join(", ")}.`;
  insist(new TypeError(`${what} has no ${field}.${didYouMean(field, names)}${all}`));
}

/** How to read a list in a state. */
export interface ListSource<T> {
  /** The list's name in errors. */
  readonly name: string;
  /** All items. */
  read(): readonly T[];
  /** The items that satisfy a predicate, or those that don't; null if that requires reading all items. */
  select?(predicate: unknown, satisfied: boolean): readonly T[] | null;
  /** The results of a projection for all items; null if the function is not one. */
  project?(read: unknown): readonly unknown[] | null;
  /** Why the list lacks a field, if there is more to say than a similar name; else null. */
  explain?(field: string): string | null;
  readonly own?: OwnFields | undefined;
}

/** Additional fields beside those of any list. */
export interface OwnFields {
  readonly names: readonly string[];
  /** Undefined if it is not one of them. */
  get(field: string | symbol): unknown;
}

/** A list in a state: an array whose items are read on first access. */
export function lateList<T>(source: ListSource<T>): readonly T[] {
  return new Proxy<T[]>(new Unread<T>(), new LateList(source));
}

/**
 * Until the items are read, `console.log` would show an empty list. The method is inherited, since V8 is slow to freeze an array
 * from which a field was deleted.
 */
class Unread<T> extends Array<T> {
  [INSPECT](): readonly T[] {
    return [...this];
  }
}

type Predicate<T> = readonly [predicate: (item: T, index: number, list: readonly T[]) => unknown, self?: unknown];

class LateList<T> implements ProxyHandler<T[]> {
  readonly #source: ListSource<T>;
  #isRead = false;

  constructor(source: ListSource<T>) {
    this.#source = source;
  }

  get(items: T[], field: string | symbol): unknown {
    if (field === IS_VIEW) return true;
    const { own } = this.#source;
    const quick = own?.get(field) ?? (this.#isRead ? undefined : this.#quick(items, field));
    if (quick !== undefined) return quick;
    const found: unknown = Reflect.get(this.#all(items), field);
    // Array methods run on the array itself, which is faster.
    if (typeof found === "function" && field !== "constructor") {
      return isSearch(field) ? searchByContent(items, field) : (found.bind(items) as unknown);
    }
    if (found === undefined && typeof field === "string" && !PROBES.has(field) && !/^-?\d+$/.test(field)) {
      const why = this.#source.explain?.(field) ?? null;
      if (why !== null) insist(new TypeError(`${this.#source.name} has no ${field}. ${why}`));
      reject(this.#source.name, field, [...(own?.names ?? []), ...Object.getOwnPropertyNames(Array.prototype)], []);
    }
    return found;
  }

  has(items: T[], field: string | symbol): boolean {
    return this.#source.own?.names.some((name) => name === field) === true || Reflect.has(this.#all(items), field);
  }

  ownKeys(items: T[]): (string | symbol)[] {
    return Reflect.ownKeys(this.#all(items));
  }

  getOwnPropertyDescriptor(items: T[], field: string | symbol): PropertyDescriptor | undefined {
    return Reflect.getOwnPropertyDescriptor(this.#all(items), field);
  }

  isExtensible(items: T[]): boolean {
    return Reflect.isExtensible(this.#all(items));
  }

  preventExtensions(items: T[]): boolean {
    return Reflect.preventExtensions(this.#all(items));
  }

  getPrototypeOf(): object {
    return Array.prototype;
  }

  setPrototypeOf(items: T[], prototype: object | null): boolean {
    return Reflect.setPrototypeOf(this.#all(items), prototype);
  }

  set(items: T[], field: string | symbol, value: unknown): boolean {
    return Reflect.set(this.#all(items), field, value);
  }

  defineProperty(items: T[], field: string | symbol, descriptor: PropertyDescriptor): boolean {
    return Reflect.defineProperty(this.#all(items), field, descriptor);
  }

  deleteProperty(items: T[], field: string | symbol): boolean {
    return Reflect.deleteProperty(this.#all(items), field);
  }

  #all(items: T[]): T[] {
    if (this.#isRead) return items;
    Object.setPrototypeOf(items, Array.prototype);
    for (const item of this.#source.read()) items.push(item);
    this.#isRead = true;
    return Object.freeze(items) as T[];
  }

  /** The method `field` if it is one that need not read the whole list. */
  #quick(items: T[], field: string | symbol): unknown {
    const source = this.#source;
    if (field === "map" && source.project !== undefined) {
      return (...given: Parameters<T[]["map"]>) => source.project?.(given[0]) ?? this.#all(items).map(...given);
    }
    if (source.select === undefined) return undefined;
    switch (field) {
      case "filter":
        return (...given: Predicate<T>) => source.select?.(given[0], true) ?? this.#all(items).filter(...given);
      case "find":
        return (...given: Predicate<T>) => {
          const found = source.select?.(given[0], true) ?? null;
          return found === null ? this.#all(items).find(...given) : found[0];
        };
      case "some":
        return (...given: Predicate<T>) => {
          const found = source.select?.(given[0], true) ?? null;
          return found === null ? this.#all(items).some(...given) : found.length > 0;
        };
      case "every":
        return (...given: Predicate<T>) => {
          const others = source.select?.(given[0], false) ?? null;
          return others === null ? this.#all(items).every(...given) : others.length === 0;
        };
      default:
        return undefined;
    }
  }
}

/**
 * A copy without records and lists that read the state, so that an action may keep it. The same object if it has none, as most values.
 *
 * @param known tells objects that are known to contain none
 */
export function withoutViews(value: unknown, known: KnownParts | null = null, depth = 0): unknown {
  // The encoding rejects cycles later.
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX || known?.isGiven(value) === true) return value;
  const isView = (value as { readonly [IS_VIEW]?: true })[IS_VIEW] === true;
  if (Array.isArray(value)) return plainParts(value, isView, known, depth) ?? value;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  const record = isView ? (behind.get(value) ?? value) : value;
  const fields = Object.keys(record);
  const given = fields.map((field) => (record as { readonly [field: string]: unknown })[field]);
  const parts = plainParts(given, isView, known, depth);
  return parts === null ? value : Object.fromEntries(fields.map((field, index) => [field, parts[index]]));
}

interface KnownParts {
  isGiven(part: object): boolean;
}

/** All parts without views; null if none has any. @param isCopied whether to return them anyway */
function plainParts(
  parts: readonly unknown[],
  isCopied: boolean,
  known: KnownParts | null,
  depth: number,
): readonly unknown[] | null {
  let plain: unknown[] | null = isCopied ? [] : null;
  const { length } = parts;
  for (let index = 0; index < length; index++) {
    const part = parts[index];
    const changed = withoutViews(part, known, depth + 1);
    if (plain === null && changed !== part) plain = Array.from({ length: index }, (_, before) => parts[before]);
    plain?.push(changed);
  }
  return plain;
}
