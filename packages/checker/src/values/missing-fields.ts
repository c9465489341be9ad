/**
 * Fields that a spec's functions look for in records that lack them. Some records may lack a field that others have. But one that no
 * state has is misspelt, or can't occur: it is always undefined, and a property may hold only for that.
 *
 * The report's other warnings are kept here too, so that they reach checkpoints and other threads: see `onSharing`, `onIdentity`, `onSetOrder`,
 * `onEqualWrite`, `onUnforged` and `onNodeState`.
 */

import { didYouMean } from "@quorate/core/words";
import { copyOf } from "./copy.ts";

/** Fields that JavaScript and its tools look up on any object. */
export const PROBES: ReadonlySet<string> = new Set(["toJSON", "then", "nodeType", "$$typeof", "asymmetricMatch"]);

/** So many first calls of a function are watched, and later one of so many. That is slow. */
const WATCHED_FIRST = 64;
const WATCHED_EVERY = 256;

/** What a computed index may be, also if the list has no such item. */
const INDEX = /^(?:[-\d].*|NaN|Infinity|null|undefined)$/;

/** The view of a node has these, and its state the others. */
const NODE_FIELDS = ["id", "up", "disk", "timers"] as const;
const STATE_FIELDS = ["durable", "volatile"] as const;

/** Where a record is: it is a node's state, or one of the two parts that are easily mixed up, or null for anywhere else. */
type Place = "state" | { readonly name: string; readonly otherName: string; readonly other: unknown } | null;

interface Missing {
  readonly reader: string;
  /** The warning holds only if no state has this field, or this path such as `durable.term`. Null if it holds anyway. */
  readonly field: string | null;
  /** The rest of the sentence that begins with the reader. */
  readonly says: string;
}

/** The texts in all states so far, as fields or values. Of those that are longer than `lengthMax`, some are left out. */
export interface TextsMet {
  readonly texts: ReadonlySet<string>;
  readonly lengthMax: number;
}

/** What one search knows about fields, in a form that threads can send. */
export interface FieldsSeen {
  readonly missing: readonly (readonly [string, Missing])[];
  readonly met: TextsMet;
}

export class MissingFields {
  /** The function whose call with an object for each place has not returned yet. */
  inExtraCall: string | null = null;
  /** By reader and field. */
  readonly #missing = new Map<string, Missing>();
  readonly #textsMet: () => TextsMet;
  /** By reader: how often `watch` was asked. */
  readonly #calls = new Map<string, number>();

  /** The fields that the two parts of nodes' states have had. */
  readonly #ofParts = { durable: new Set<string>(), volatile: new Set<string>() };

  constructor(textsMet: () => TextsMet) {
    this.#textsMet = textsMet;
  }

  /** A view of a plain value that notes which missing fields `reader` reads. */
  watched<T>(value: T, reader: string): T {
    const views = new Map<object, unknown>();
    const view = (part: unknown, place: Place): unknown => {
      if (typeof part !== "object" || part === null || part instanceof Uint8Array) return part;
      const get = (record: object, field: string | symbol): unknown => {
        if (typeof field === "string" && !(field in record)) this.#onMissing(record, field, reader, place);
        const found: unknown = Reflect.get(record, field);
        return view(found, placeOf(record, place, field, found));
      };
      const known = views.get(part) ?? new Proxy(part, { get });
      views.set(part, known);
      return known;
    };
    return view(value, null) as T;
  }

  /** Now and then calls a function once more, to note the missing fields that it reads in `inputs`. */
  watch<I extends readonly unknown[]>(reader: string, inputs: I, call: (...inputs: I) => unknown): void {
    const calls = this.#calls.get(reader) ?? 0;
    this.#calls.set(reader, calls + 1);
    if (calls < WATCHED_FIRST || calls % WATCHED_EVERY === 0) this.watchNow(reader, inputs, call);
  }

  watchNow<I extends readonly unknown[]>(reader: string, inputs: I, call: (...inputs: I) => unknown): void {
    try {
      // oxlint-disable-next-line spread/arguments -- the arguments of one call
      call(...this.watched(copyOf(inputs, "same"), reader));
    } catch {
      // Some functions can't take these views, such as structuredClone. The other calls show the errors that count.
    }
  }

  /** The result of `reader` depends on whether equal records at two places of a state are one object. */
  onSharing(reader: string): void {
    this.#missing.set(reader, { reader, field: null, says: SHARING });
  }

  /** A predicate of `reader` gives another answer for an equal copy of an item. */
  onIdentity(reader: string): void {
    this.#missing.set(`${reader} compares by identity`, { reader, field: null, says: IDENTITY });
  }

  /** `reader` has given `isEqual` a set variable, and a list of its items in another order. */
  onSetOrder(reader: string, variable: string): void {
    const says = `compares the set ${variable} with a list of its items in another order, so isEqual is false. Use the set's size and has.`;
    this.#missing.set(`${reader} orders ${variable}`, { reader, field: null, says });
  }

  /** See `Change.writesEqual`. */
  onEqualWrite(protocol: string): void {
    this.#missing.set(`${protocol} writes what is equal`, { reader: protocol, field: null, says: EQUAL_WRITE });
  }

