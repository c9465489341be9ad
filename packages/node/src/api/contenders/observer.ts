/**
 * Follows an election for one client. It reads each value of a leader from the store's history, so nothing is queued for a slow client.
 * As in etcd, it then continues with the current leader, and may skip others in between.
 */

import { range, revisionOf, versionAfter } from "../../store/index.ts";
import type { StoreState } from "../../store/index.ts";
import type { KeyValue } from "../../store/types.ts";
import { firstSlice } from "../time-slices.ts";
import { BY_AGE } from "./line.ts";
import type { Line } from "./line.ts";

export type ObserverOptions = {
  readonly line: Line;
  readonly store: () => StoreState;
  /** Returns false if the client has to read first. Call `show` once it has. */
  readonly send: (leader: KeyValue, revision: number) => boolean;
  readonly onFailure: (error: unknown) => void;
};

export class Observer {
  readonly #options: ObserverOptions;
  #shown: KeyValue | null = null;
  #wasVacant = false;
  #isOpen = true;
  #stopWatching = (): void => undefined;

  constructor(options: ObserverOptions) {
    this.#options = options;
  }

  /** Sends what is new, and from then on each change, as long as the client has room. */
  readonly show = (): void => {
    const { line, send } = this.#options;
    this.#stopWatching();
    const store = this.#options.store();
    const revision = revisionOf(store);
    while (this.#isOpen) {
      const found = (this.#shown === null ? null : versionAfter(store, this.#shown)) ?? line.first();
      if (found === "unknown") return void line.search().then(this.#showSoon).catch(this.#fail);
      const leader = this.#wasVacant && found !== null ? this.#asElected(store, found) : found;
      const isNew = leader !== null && leader.modRevision !== this.#shown?.modRevision;
      [this.#shown, this.#wasVacant] = [leader, leader === null];
      if (!isNew) {
        this.#stopWatching = line.onChange(leader, revision, this.#showSoon);
        return;
      }
      if (!send(leader, revision)) return;
    }
  };

  close(): void {
    this.#isOpen = false;
    this.#stopWatching();
  }

  /** One change may wake thousands of observers. */
  readonly #showSoon = (): void => {
    firstSlice().then(this.show).catch(this.#fail);
  };

  /** A search also fails if its last observer is closed. */
  readonly #fail = (error: unknown): void => {
    if (this.#isOpen) this.#options.onFailure(error);
  };

  /** The leader with its first value, if it has led from the start and that is not compacted; otherwise with its newest. */
  #asElected(store: StoreState, leader: KeyValue): KeyValue {
    const revision = leader.createRevision;
    if (revision === leader.modRevision) return leader;
    // Counting only goes through the changes since then. A search would go through all past contenders.
    const all = range(store, { ...BY_AGE, ...this.#options.line.keys, countOnly: true, revision });
    if (!all.ok || all.value.count !== 1) return leader;
    const elected = range(store, { ...BY_AGE, key: leader.key, rangeEnd: "", revision });
    return (elected.ok ? elected.value.kvs[0] : null) ?? leader;
  }
}
