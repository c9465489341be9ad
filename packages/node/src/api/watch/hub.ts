/**
 * Delivers the store's events to all watchers of this member.
 *
 * A watcher is either up to date, in `#synced`, and receives each batch of events when it is applied; or it is behind, in its
 * session's `behind`, and catches up from the store's history in bounded slices. Nothing is queued for slow readers: they fall
 * behind. Either way a watcher receives its events in the order of revisions, each once, since it is in only one of the two
 * places and `next` is its next revision.
 *
 * A single command can change all keys. Both ways therefore work in slices, with turns of the event loop between them.
 */

import type { Backend } from "../../server/backend.ts";
import { StorageError } from "../../storage/error.ts";
import { compactedOf, eventsSince, revisionOf } from "../../store/index.ts";
import type { Bytes, Events, Slices, StoreState } from "../../store/index.ts";
import { TURN_MS } from "../time-slices.ts";
import { EncodedEvent, Joiner, LatestResponse } from "./responses.ts";
import type { WatchSession } from "./session.ts";
import { WatcherIndex, accepts } from "./watcher.ts";
import type { Watcher } from "./watcher.ts";

/** The amount of history that is read, and the amount that is sent, before other work runs. */
const SLICE_EVENTS_MAX = 1_000;
const SLICE_BYTES_MAX = 1024 * 1024;

/** The number of streams, and of watchers in all of them; `slow` are those that are not up to date. */
export type WatchFigures = { readonly streams: number; readonly watchers: number; readonly slow: number };

/** From this number on, events that a watcher receives together are joined. */
const MANY = 64;
/** Joined events have about this size. */
const PIECE_BYTES = 64 * 1024;

/** One revision's events for one watcher. The first fields, `joined` in number, are joined ones. */
type Fields = { revision: number; fields: Uint8Array[]; bytes: number; joined: number };

/** The events of some revisions, by watcher. */
class Dispatch {
  readonly found = new Map<Watcher, Fields[]>();
  /** Those with many events that are not joined yet. */
  #long: Fields[] = [];
  readonly #pieceBytes: number;
  /** The size of what was read, and of what is to be sent. */
  bytes = 0;

  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  take({ revision, events }: Events, index: WatcherIndex): void {
    for (const event of events) {
      const encoded = new EncodedEvent(event);
      this.bytes += event.kv.value.length + (event.prevKv?.value.length ?? 0);
      index.at(event.kv.key, (watcher) => {
        if (revision >= watcher.next && accepts(watcher, event)) {
          this.#add(watcher, revision, encoded.field(watcher.prevKv));
        }
      });
    }
    if (this.#long.length === 0) return;
    const joiner = new Joiner(this.#pieceBytes);
    for (const long of this.#long) {
      const fields = long.fields.splice(long.joined);
      for (const piece of joiner.joined(fields)) long.fields.push(piece);
      long.joined = long.fields.length;
    }
    this.#long = [];
  }

  #add(watcher: Watcher, revision: number, field: Uint8Array): void {
    this.bytes += field.length;
    const revisions = this.found.get(watcher);
    const last = revisions?.at(-1);
    if (revisions === undefined || last?.revision !== revision) {
      const first = { revision, fields: [field], bytes: field.length, joined: 0 };
      if (revisions === undefined) this.found.set(watcher, [first]);
      else revisions.push(first);
      return;
    }
    last.fields.push(field);
    last.bytes += field.length;
    if (last.fields.length - last.joined === MANY) this.#long.push(last);
  }
}

export class WatchHub {
  readonly #backend: Backend;
  readonly #pieceBytes: number;
  readonly #synced = new WatcherIndex();
  readonly #sessions = new Set<WatchSession>();
  /** Sessions with watchers that are behind and room to send; the first has waited longest. */
  readonly #waiting = new Set<WatchSession>();
  /** Sessions whose clients asked for progress while not all of their watchers were up to date. */
  readonly #wantingProgress = new Set<WatchSession>();
  readonly #stop: () => void;
  /** Valid only during one dispatch, since the header contains the current term. */
  readonly latest: LatestResponse = new LatestResponse();
  /** The latest store whose events are delivered, or being delivered. */
  #store: StoreState;
  /** Later ones. */
  #applied: StoreState[] = [];
  /** The rest of a delivery to the up-to-date watchers. */
  #delivery: Slices<void> | null = null;
  #deliveryTurn: NodeJS.Immediate | null = null;
  /** The rest of a slice of history. */
  #catchingUp: { readonly session: WatchSession; readonly slices: Slices<void> } | null = null;
  #turn: NodeJS.Immediate | null = null;
  /** Whether events could not be read. Delivering later ones would leave a gap. */
  #isHalted = false;

