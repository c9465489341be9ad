/**
 * Compaction. It hides old revisions at once. The versions that only they show are removed afterwards, in small steps between
 * which commands are applied, so that no command has to wait for it. No answer depends on how far this is.
 */

import { withStep } from "./deletions.ts";
import { FirstOf } from "./first-of.ts";
import { byRevision, byVersion } from "./orders.ts";
import type { ChangeKey, VersionKey, Versions } from "./orders.ts";
import { oldestOf, withOldest, withoutEnded } from "./segments/segments.ts";
import { Pace, SLICE_KEYS } from "./slices.ts";
import { done, failed, pastSizeOf } from "./state.ts";
import type { Applied, StoreState } from "./state.ts";
import { EMPTY } from "./tree/node.ts";
import { bytesOfLeaves, entriesFrom, rank } from "./tree/read.ts";
import { removeAll } from "./tree/remove-all.ts";
import { dropBefore } from "./tree/write.ts";

export function onCompact(state: StoreState, { revision }: { readonly revision: number }): Applied {
  if (revision <= state.compacted) return failed(state, "compacted");
  if (revision > state.revision) return failed(state, "futureRevision");
  return done({ ...state, compacted: revision });
}

/**
 * Does the work that commands have left: it finishes deletions, and removes the versions that compactions have hidden. A snapshot from
 * another member needs a new one, since it may still have what this one has removed.
 */
export class Sweeper {
  #steps: Sweep | null = null;
  /** `swept` when these steps began. It changes at their end. */
  #swept = 0;