  /** A correct node has sent a message that can't be forged. The first one of each type is kept. */
  onUnforged(type: string, message: string): void {
    const says = `sends ${message}, which can't be forged. If a liar may need such messages, give them to the cluster as lies.`;
    this.#missing.getOrInsert(`${type} is not forged`, { reader: "a correct node", field: null, says });
  }

  /** A protocol has returned this state of a node. A field that it puts at the top is probably missing further down. */
  onNodeState(state: object): void {
    for (const field in state) {
      if (field === "durable" || field === "volatile") {
        const part: unknown = Reflect.get(state, field);
        if (typeof part === "object" && !ArrayBuffer.isView(part))
          for (const own in part) this.#ofParts[field].add(own);
        continue;
      }
      const says = `puts ${field} into a node's state beside durable and volatile. It belongs into one of these.`;
      this.#missing.set(`a protocol puts ${field}`, { reader: "a protocol", field: null, says });
    }
  }

  dependsOnSharing(reader: string): boolean {
    return this.#missing.has(reader);
  }

  /** A sentence for each field that no state has. */
  sentences(): readonly string[] {
    return sentencesOf([this.seen()]);
  }

  seen(): FieldsSeen {
    const { texts, lengthMax } = this.#textsMet();
    const paths = STATE_FIELDS.flatMap((part) => Array.from(this.#ofParts[part], (field) => `${part}.${field}`));
    return { missing: this.save(), met: { texts: new Set([...texts, ...paths]), lengthMax } };
  }

  /** What was noted so far. A search that is continued need not call these functions again. */
  save(): FieldsSeen["missing"] {
    return [...this.#missing];
  }

  load(saved: FieldsSeen["missing"]): void {
    for (const [key, missing] of saved) this.#missing.set(key, missing);
  }

  #onMissing(record: object, field: string, reader: string, place: Place): void {
    const key = `${reader} ${field}`;
    if (this.#missing.has(key) || isProbe(record, field)) return;
    if (place === "state") {
      // Other fields are one level further down, so it does not matter that they occur.
      const says = `reads ${field} of a node's state, which has only durable and volatile.`;
      this.#missing.set(key, { reader, field: null, says });
      return;
    }
    if (place !== null && hasAll(place.other, [field]) && !Array.isArray(place.other)) {
      const says = `reads ${field} of a node's ${place.name}, which lacks it. It is in ${place.otherName}.`;
      this.#missing.set(key, { reader, field: `${place.name === "volatile" ? "volatile" : "durable"}.${field}`, says });
      return;
    }
    const hint = Array.isArray(record) ? ON_LIST : didYouMean(field, Object.keys(record));
    this.#missing.set(key, { reader, field, says: `reads ${field}, which no state has.${hint}` });
  }
}

/** The place of what was found in a field of a record. */
function placeOf(record: object, place: Place, field: string | symbol, found: unknown): Place {
  if (place === "state" && (field === "durable" || field === "volatile")) {
    const otherName = field === "durable" ? "volatile" : "durable";
    return { name: field, otherName, other: Reflect.get(record, otherName) };
  }
  if ((field !== "state" && field !== "disk") || !hasAll(record, NODE_FIELDS)) return null;
  if (field === "state") return hasAll(found, STATE_FIELDS) ? "state" : null;
  const { state } = record as { readonly state?: { readonly volatile?: unknown } | null };
  return { name: "disk", otherName: "state.volatile", other: state?.volatile };
}

function hasAll(value: unknown, fields: readonly string[]): boolean {
  return typeof value === "object" && value !== null && fields.every((field) => field in value);
}

/** Whether the reader may well expect that the field is missing. */
function isProbe(record: object, field: string): boolean {
  if (PROBES.has(field)) return true;
  // A record may be a map with numbers as keys.
  if (!Array.isArray(record)) return /^\d+$/.test(field);
  // A function may tell a text from a list by a method. Node's deep equality asks each list for the size of a set.
  if (INDEX.test(field) || field in String.prototype) return true;
  return field === "size" && new Error().stack?.includes("node:internal/util/comparisons") === true;
}

/** A sentence for each field that one of these searches has looked for, and that none has met. */
export function sentencesOf(searches: readonly FieldsSeen[]): readonly string[] {
  const mayOccur = (field: string): boolean =>
    searches.some(({ met }) => met.texts.has(field) || field.length > met.lengthMax);
  return [...new Map(searches.flatMap(({ missing }) => missing)).values()]
    .filter(({ field }) => field === null || !mayOccur(field))
    .map(({ reader, says }) => `${reader} ${says}`);
}

const ON_LIST = " It reads that of a list, which has only items and a length.";

const EQUAL_WRITE: string =
  "returns a new durable that equals the old one. A real disk takes time for that write, and this one does not, so runs may be missed. " +
  "Return the same object if nothing durable changes.";

const IDENTITY: string =
  "compares records or lists by ===, and gives another result for an equal copy, as it may get after a checkpoint. " +
  "Compare their content with isEqual or a set's has.";

const SHARING: string =
  "gives another result if equal records at two places of a state are two objects. Here they are one, so === and includes take them for the same. " +
  "Tell places apart by their keys or indexes, and compare their content with isEqual or a set's has.";
