/** Collects the events of some revisions for each group of watchers. Each event is encoded once, however many receive it. */

import { Pace } from "../../store/index.ts";
import type { Events, Slices, StoreEvent } from "../../store/index.ts";
import { encodeEvent } from "../key-values.ts";
import type { SharedBytes } from "../shared-bytes.ts";
import { Batch, Joiner, RESPONSE_BYTES_MAX } from "./batch.ts";
import type { Piece } from "./batch.ts";
import { accepts } from "./watcher.ts";
import type { Group, WatcherIndex } from "./watcher.ts";

/** From this number on, the events of one revision for a group are joined. */
const MANY = 64;

/** Once all groups together have so many events, none gets a further revision. This limits the time and memory of a dispatch. */
const EVENTS_MAX = 1_000_000;

/** How events are encoded. `pieceBytes` is the size of joined ones. */
export type Encoding = { readonly shared: SharedBytes; readonly pieceBytes: number };

export class Dispatch {
  readonly batches: Map<Group, Batch> = new Map();
  /** The size of what was read, and of what all groups get. */
  bytes = 0;
  #events = 0;
  readonly #index: WatcherIndex;
  readonly #encoding: Encoding;
  readonly #firstOf: (group: Group) => number;
  readonly #pace = new Pace();
  /** Those with many events that are not joined yet. */
  #long: Batch[] = [];

  /** @param firstOf the first revision that any watcher of a group needs */
  constructor(index: WatcherIndex, encoding: Encoding, firstOf: (group: Group) => number = () => 0) {
    this.#index = index;
    this.#encoding = encoding;
    this.#firstOf = firstOf;
  }

  *take({ revision, events }: Events): Slices<void> {
    for (const event of events) {
      const encoded = new EncodedEvent(event, this.#encoding.shared);
      this.bytes += event.kv.value.length + (event.prevKv?.value.length ?? 0);
      for (const group of this.#index.at(event.kv.key)) {
        if (revision >= this.#firstOf(group) && accepts(group.interest, event)) this.#add(group, revision, encoded);
        if (this.#pace.onRead(0) !== null) yield;
      }
    }
    if (this.#long.length === 0) return;
    const joiner = new Joiner(this.#encoding.pieceBytes);
    for (const batch of this.#long.splice(0)) {
      batch.join(joiner);
      yield;
    }
  }

  #add(group: Group, revision: number, event: EncodedEvent): void {
    let batch = this.batches.get(group);
    if (batch === undefined) {
      batch = new Batch(this.#encoding.pieceBytes);
      this.batches.set(group, batch);
    } else if (batch.last !== revision && (batch.bytes >= RESPONSE_BYTES_MAX || this.#events >= EVENTS_MAX)) {
      batch.rest ??= revision;
      return;
    }
    const piece = event.piece(group.interest.prevKv);
    batch.add(piece);
    this.bytes += piece.bytes.length;
    this.#events += 1;
    if (batch.unjoined === MANY) this.#long.push(batch);
  }
}

/** An event, encoded as a field of a watch response when a group needs it. */
class EncodedEvent {
  readonly #event: StoreEvent;
  readonly #shared: SharedBytes;
  #plain: Piece | null = null;
  #withPrevKv: Piece | null = null;

  constructor(event: StoreEvent, shared: SharedBytes) {
    this.#event = event;
    this.#shared = shared;
  }

  piece(prevKv: boolean): Piece {
    if (prevKv && this.#event.prevKv !== null) return (this.#withPrevKv ??= this.#encoded(true));
    return (this.#plain ??= this.#encoded(false));
  }

  #encoded(withPrevKv: boolean): Piece {
    const { type, kv, prevKv } = this.#event;
    const bytes = this.#shared.of(type, kv, withPrevKv ? prevKv : null, () => encodeEvent(this.#event, withPrevKv));
    return { revision: kv.modRevision, bytes };
  }
}
