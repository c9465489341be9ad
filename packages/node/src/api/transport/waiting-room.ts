/** Limits the memory for the requests that wait in all streams. It refuses none: the streams that are stuck for longest lose their room. */

import { MemberError } from "../../server/backend.ts";

/** A full room is emptied to this part of it, so that its streams are seldom sorted. */
const AFTER_EVICTION = 7 / 8;

/** A stream, as the room sees it. */
export type Waiter = {
  /** When its handler got the message that it has now, see `WaitingRoom.now`. */
  readonly stuckSince: number;
  evict(error: Error): void;
};

export class WaitingRoom {
  readonly #bytesMax: number;
  readonly #shares = new Map<Waiter, number>();
  #taken = 0;
  #time = 0;

  /** @param bytesMax for all together, unless there is only one */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** A number above all earlier ones. */
  now(): number {
    return ++this.#time;
  }

  /** Sets the room of a stream to `bytes`. The stream itself may be evicted then. */
  hold(waiter: Waiter, bytes: number): void {
    this.#taken += bytes - (this.#shares.get(waiter) ?? 0);
    this.#shares.set(waiter, bytes);
    if (this.#taken > this.#bytesMax) this.#makeRoom();
  }

  release(waiter: Waiter): void {
    this.#taken -= this.#shares.get(waiter) ?? 0;
    this.#shares.delete(waiter);
  }

  #makeRoom(): void {
    const waiters = [...this.#shares.keys()].toSorted((one, other) => one.stuckSince - other.stuckSince);
    for (const waiter of waiters.slice(0, -1)) {
      if (this.#taken <= AFTER_EVICTION * this.#bytesMax) return;
      this.release(waiter);
      waiter.evict(new MemberError("tooManyRequests"));
    }
  }
}
