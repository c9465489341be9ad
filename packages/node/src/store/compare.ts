/** The conditions of a transaction. */

import { byKey, compareBytes, compareLeaseIds } from "./orders.ts";
import type { Pace, Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import type { Compare, KeyValue } from "./types.ts";
import { versionsIn } from "./versions.ts";

/** Conditions see a missing key like this. */
const MISSING: KeyValue = { key: "", value: "", createRevision: 0, modRevision: 0, version: 0, lease: "0" };

/** Whether all keys of the range satisfy the condition. A range without keys counts as one missing key. */
export function* holds(state: StoreState, condition: Compare, pace: Pace): Slices<boolean> {
  let isMissing = true;
  for (const { kv } of versionsIn(state, condition, 0)) {
    if (pace.onRead(byKey.bytesOf(kv), 0) !== null) yield;
    if (!satisfies(condition, kv)) return false;
    isMissing = false;
  }
  // An empty value is a value, unlike that of a missing key.
  return !isMissing || (condition.target !== "value" && satisfies(condition, MISSING));
}

function satisfies(condition: Compare, kv: KeyValue): boolean {
  const difference = differenceOf(condition, kv);
  switch (condition.result) {
    case "equal":
      return difference === 0;
    case "notEqual":
      return difference !== 0;
    case "greater":
      return difference > 0;
    case "less":
      return difference < 0;
  }
}

function differenceOf(condition: Compare, kv: KeyValue): number {
  switch (condition.target) {
    case "version":
      return kv.version - condition.revision;
    case "create":
      return kv.createRevision - condition.revision;
    case "mod":
      return kv.modRevision - condition.revision;
    case "value":
      return compareBytes(kv.value, condition.value);
    case "lease":
      return compareLeaseIds(kv.lease, condition.lease);
  }
}
