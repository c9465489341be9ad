/**
 * Delivers the store's events to all watchers of this member.
 *
 * A watcher is either up to date, in `#synced`, and receives each batch of events when it is applied; or it is behind, in its
 * session's `behind`, and catches up from the store's history in bounded slices. Little is queued for slow readers: they fall
 * behind. Either way a watcher receives its events in the order of revisions, each once, since it is in only one of the two
 * places and `next` is its next revision.
 *
 * A single command can change all keys, or concern all watchers. Both ways therefore work in slices, with turns of the event loop
 * between them. Writes go on during a delivery, and the next one has them all. If they are too many for one, their watchers fall behind.
 */

import type { Backend } from "../../server/backend.ts";
import { compactedOf, eventsSince, Pace, quietUntil, revisionOf } from "../../store/index.ts";
import type { Bytes, Slices, StoreState } from "../../store/index.ts";
import type { ApiMember } from "../member.ts";
import type { UnreadRoom } from "../transport/unread-room.ts";
import type { Batch } from "./batch.ts";
import { Dispatch } from "./dispatch.ts";
import type { Encoding } from "./dispatch.ts";
import { EarlierStores, STORES_MAX } from "./earlier-stores.ts";
import { EventResponses } from "./responses.ts";
import type { WatchSession } from "./session.ts";
import { SlicedWork } from "./sliced-work.ts";
import { WatcherIndex } from "./watcher.ts";
import type { Group, Watcher } from "./watcher.ts";

/** The amount of history that is read for one stream, and the amount that is sent, before it is the next stream's turn. */
const SLICE_EVENTS_MAX = 1_000;
const SLICE_BYTES_MAX = 1024 * 1024;
/** The same while much waits for clients. Each of thousands of streams may keep its last slice. */
const SMALL_SLICE_BYTES_MAX = 16 * 1024;

/** Joined events have about this size. */
const PIECE_BYTES = 64 * 1024;

/** The number of streams, and of watchers in all of them; `slow` are those that are not up to date. */
export type WatchFigures = { readonly streams: number; readonly watchers: number; readonly slow: number };

export class WatchHub {
  readonly responses: EventResponses = new EventResponses();
  readonly #backend: Backend;
  readonly #encoding: Encoding;
  readonly #unreadRoom: UnreadRoom;
  readonly #synced = new WatcherIndex();
  readonly #sessions = new Set<WatchSession>();
  /** Sessions with watchers that are behind and room to send; the first has waited longest. */
  readonly #waiting = new Set<WatchSession>();
  /** Sessions that have to report progress, and could not so far. */
  readonly #wantingProgress = new Set<WatchSession>();
  readonly #stop: () => void;
  /** The latest store whose events are delivered, or being delivered. */
  #store: StoreState;
  /** Later ones. */
  readonly #applied: StoreState[] = [];
  readonly #earlier = new EarlierStores();
  #isDelivering = false;
  readonly #deliveries = new SlicedWork(() => this.#nextDelivery());
  readonly #catchingUp = new SlicedWork(() => this.#nextInLine());

  constructor({ backend, limits, sharedBytes, unreadRoom }: ApiMember) {
    this.#backend = backend;
    this.#unreadRoom = unreadRoom;
    // Fragments have the size of a request at most.
    this.#encoding = { shared: sharedBytes, pieceBytes: Math.min(PIECE_BYTES, limits.maxRequestBytes) };
    this.#store = backend.store();
    this.#stop = backend.onApplied((store) => this.#onApplied(store));
  }