  /** @param fragmentBytes the size of the responses to watchers that ask for fragments */
  constructor(backend: Backend, fragmentBytes: number) {
    this.#backend = backend;
    this.#pieceBytes = Math.min(PIECE_BYTES, fragmentBytes);
    this.#store = backend.store();
    this.#stop = backend.onApplied((store) => this.#onApplied(store));
  }

  /** The revision up to which the up-to-date watchers have received all events, or are receiving them. */
  get revision(): number {
    return revisionOf(this.#store);
  }

  get appliedRevision(): number {
    return revisionOf(this.#applied.at(-1) ?? this.#store);
  }

  close(): void {
    this.#stop();
    if (this.#turn !== null) clearImmediate(this.#turn);
    if (this.#deliveryTurn !== null) clearImmediate(this.#deliveryTurn);
    this.#turn = null;
    this.#deliveryTurn = null;
  }

  /** Begins to deliver everything applied since the last call, so that later answers describe the current store. */
  refresh(): void {
    this.#onApplied(this.#backend.store());
  }

  add(watcher: Watcher): void {
    if (watcher.next > this.revision) return this.#synced.add(watcher);
    watcher.session.behind.add(watcher);
    this.wake(watcher.session);
  }

  delete(watcher: Watcher): void {
    this.#synced.delete(watcher);
    watcher.session.behind.delete(watcher);
  }

  /** Whether the watcher has received all events up to `revision`. */
  isUpToDate(watcher: Watcher): boolean {
    return !this.#isHalted && this.#delivery === null && this.#synced.has(watcher) && watcher.next <= this.revision + 1;
  }

  /** Called when the session has room to send. */
  wake(session: WatchSession): void {
    if (session.behind.size === 0) return;
    this.#waiting.add(session);
    this.#turn ??= setImmediate(() => this.#takeTurn());
  }

  /** Tells the session about each new revision until it has reported its progress. */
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
    if (this.#catchingUp?.session === session) this.#catchingUp = null;
  }

  #onApplied(store: StoreState): void {
    if (store === (this.#applied.at(-1) ?? this.#store)) return;
    if (this.#isUnwatched()) {
      this.#store = store;
      return;
    }
    // A later store has the events of an earlier one as well, unless there was a compaction in between.
    const last = this.#applied.at(-1);
    if (last !== undefined && compactedOf(last) === compactedOf(store)) this.#applied.pop();
    this.#applied.push(store);
    if (this.#deliveryTurn === null) this.#deliverInTurns();
  }

  /** Whether there is nothing to deliver, and no delivery to finish. */
  #isUnwatched(): boolean {
    return (
      this.#synced.size === 0 &&
      this.#wantingProgress.size === 0 &&
      this.#delivery === null &&
      this.#applied.length === 0
    );
  }

  #deliverInTurns(): void {
    this.#deliveryTurn = null;
    if (this.#isHalted) return;
    const end = performance.now() + TURN_MS;
    for (;;) {
      if (this.#delivery === null) {
        const store = this.#applied.shift();
        if (store === undefined) break;
        this.#delivery = this.#deliver(store);
      }
      const step = this.#advance(this.#delivery);
      if (step === "halted") return;
      if (step === "done") this.#delivery = null;
      else if (performance.now() >= end) {
        this.#deliveryTurn = setImmediate(() => this.#deliverInTurns());
        return;
      }
    }
    for (const session of this.#wantingProgress) session.reportWantedProgress();
  }

  /** Runs one slice. Storage reports a damaged page to the node, which then stops. */
  #advance(slices: Slices<void>): "more" | "done" | "halted" {
    try {
      return slices.next().done === true ? "done" : "more";
    } catch (error) {
      if (!(error instanceof StorageError) || error.fault !== "corrupt") throw error;
      this.#isHalted = true;
      return "halted";
    }
  }

  *#deliver(store: StoreState): Slices<void> {
    const from = this.revision + 1;
    // Watchers that are added from now on begin with a later revision, or catch up.
    this.#store = store;
    // Events are missing only if the member has taken over another's state. Before a compaction is applied, listeners receive
    // the store from before.
    if (compactedOf(store) > from) this.#cancelCompacted(this.#synced, from);
    const dispatch = new Dispatch(this.#pieceBytes);
    // A single command may change many keys without watchers.
    const isWanted = (key: Bytes): boolean => this.#synced.hasAt(key);
    const parts = this.#synced.size === 0 ? [] : eventsSince(store, from, isWanted, this.#synced.wantsPrevKvs);
    for (const part of parts) {
      dispatch.take(part, this.#synced);
      yield;
    }
    for (const [watcher, revisions] of dispatch.found) {
      // It may have been canceled in the meantime.
      if (!this.#synced.has(watcher)) continue;
      const rest = watcher.session.deliver(watcher, revisions, revisionOf(store));
      if (rest !== null) this.#fallBehind(watcher, rest);
    }
    this.latest.forget();
  }

  #fallBehind(watcher: Watcher, next: number): void {
    watcher.next = next;
    this.#synced.delete(watcher);
    watcher.session.behind.add(watcher);
    this.wake(watcher.session);
  }

  #takeTurn(): void {
    this.#turn = null;
    if (this.#isHalted) return;
    const current = this.#catchingUp ?? this.#nextInLine();
    if (current === null) return;
    this.#catchingUp = this.#advance(current.slices) === "done" ? null : current;
    if (this.#catchingUp === null && !current.session.isPaused) this.wake(current.session);
    if (this.#catchingUp !== null || this.#waiting.size > 0) this.#turn ??= setImmediate(() => this.#takeTurn());
  }

  #nextInLine(): { readonly session: WatchSession; readonly slices: Slices<void> } | null {
    for (const session of this.#waiting) {
      this.#waiting.delete(session);
      if (!session.isPaused) return { session, slices: this.#catchUp(session) };
    }
    return null;
  }

  /** Reads a limited amount of history for all of a session's watchers that are behind. */
  *#catchUp(session: WatchSession): Slices<void> {
    const { behind } = session;
    this.#cancelCompacted(behind, 0);
    // Those that are added from now on have to wait for the next time.
    const [store, watchers] = [this.#store, [...behind]];
    let last = revisionOf(store);
    const from = watchers.reduce((least, { next }) => Math.min(least, next), last + 1);
    const dispatch = new Dispatch(this.#pieceBytes);
    let changes = 0;
    const isWanted = (key: Bytes): boolean => {
      changes += 1;
      return behind.hasAt(key);
    };
    for (const part of eventsSince(store, from, isWanted, behind.wantsPrevKvs)) {
      dispatch.take(part, behind);
      if (!part.isLast) yield;
      else if (changes >= SLICE_EVENTS_MAX || dispatch.bytes >= SLICE_BYTES_MAX) {
        last = part.revision;
        break;
      }
    }
    for (const watcher of watchers) {
      if (!behind.has(watcher)) continue;
      const revisions = dispatch.found.get(watcher) ?? [];
      watcher.next = session.deliver(watcher, revisions, last) ?? Math.max(watcher.next, last + 1);
      // The delivery cancels a watcher whose response would be too long.
      if (!behind.has(watcher)) continue;
      if (watcher.next <= this.revision) continue;
      behind.delete(watcher);
      this.#synced.add(watcher);
    }
    this.latest.forget();
    session.reportWantedProgress();
  }

  /** Cancels watchers whose next revision was compacted. `seenBefore` is the first revision that none of them has received. */
  #cancelCompacted(index: WatcherIndex, seenBefore: number): void {
    const compacted = compactedOf(this.#store);
    for (const watcher of index) {
      if (Math.max(watcher.next, seenBefore) < compacted) watcher.session.cancelCompacted(watcher, compacted);
    }
  }
}