  /**
   * The state after the next step, which takes some tenths of a millisecond, or null if nothing is left to do. Commands may have
   * changed the state since the last step.
   */
  step(state: StoreState): StoreState | null {
    // A compaction finds the versions to remove in `changes`, which therefore has to be complete.
    if (state.deletions.length > 0) return withStep(state);
    if (isSwept(state)) {
      this.#steps = null;
      return null;
    }
    if (this.#steps === null || state.swept !== this.#swept) [this.#steps, this.#swept] = [sweep(state), state.swept];
    return this.#steps.next(state).value;
  }
}

/** Whether nothing is left to do. */
export function isSwept(state: StoreState): boolean {
  return !isCompacting(state) && state.deletions.length === 0;
}

/** Whether hidden versions may be left. */
export function isCompacting({ swept, compacted }: StoreState): boolean {
  return swept !== compacted;
}

/** `swept` for a snapshot. The last step of a sweep drops the earlier changes, so they show where an unfinished one has begun. */
export function sweptBy(changes: StoreState["changes"], compacted: number): number {
  const first = changes.firsts[0]?.revision ?? compacted;
  return first < compacted ? first - 1 : compacted;
}

/** Whether a command has left more to do while there still was something. */
export function pilesUp(before: StoreState, after: StoreState): boolean {
  return !isSwept(before) && (after.compacted > before.compacted || after.deletions.length > before.deletions.length);
}

/** The state after all steps. */
export function sweptOf(state: StoreState): StoreState {
  const sweeper = new Sweeper();
  let last = state;
  for (let next = sweeper.step(last); next !== null; next = sweeper.step(last)) last = next;
  return last;
}

/** Yields the changed state, and receives the present one. */
type Sweep<T = StoreState> = Generator<StoreState, T, StoreState>;

/** A tree of the state from which hidden versions are removed. */
type Place = {
  readonly treeIn: (state: StoreState) => Versions;
  readonly without: (state: StoreState, hidden: readonly VersionKey[]) => StoreState;
};

const HISTORY: Place = {
  treeIn: ({ history }) => history,
  without: (state, hidden) => ({ ...state, history: removeAll(byVersion, state.history, hidden) }),
};

/** It stays the oldest if it is closed between two steps. */
const OLDEST_SEGMENT: Place = {
  treeIn: ({ segments }) => (segments === null ? EMPTY : oldestOf(segments)),
  without: (state, hidden) => {
    const { segments } = state;
    return { ...state, segments: segments && withOldest(segments, removeAll(byVersion, oldestOf(segments), hidden)) };
  },
};

/** The versions to remove are those that ended after `swept`, up to `compacted`. */
type Span = Pick<StoreState, "swept" | "compacted">;

function* sweep(first: StoreState): Sweep {
  const { swept, compacted } = first;
  const firstKept: ChangeKey = { revision: compacted, sub: 0 };
  let state = yield* removeFromSegments(first);
  state = yield* removeByChanges(HISTORY, state, { swept, compacted });
  // Each version that is left has a kept change, unless an earlier release has taken a snapshot's unfinished compaction for finished.
  const kept = state.changes.count - rank(byRevision, state.changes, firstKept);
  if (pastSizeOf(state).count > kept) state = yield* removeBySearch(HISTORY, state, compacted);
  return { ...state, changes: dropBefore(byRevision, state.changes, firstKept), swept: compacted };
}

/** Drops whole segments without reading them. Of the others, only the oldest can have hidden versions. */
function* removeFromSegments(first: StoreState): Sweep {
  const { segments, compacted } = first;
  if (segments === null) return first;
  const swept = segments.closed.findLast(({ end }) => end <= compacted)?.end ?? first.swept;
  const state = yield { ...first, segments: withoutEnded(segments, compacted) };
  return yield* removeByChanges(OLDEST_SEGMENT, state, { swept, compacted });
}

/**
 * Finds each hidden version through the change that replaced or deleted it. After scattered writes this would rewrite the same pages
 * many times, so it switches to `removeBySearch` if that is likely to read less.
 */
function* removeByChanges(place: Place, first: StoreState, { swept, compacted }: Span): Sweep {
  if (place.treeIn(first).count === 0) return first;
  const { changes } = first;
  const after = (revision: number): ChangeKey => ({ revision: revision + 1, sub: 0 });
  const count = rank(byRevision, changes, after(compacted)) - rank(byRevision, changes, after(swept));
  let state = first;
  const versions = new FirstOf(byVersion.compare);
  let [seen, keyBytes, pageBytes] = [0, 0, 0];
  for (const change of entriesFrom(byRevision, changes, after(swept))) {
    if (change.revision > compacted) break;
    seen += 1;
    if (seen % SLICE_KEYS === 0) state = yield state;
    if (change.replaced === 0) continue;
    versions.add({ key: change.key, modRevision: change.replaced });
    keyBytes += change.key.length;
    if (versions.count < TOGETHER && keyBytes < TOGETHER_BYTES) continue;
    const removed = yield* without(place, state, versions);
    [state, keyBytes, pageBytes] = [removed.state, 0, pageBytes + removed.pageBytes];
    const expectedBytes = (pageBytes / seen) * (count - seen);
    if (expectedBytes > place.treeIn(state).bytes) return yield* removeBySearch(place, state, compacted);
  }
  return (yield* without(place, state, versions)).state;
}

/** Reads the whole tree of `first` once. Versions that commands add later are not hidden, and may come faster than it reads. */
function* removeBySearch(place: Place, first: StoreState, compacted: number): Sweep {
  let state = first;
  for (let from: VersionKey | null = { key: "", modRevision: 0 }; from !== null;) {
    const { hidden, next } = hiddenFrom(place.treeIn(first), from, compacted);
    state = yield place.without(state, hidden);
    from = next;
  }
  return state;
}

/** The hidden ones among the versions of one step, and where the next step begins. */
function hiddenFrom(
  versions: Versions,
  from: VersionKey,
  compacted: number,
): { readonly hidden: readonly VersionKey[]; readonly next: VersionKey | null } {
  const hidden: VersionKey[] = [];
  const pace = new Pace();
  for (const past of entriesFrom(byVersion, versions, from)) {
    const { key, modRevision } = past.kv;
    if (past.until <= compacted) hidden.push({ key, modRevision });
    if (pace.onRead(byVersion.bytesOf(past)) !== null) return { hidden, next: { key, modRevision: modRevision + 1 } };
  }
  return { hidden, next: null };
}

/** The number of versions to sort before removing them one after the other, since neighbours are in the same place. */
const TOGETHER = 20_000;
/** The same for the length of their keys, which stay in memory until then. */
const TOGETHER_BYTES = 2 * 1024 * 1024;

/**
 * Takes all versions out of `versions`, and removes them. Sorting them in one step would hold up clients. `pageBytes` is the size of the
 * pages that each step has changed.
 */
function* without(
  place: Place,
  first: StoreState,
  versions: FirstOf<VersionKey>,
): Sweep<{ readonly state: StoreState; readonly pageBytes: number }> {
  let [state, pageBytes] = [first, 0];
  while (versions.count > 0) {
    const some = versions.takeLast(REMOVED_AT_ONCE);
    pageBytes += bytesOfLeaves(byVersion, place.treeIn(state), some);
    state = yield place.without(state, some);
  }
  return { state, pageBytes };
}

/** Each version may be on a separate page, which has to be read first. */
const REMOVED_AT_ONCE = 50;
