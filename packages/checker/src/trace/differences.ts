import type { Plain } from "@quorate/core";
import { encode } from "../values/encode.ts";
import { compare } from "../values/equal.ts";
import { isArray, isRecord } from "./show.ts";

/** A field's change, or the items added to and removed from a list. */
export type Difference =
  | {
      readonly path: string;
      readonly type: "changed";
      readonly before: Plain | undefined;
      readonly after: Plain | undefined;
    }
  | { readonly path: string; readonly type: "added" | "removed"; readonly item: Plain };

/**
 * The fields in which two values differ. If a whole record was added, removed or replaced by another kind, that is one
 * difference. Lists are compared as bags: a trace shows which messages were sent and received, not their positions in a list.
 * If a single item changed that is not a message, its fields are compared.
 */
export function differences(before: Plain | undefined, after: Plain | undefined, path = ""): readonly Difference[] {
  if (before !== undefined && after !== undefined && isSame(before, after)) return [];
  if (isRecord(before) && isRecord(after) && haveFieldsInCommon(before, after) && !isOtherStatus(before, after, path)) {
    const fields = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return fields.flatMap((field) =>
      differences(fieldOf(before, field), fieldOf(after, field), path === "" ? field : `${path}.${field}`),
    );
  }
  if (before !== undefined && after !== undefined && isArray(before) && isArray(after)) {
    const at = onlyChange(before, after);
    if (at >= 0) return differences(before[at], after[at], `${path}[${at}]`);
    const [old, fresh] = withoutSameEnds(before, after);
    const removed = bagDifference(old, fresh).map((item) => ({ path, type: "removed", item }) as const);
    const added = bagDifference(fresh, old).map((item) => ({ path, type: "added", item }) as const);
    const reordered = removed.length + added.length === 0;
    return reordered ? [{ path, type: "changed", before, after }] : [...removed, ...added];
  }
  return [{ path, type: "changed", before, after }];
}

/** A record's own field; a field may have a name such as `constructor`. */
function fieldOf(record: Fields, field: string): Plain | undefined {
  return Object.hasOwn(record, field) ? record[field] : undefined;
}

function haveFieldsInCommon(before: Fields, after: Fields): boolean {
  const fields = Object.keys(before);
  return fields.length === 0 || fields.some((field) => Object.hasOwn(after, field));
}

/**
 * Whether a node crashed or restarted. Its durable state then moves from memory to disk or back, which would look like a loss
 * if compared field by field.
 */
function isOtherStatus(before: Fields, after: Fields, path: string): boolean {
  return /^nodes\.[^.]+$/.test(path) && Object.hasOwn(before, "status") !== Object.hasOwn(after, "status");
}

/** The only index at which two lists differ, if both items are records and not messages; otherwise -1. */
function onlyChange(before: readonly Plain[], after: readonly Plain[]): number {
  if (before.length !== after.length) return -1;
  const changed = before.flatMap((item, index) => (isSame(item, after[index]) ? [] : [index]));
  const [at = -1] = changed;
  const records = [before[at], after[at]];
  return changed.length === 1 && records.every((item) => isRecord(item) && !isMessage(item)) ? at : -1;
}

function isMessage(record: Fields): boolean {
  return Object.hasOwn(record, "from") && Object.hasOwn(record, "to") && Object.hasOwn(record, "message");
}

type Fields = { readonly [field: string]: Plain };

/** The items of `items` that remain after each of `others` has removed one equal item. */
function bagDifference(items: readonly Plain[], others: readonly Plain[]): readonly Plain[] {
  const left = Map.groupBy(others, (item) => encode(item));
  return items.filter((item) => left.get(encode(item))?.pop() === undefined);
}

/** Two lists without the items with which both begin and end. A step changes few items, however many there are. */
function withoutSameEnds(
  one: readonly Plain[],
  other: readonly Plain[],
): readonly [readonly Plain[], readonly Plain[]] {
  const most = Math.min(one.length, other.length);
  let [head, tail] = [0, 0];
  while (head < most && isSame(one[head], other[head])) head++;
  while (head + tail < most && isSame(one.at(-1 - tail), other.at(-1 - tail))) tail++;
  return [one.slice(head, one.length - tail), other.slice(head, other.length - tail)];
}

/** Quick for the parts that states of a trace share. */
function isSame(one: Plain | undefined, other: Plain | undefined): boolean {
  return compare(one, other) !== "different";
}
