/**
 * Limits the memory for requests that have arrived in part, over all connections. A request without room is refused and does not
 * wait, since requests that wait for each other's room would never end.
 */

import { MemberError } from "../../server/backend.ts";

/** A request that has grown by less than this counts as stalled, so that single bytes can't keep its room. */
const PROGRESS_BYTES = 4 * 1024;

/** A request, as the room sees it. */
export type Tenant = { evict(error: Error): void };

type Share = {
  bytes: number;
  /** The request's length when it last made progress, and the time of that. */
  readonly arrivedBytes: number;
  readonly atMs: number;
};

export class ArrivalRoom {
  readonly #bytesMax: number;
  readonly #stalledMs: number;
  readonly #now: () => number;
  /** In the order of their last progress. */
  readonly #shares = new Map<Tenant, Share>();
  #taken = 0;

  /**
   * @param bytesMax for all together, unless there is only one
   * @param stalledMs after so long without progress, a request is evicted if another one needs its room
   */
  constructor(bytesMax: number, stalledMs: number, now: () => number = () => performance.now()) {
    this.#bytesMax = bytesMax;
    this.#stalledMs = stalledMs;
    this.#now = now;
  }

  /**
   * Sets the room of a request to `bytes`, now that `arrivedBytes` of it are there.
   *
   * @throws MemberError `tooManyRequests` if the room is full
   */
  hold(tenant: Tenant, bytes: number, arrivedBytes: number): void {
    let share = this.#shares.get(tenant);
    if (share === undefined || arrivedBytes - share.arrivedBytes >= PROGRESS_BYTES) {
      share = { bytes: share?.bytes ?? 0, arrivedBytes, atMs: this.#now() };
      this.#shares.delete(tenant);
      this.#shares.set(tenant, share);
    }
    const more = bytes - share.bytes;
    if (more > 0 && !this.#makeRoom(tenant, more)) throw new MemberError("tooManyRequests");
    share.bytes = bytes;
    this.#taken += more;
  }

  release(tenant: Tenant): void {
    this.#taken -= this.#shares.get(tenant)?.bytes ?? 0;
    this.#shares.delete(tenant);
  }

  /** Evicts as many stalled requests as necessary. Returns whether there is room then. */
  #makeRoom(tenant: Tenant, bytes: number): boolean {
    for (const [other, { atMs }] of this.#shares) {
      if (this.#taken + bytes <= this.#bytesMax) return true;
      if (other === tenant) continue;
      if (this.#now() - atMs < this.#stalledMs) return false;
      this.release(other);
      other.evict(new MemberError("tooManyRequests"));
    }
    // No other request is left.
    return true;
  }
}
