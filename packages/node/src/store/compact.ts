/**
 * Compaction. It hides old revisions at once. The versions that only they show are removed afterwards, in small steps between
 * which commands are applied, so that no command has to wait for it. No answer depends on how far this is.
 */

import { withStep } from "./deletions.ts";
import { FirstOf } from "./first-of.ts";
import { byRevision, byVersion } from "./orders.ts";
import type { VersionKey } from "./orders.ts";
import { SLICE_KEYS } from "./slices.ts";
import { done, failed } from "./state.ts";
import type { Applied, StoreState } from "./state.ts";
import { entriesFrom } from "./tree/read.ts";
import { removeAll } from "./tree/remove-all.ts";
import { dropBefore } from "./tree/write.ts";

export function onCompact(state: StoreState, { revision }: { readonly revision: number }): Applied {
  if (revision <= state.compacted) return failed(state, "compacted");
  if (revision > state.revision) return failed(state, "futureRevision");
  return done({ ...state, compacted: revision });
}

/** Does the work that commands have left: it finishes deletions, and removes the versions that compactions have hidden. */
export class Sweeper {
  #steps: Sweep | null = null;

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
    this.#steps ??= sweep(state);
    const { value, done: isOver } = this.#steps.next(state);
    if (isOver !== true) return value;
    // There has been another compaction in the meantime.
    this.#steps = null;
    return this.step(state);
  }
}

/** Whether nothing is left to do. */
export function isSwept({ swept, compacted, deletions }: StoreState): boolean {
  return swept === compacted && deletions.length === 0;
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
type Sweep = Generator<StoreState, void, StoreState>;

/** The changes that ended the hidden versions lead to all of them, so there is no need to search the rest of the store. */
function* sweep(first: StoreState): Sweep {
  const { swept, compacted, changes } = first;
  let state = first;
  const versions = new FirstOf(byVersion.compare);
  let [seen, keyBytes] = [0, 0];
  for (const change of entriesFrom(byRevision, changes, { revision: swept + 1, sub: 0 })) {
    if (change.revision > compacted) break;
    seen += 1;
    if (seen % SLICE_KEYS === 0) state = yield state;
    if (change.replaced === 0) continue;
    versions.add({ key: change.key, modRevision: change.replaced });
    keyBytes += change.key.length;
    if (versions.count < TOGETHER && keyBytes < TOGETHER_BYTES) continue;
    state = yield* without(state, versions);
    keyBytes = 0;
  }
  state = yield* without(state, versions);
  const left = dropBefore(byRevision, state.changes, { revision: compacted, sub: 0 });
  yield { ...state, changes: left, swept: compacted };
}

/** The number of versions to sort before removing them one after the other, since neighbours are in the same place. */
const TOGETHER = 20_000;
/** The same for the length of their keys, which stay in memory until then. */
const TOGETHER_BYTES = 2 * 1024 * 1024;

/** Takes all versions out of `versions`, and removes them. Sorting them in one step would hold up clients. */
function* without(first: StoreState, versions: FirstOf<VersionKey>): Generator<StoreState, StoreState, StoreState> {
  let state = first;
  while (versions.count > 0) {
    const history = removeAll(byVersion, state.history, versions.takeLast(REMOVED_AT_ONCE));
    state = yield { ...state, history };
  }
  return state;
}

/** Each version may be on a separate page, which has to be read first. */
const REMOVED_AT_ONCE = 50;