  /** The revision up to which the up-to-date watchers have received all events, or are receiving them. */
  get revision(): number {
    return revisionOf(this.#store);
  }

  /** The last compacted revision, up to `revision`. */
  get compacted(): number {
    return compactedOf(this.#store);
  }

  get appliedRevision(): number {
    return revisionOf(this.#applied.at(-1) ?? this.#store);
  }

  /** The last compacted revision, also if its compaction waits behind a delivery. */
  get appliedCompacted(): number {
    return compactedOf(this.#applied.at(-1) ?? this.#store);
  }

  /** Whether some up-to-date watchers may still lack events up to `revision`. */
  get isDelivering(): boolean {
    return this.#isDelivering;
  }

  /** Delivers what is applied to the up-to-date watchers, without a pause. */
  finishDeliveries(): void {
    this.#deliveries.finish();
  }

  close(): void {
    this.#stop();
    this.#earlier.clear();
    this.#deliveries.stop();
    this.#catchingUp.stop();
  }

  /** Begins to deliver everything applied since the last call, so that later answers describe the current store. */
  refresh(): void {
    this.#onApplied(this.#backend.store());
  }

  add(watcher: Watcher): void {
    if (watcher.next < this.appliedCompacted) return watcher.session.cancelCompacted(watcher);
    if (watcher.next > this.revision) return this.#synced.add(watcher);
    watcher.session.behind.add(watcher);
    this.wake(watcher.session);
  }

  delete(watcher: Watcher): void {
    this.#synced.delete(watcher);
    watcher.session.behind.delete(watcher);
  }

  /** Whether the watcher has received all events up to `revision`. Ask between deliveries. */
  isUpToDate(watcher: Watcher): boolean {
    return this.#synced.has(watcher) && watcher.next <= this.revision + 1;
  }

  /** Called when the session has room to send. */
  wake(session: WatchSession): void {
    if (session.behind.size === 0) return;
    this.#waiting.add(session);
    this.#catchingUp.runSoon();
  }

  /** Lets the session try to report its progress after each delivery. */
  wantProgress(session: WatchSession, isWanted: boolean): void {
    if (isWanted) this.#wantingProgress.add(session);
    else this.#wantingProgress.delete(session);
  }

  enter(session: WatchSession): void {
    this.#sessions.add(session);
  }

  get figures(): WatchFigures {
    let slow = 0;
    for (const { behind } of this.#sessions) slow += behind.size;
    return { streams: this.#sessions.size, watchers: this.#synced.size + slow, slow };
  }

  forget(session: WatchSession): void {
    this.#sessions.delete(session);
    this.#waiting.delete(session);
    this.#wantingProgress.delete(session);
  }

  #onApplied(store: StoreState): void {
    if (store === (this.#applied.at(-1) ?? this.#store)) return;
    if (this.#isUnwatched()) return this.#moveTo(store);
    // A later store has the events of an earlier one as well, unless there was a compaction in between.
    const last = this.#applied.at(-1);
    if (last !== undefined && compactedOf(last) === compactedOf(store)) this.#applied.pop();
    this.#applied.push(store);
    if (this.#applied.length > STORES_MAX) this.finishDeliveries();
    else this.#deliveries.runNow();
  }

  #moveTo(store: StoreState): void {
    if (compactedOf(store) !== this.compacted) this.#earlier.onCompacted(this.#store, store, this.figures.slow > 0);
    this.#store = store;
  }

  /** Whether there is nothing to deliver, and no delivery to finish. */
  #isUnwatched(): boolean {
    return (
      this.#synced.size === 0 &&
      this.#wantingProgress.size === 0 &&
      !this.#deliveries.isBusy &&
      this.#applied.length === 0
    );
  }

  #nextDelivery(): Slices<void> | null {
    const store = this.#applied.shift();
    return store === undefined ? null : this.#deliver(store);
  }

  *#deliver(store: StoreState): Slices<void> {
    const from = this.revision + 1;
    // Watchers that are added from now on begin with a later revision, or catch up.
    this.#moveTo(store);
    this.#isDelivering = true;
    // Events are missing only if the member has taken over another's state. Before a compaction is applied, listeners receive
    // the store from before.
    if (compactedOf(store) > from) yield* cancelCompacted(this.#synced, compactedOf(store));
    const dispatch = new Dispatch(this.#synced, this.#encoding);
    // A single command may change many keys without watchers.
    const isWanted = (key: Bytes): boolean => this.#synced.hasAt(key);
    const parts = this.#synced.size === 0 ? [] : eventsSince(store, from, isWanted, this.#synced.wantsPrevKvs);
    for (const part of parts) {
      yield* dispatch.take(part);
      yield;
    }
    const pace = new Pace();
    for (const [group, batch] of dispatch.batches) {
      dispatch.batches.delete(group);
      for (const watcher of group.watchers) {
        const rest = watcher.session.deliver(watcher, batch, revisionOf(store));
        if (rest !== null) this.#fallBehind(watcher, rest);
        if (pace.onRead(batch.bytes) !== null) yield;
      }
    }
    this.#isDelivering = false;
    for (const session of this.#wantingProgress) {
      session.reportProgress();
      yield;
    }
  }

  #fallBehind(watcher: Watcher, next: number): void {
    watcher.next = next;
    this.#synced.delete(watcher);
    watcher.session.behind.add(watcher);
    this.wake(watcher.session);
  }

  #nextInLine(): Slices<void> | null {
    for (const session of this.#waiting) {
      this.#waiting.delete(session);
      if (!session.isPaused) return this.#catchUp(session);
    }
    return null;
  }

  /** Reads a limited amount of history for all of a session's watchers that are behind. */
  *#catchUp(session: WatchSession): Slices<void> {
    const { behind } = session;
    // Those that are added from now on have to wait for the next time.
    const watchers = [...behind];
    const readable = this.#earlier.firstRevision(this.#store);
    const firsts = new Map<Group, number>();
    for (const [watcher, group] of watchers) {
      if (watcher.next < readable) session.cancelCompacted(watcher);
      else firsts.set(group, Math.min(watcher.next, firsts.get(group) ?? Infinity));
    }
    const { batches, last } = yield* this.#history(behind, firsts);
    const pace = new Pace();
    for (const [watcher, group] of watchers) {
      if (!behind.has(watcher)) continue;
      const batch = batches.get(group);
      const rest = batch === undefined ? null : session.deliver(watcher, batch, last);
      watcher.next = rest ?? Math.max(watcher.next, last + 1);
      // The delivery cancels a watcher whose response would be too long.
      if (watcher.next > this.revision && behind.has(watcher)) {
        behind.delete(watcher);
        this.#synced.add(watcher);
      }
      if (pace.onRead(session.isPaused ? 0 : (batch?.bytes ?? 0)) !== null) yield;
    }
    if (!this.#sessions.has(session)) return;
    session.reportProgress();
    if (!session.isPaused) this.wake(session);
  }

  /** The events for these groups, each from its first revision on, up to the revision `last`. */
  *#history(
    index: WatcherIndex,
    firsts: ReadonlyMap<Group, number>,
  ): Slices<{ readonly batches: ReadonlyMap<Group, Batch>; readonly last: number }> {
    let from = this.revision + 1;
    for (const first of firsts.values()) from = Math.min(from, first);
    const store = this.#earlier.storeFor(from, this.#store);
    let last = revisionOf(store);
    const dispatch = new Dispatch(index, this.#encoding, (group) => firsts.get(group) ?? Infinity);
    const bytesMax = this.#unreadRoom.isFull ? SMALL_SLICE_BYTES_MAX : SLICE_BYTES_MAX;
    let changes = 0;
    const isWanted = (key: Bytes): boolean => {
      changes += 1;
      return index.hasAt(key);
    };
    // After a restart, thousands of streams may resume watches of keys that have not changed for long.
    const ranges = Array.from(firsts.keys(), ({ interest }) => interest.range);
    for (const part of eventsSince(store, yield* quietUntil(store, ranges, from), isWanted, index.wantsPrevKvs)) {
      yield* dispatch.take(part);
      yield;
      if (part.isLast && (changes >= SLICE_EVENTS_MAX || dispatch.bytes >= bytesMax)) {
        last = part.revision;
        break;
      }
    }
    return { batches: dispatch.batches, last };
  }
}

/** Cancels the watchers that have not received the revisions before `compacted`, unless they begin later. */
function* cancelCompacted(index: WatcherIndex, compacted: number): Slices<void> {
  const pace = new Pace();
  for (const [watcher] of index) {
    if (watcher.next < compacted) watcher.session.cancelCompacted(watcher);
    if (pace.onRead(0) !== null) yield;
  }
}
