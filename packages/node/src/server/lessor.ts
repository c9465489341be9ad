/**
 * Leases. The store contains the leases and their keys; only the leader knows the remaining times, by its own monotonic clock.
 * A lease ends by a command, which counts only while its leader is the lessor.
 *
 * A new leader gives every lease its full time again, since it can't know the last renewals.
 */

import type { Clock } from "../shell/clock.ts";
import type { LeaseId, StoreCommand } from "../store/types.ts";
import type { LeaseLife } from "./backend.ts";

export type LessorOptions = {
  readonly clock: Clock;
  /** Proposes a command. Its effect shows when it is applied. */
  readonly propose: (command: StoreCommand) => void;
  /** The lease's time to live in seconds, or null if there is no such lease. */
  readonly ttlOf: (id: LeaseId) => number | null;
  /** The number of the lease's grant, or null if there is no such lease. */
  readonly grantOf: (id: LeaseId) => number | null;
  readonly leases: () => Iterable<LeaseId>;
  /** An alarm that is later than this shows that the process was paused. By default none does. */
  readonly pauseMs?: number;
};

/** How often to look for expired leases. They may last longer by up to this time. */
const LOOK_MS = 500;

/** The maximal number of leases to end at once, and the time until the next ones. Clients' commands run in between. */
const ENDED_MAX = 400;
const NEXT_MS = 100;

/** The number of leases that a new leader takes over at once. */
const TAKEN_MAX = 5_000;

/** After this time without an effect, an expiry is proposed again. */
const RETRY_MS = 5_000;

/** After a pause no lease ends for as long again, up to this time: clients could not renew them, and may have to connect again. */
const GRACE_MS_MAX = 5_000;

/** After this time without an effect, a leader repeats its claim to be the lessor. */
const CLAIM_MS = 1_000;

/** About the memory in which a leader notes when a lease ends. */
export const LEASE_BYTES = 110;

type Watch = {
  readonly term: number;
  /** When each lease ends, by `clock`. */
  readonly at: Map<LeaseId, number>;
  /** No lease ends before this time. There may be many, so they are not looked at until then. */
  nextEnd: number;
  /** The leases whose expiry has been proposed and may be in the order already, with the numbers of their grants. */
  readonly ending: Map<LeaseId, number>;
  /** When this leader became the lessor, and the leases that are not in `at` yet. They have their full time from then. */
  readonly since: number;
  rest: Iterator<LeaseId> | null;
};

export class Lessor {
  readonly #options: LessorOptions;
  /** Null unless this member is the lessor of its term. */
  #ends: Watch | null = null;
  /** The expiries of the last term in which this member was the lessor. */
  #last: Pick<Watch, "term" | "ending"> | null = null;
  #cancel: (() => void) | null = null;
  /** By lease: the number of renewals that have arrived and are not answered yet. */
  readonly #held = new Map<LeaseId, number>();

  constructor(options: LessorOptions) {
    this.#options = options;
  }

  /** This member leads in `term`. Once its claim is in the order, expiries by earlier leaders have no effect. */
  onElected(term: number): void {
    this.onDeposed();
    this.#claim(term);
  }

  onDeposed(): void {
    this.#ends = null;
    this.#cancel?.();
    this.#cancel = null;
  }

