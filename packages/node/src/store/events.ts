/** The events that watchers receive. */

import { changesFrom, pastAt } from "./deletions.ts";
import { keyOf } from "./keys.ts";
import { byKey } from "./orders.ts";
import type { Change } from "./orders.ts";
import { Pace } from "./slices.ts";
import type { StoreState } from "./state.ts";
import type { Bytes, KeyValue, StoreEvent } from "./types.ts";
import { keyAt } from "./versions.ts";

/** Events of one revision, in order. `isLast` is false if it has more, which follow. */
export type Events = { readonly revision: number; readonly events: readonly StoreEvent[]; readonly isLast: boolean };

/**
 * The events from `revision` on, in order, without those before the last compaction. Costs O(log n) for each event that the
 * caller reads. Only includes keys for which `isWanted` returns true. A single revision may have changed all keys, so it comes
 * in parts, between which the caller can do other work. Without `hasPrevKvs`, no event has the previous value, which takes the most time.
 */
export function* eventsSince(
  state: StoreState,
  revision: number,
  isWanted: (key: Bytes) => boolean = () => true,
  hasPrevKvs = true,
): Generator<Events, void> {
  const first = Math.max(revision, state.compacted);
  let [current, events, seen, isFull]: [number, StoreEvent[], number, boolean] = [first, [], 0, false];
  const pace = new Pace();
  for (const change of changesFrom(state, first)) {
    const isLast = change.revision !== current;
    if (seen > 0 && (isLast || isFull)) {
      yield { revision: current, events, isLast };
      [events, seen, isFull] = [[], 0, false];
    }
    current = change.revision;
    seen += 1;
    const wants = isWanted(change.key);
    // It may be large, though the event's own version is small.
    const present = wants && change.type === "put" ? keyOf(state, change.key) : null;
    const kv = wants ? kvOf(state, change, present) : null;
    const prevKv = kv === null || !hasPrevKvs || kv.createRevision === current ? null : prevKvOf(state, change);
    if (kv !== null) events.push({ type: change.type, kv, prevKv });
    isFull = pace.onRead(Math.max(bytesOf(present), bytesOf(kv)) + bytesOf(prevKv)) !== null;
  }
  if (seen > 0) yield { revision: current, events, isLast: true };
}

function bytesOf(kv: KeyValue | null): number {
  return kv === null ? 0 : byKey.bytesOf(kv);
}

/** Null for a version at the compacted revision that a deletion at the same revision removed. */
function kvOf(state: StoreState, { type, key, revision }: Change, present: KeyValue | null): KeyValue | null {
  if (type === "delete") return { key, value: "", createRevision: 0, modRevision: revision, version: 0, lease: "0" };
  if (present?.modRevision === revision) return present;
  const past = pastAt(state, { key, modRevision: revision });
  return past !== null && past.kv.modRevision === revision && past.until > state.compacted ? past.kv : null;
}

/** The key before the revision. As in etcd, this ignores earlier changes at the same revision. */
function prevKvOf(state: StoreState, { key, revision }: Change): KeyValue | null {
  return revision - 1 < state.compacted ? null : keyAt(state, key, revision - 1);
}