  /** A command has been applied here, successfully or not, while this member leads in `term`. */
  onApplied(command: StoreCommand, term: number, isOk: boolean): void {
    if (command.type === "lessor" && command.term === term && this.#ends === null) this.#begin(term);
    if (command.type === "leaseGrant" && isOk) {
      this.#ends?.ending.delete(command.id);
      this.renew(command.id);
    }
    if (command.type === "leaseRevoke" || command.type === "leaseExpire") {
      if (this.#options.ttlOf(command.id) !== null) return;
      this.#ends?.at.delete(command.id);
      this.#ends?.ending.delete(command.id);
    }
  }

  /** A snapshot has replaced the store. Any lease may have been granted in it, so all get their full time again. */
  onRestored(): void {
    if (this.#ends !== null) this.#begin(this.#ends.term);
  }

  /** Whether the lease's expiry has been proposed. Until that is applied, it is unknown whether the lease continues. */
  isEnding(id: LeaseId): boolean {
    return this.#ends?.ending.has(id) ?? false;
  }

  /**
   * Keeps a lease from expiring during `work`: a renewal that came in time may have to wait for a long command. If that fails, the
   * lease gets its full time, so that its client can try again.
   */
  async holding(id: LeaseId, work: () => Promise<void>): Promise<void> {
    this.#held.set(id, (this.#held.get(id) ?? 0) + 1);
    try {
      await work();
    } catch (error) {
      this.renew(id);
      throw error;
    } finally {
      const left = (this.#held.get(id) ?? 0) - 1;
      if (left > 0) this.#held.set(id, left);
      else this.#held.delete(id);
    }
  }

  /** Gives the lease its full time again. Null if there is no such lease, it is ending, or this member is not the lessor. */
  renew(id: LeaseId): LeaseLife | null {
    const ttl = this.#options.ttlOf(id);
    if (ttl === null || this.#ends === null || this.isEnding(id)) return null;
    this.#watch(this.#ends, id, this.#options.clock.now() + ttl * 1000);
    return { ttl, grantedTtl: ttl };
  }

  /** The lease's remaining time. Null if there is no such lease, or if this member is not the lessor. */
  life(id: LeaseId): LeaseLife | null {
    const grantedTtl = this.#options.ttlOf(id);
    if (grantedTtl === null || this.#ends === null) return null;
    if (this.isEnding(id)) return { ttl: 0, grantedTtl };
    const { at, since, rest } = this.#ends;
    const end = at.get(id) ?? (rest === null ? undefined : since + grantedTtl * 1000);
    if (end === undefined) return null;
    return { ttl: Math.max(0, Math.floor((end - this.#options.clock.now()) / 1000)), grantedTtl };
  }

  get isLessor(): boolean {
    return this.#ends !== null;
  }

  stop(): void {
    this.onDeposed();
  }

  /** Repeats the claim until it is applied, since a proposal may be lost, or refused because too much is in progress. */
  #claim(term: number): void {
    const { clock, propose } = this.#options;
    propose({ type: "lessor", term });
    this.#cancel = clock.alarm(clock.now() + CLAIM_MS, () => {
      this.#claim(term);
    });
  }

  #begin(term: number): void {
    this.onDeposed();
    const rest = this.#options.leases()[Symbol.iterator]();
    const since = this.#options.clock.now();
    this.#ends = { term, at: new Map(), nextEnd: Infinity, ending: new Map(), since, rest };
    this.#resumeExpiries(this.#ends);
    this.#takeOver(this.#ends);
  }

  /** With some protocols, a leader that has lost its majority returns in the same term. Its earlier expiries still count then. */
  #resumeExpiries(ends: Watch): void {
    const { term, ending, since } = ends;
    for (const [id, grant] of this.#last?.term === term ? this.#last.ending : []) {
      if (this.#options.grantOf(id) !== grant) continue;
      ending.set(id, grant);
      this.#watch(ends, id, since);
    }
    this.#last = { term, ending };
  }

  /** There may be very many leases, so other work runs in between, such as renewals and ends of leases. */
  #takeOver(ends: Watch): void {
    const { clock, ttlOf } = this.#options;
    for (let taken = 0; taken < TAKEN_MAX; taken++) {
      const next = ends.rest?.next();
      if (next === undefined || next.done === true) {
        ends.rest = null;
        return;
      }
      const ttl = ends.at.has(next.value) ? null : ttlOf(next.value);
      if (ttl !== null) this.#watch(ends, next.value, ends.since + ttl * 1000);
    }
    clock.alarm(clock.now(), () => {
      if (this.#ends === ends) this.#takeOver(ends);
    });
  }

  #watch(ends: Watch, id: LeaseId, end: number): void {
    ends.at.set(id, end);
    ends.nextEnd = Math.min(ends.nextEnd, end);
    this.#arm();
  }

  /** @param isGrace whether this is the wait after a pause. It is not repeated, so leases also end in a process that pauses often */
  #arm(wait = LOOK_MS, isGrace = false): void {
    if (this.#ends === null || this.#ends.at.size === 0 || this.#cancel !== null) return;
    const { clock, pauseMs = Infinity } = this.#options;
    const due = clock.now() + wait;
    this.#cancel = clock.alarm(due, () => {
      this.#cancel = null;
      const late = clock.now() - due;
      if (late > pauseMs && !isGrace) this.#arm(Math.min(late, GRACE_MS_MAX), true);
      else this.#arm(this.#expire() < ENDED_MAX ? LOOK_MS : NEXT_MS);
    });
  }

  /** Proposes the end of expired leases, and returns their number. */
  #expire(): number {
    const ends = this.#ends;
    const now = this.#options.clock.now();
    if (ends === null || now < ends.nextEnd) return 0;
    const { term, at, ending } = ends;
    ends.nextEnd = Infinity;
    let ended = 0;
    for (const [id, end] of at) {
      if (ended === ENDED_MAX) {
        // The rest has to be looked at next time.
        ends.nextEnd = now;
        break;
      }
      // There may be many leases, but few have expired: the store is only asked for those.
      const grant = end > now || this.#held.has(id) ? null : this.#options.grantOf(id);
      ends.nextEnd = Math.min(ends.nextEnd, grant === null ? end : now + RETRY_MS);
      if (grant === null) continue;
      at.set(id, now + RETRY_MS);
      ending.set(id, grant);
      ended += 1;
      this.#options.propose({ type: "leaseExpire", id, term, grant });
    }
    return ended;
  }
}
