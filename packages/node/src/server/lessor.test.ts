/** Leases end when their time is over, and never after a client was told that they continue. */

import { setImmediate } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import type { LeaseId, StoreCommand } from "../store/types.ts";
import { LeaseCalls, REPEATED_MAX } from "./lease-calls.ts";
import type { LeaseCallsOptions } from "./lease-calls.ts";
import { Lessor } from "./lessor.ts";

class Rig {
  readonly clock = new FakeClock();
  readonly leases = new Map<LeaseId, number>();
  lookups = 0;
  #grants = new Map<LeaseId, number>();
  #proposed: StoreCommand[] = [];
  readonly lessor: Lessor = new Lessor({
    clock: this.clock,
    propose: (command) => this.#proposed.push(command),
    ttlOf: (id) => {
      this.lookups += 1;
      return this.leases.get(id) ?? null;
    },
    grantOf: (id) => (this.leases.has(id) ? (this.#grants.get(id) ?? null) : null),
    leases: () => [...this.leases.keys()],
    pauseMs: 1_000,
  });

  /** The proposals since the last call. */
  proposed(): readonly StoreCommand[] {
    return this.#proposed.splice(0);
  }

  elect(term: number): void {
    this.lessor.onElected(term);
    this.lessor.onApplied({ type: "lessor", term }, term, true);
    this.proposed();
  }

  grant(id: LeaseId, ttl: number): void {
    const isNew = !this.leases.has(id);
    if (isNew) {
      this.leases.set(id, ttl);
      this.#grants.set(id, (this.#grants.get(id) ?? 0) + 1);
    }
    this.lessor.onApplied({ type: "leaseGrant", id, ttl }, 1, isNew);
  }

  expire(id: LeaseId): void {
    this.leases.delete(id);
    this.lessor.onApplied({ type: "leaseExpire", id, term: 1, grant: 1 }, 1, true);
  }
}

const expiry = (id: LeaseId, term: number, grant = 1): StoreCommand => ({ type: "leaseExpire", id, term, grant });

test("a lease ends when its time is over, not before, and is deleted once that is applied", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 10);
  rig.clock.advance(9_999);
  expect(rig.proposed()).toEqual([]);
  rig.clock.advance(501);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
  rig.expire("7");
  rig.clock.advance(60_000);
  expect(rig.proposed()).toEqual([]);
  expect(rig.lessor.renew("7")).toBeNull();
});

test("after a pause of the process, clients get time to renew their leases", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 5);
  rig.grant("8", 5);
  rig.clock.pause(60_000);
  rig.clock.advance(4_999);
  expect(rig.lessor.renew("7")).toEqual({ ttl: 5, grantedTtl: 5 });
  rig.clock.advance(1);
  expect(rig.proposed()).toEqual([expiry("8", 1)]);
});

test.each([[[1_400]], [[8_000, 8_000]]])("a lease ends in spite of pauses of %j ms", (pauses) => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  for (const ms of pauses) rig.clock.pause(ms);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
});

test("many leases end in parts, so that other commands need not wait for all of them", () => {
  const rig = new Rig();
  rig.elect(1);
  const ids = Array.from({ length: 4_000 }, (_, at) => `${at + 1}`);
  for (const id of ids) rig.grant(id, 10);
  const parts: number[] = [];
  for (let ms = 0; ms < 11_500; ms += 100) {
    rig.clock.advance(100);
    const proposed = rig.proposed();
    if (proposed.length > 0) parts.push(proposed.length);
    for (const command of proposed) if (command.type === "leaseExpire") rig.expire(command.id);
  }
  expect(Math.max(...parts)).toBeLessThanOrEqual(500);
  expect(parts.reduce((sum, part) => sum + part, 0)).toBe(ids.length);
});

test("each lease ends in its own time, whichever was granted first", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("long", 100);
  rig.clock.advance(1_000);
  rig.grant("short", 2);
  rig.clock.advance(2_500);
  expect(rig.proposed()).toEqual([expiry("short", 1)]);
  rig.expire("short");
  rig.grant("later", 50);
  rig.clock.advance(50_500);
  expect(rig.proposed()).toEqual([expiry("later", 1)]);
  rig.expire("later");
  rig.clock.advance(46_500);
  expect(rig.proposed()).toEqual([expiry("long", 1)]);
});

test("successive leases with the same id have separate ends", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 10);
  rig.clock.advance(10_500);
  expect(rig.proposed()).toEqual([expiry("7", 1, 1)]);
  rig.expire("7");
  rig.grant("7", 10);
  rig.clock.advance(9_000);
  expect(rig.proposed()).toEqual([]);
  rig.clock.advance(1_500);
  expect(rig.proposed()).toEqual([expiry("7", 1, 2)]);
});

test("a lease that is renewed has its full time from then", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 10);
  rig.clock.advance(9_000);
  expect(rig.lessor.life("7")).toEqual({ ttl: 1, grantedTtl: 10 });
  expect(rig.lessor.renew("7")).toEqual({ ttl: 10, grantedTtl: 10 });
  rig.clock.advance(9_999);
  expect(rig.proposed()).toEqual([]);
  rig.clock.advance(501);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
});

test("an expiry without an effect is proposed again", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  rig.clock.advance(1_500);
  rig.proposed();
  rig.clock.advance(5_500);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
});

test("a lease can't be renewed once its expiry is proposed, since that may be in the order already", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  rig.clock.advance(1_500);
  expect(rig.lessor.isEnding("7")).toBe(true);
  expect(rig.lessor.renew("7")).toBeNull();
  // A new lease with the same id is another lease.
  rig.leases.delete("7");
  rig.grant("7", 10);
  expect(rig.lessor.isEnding("7")).toBe(false);
  expect(rig.lessor.renew("7")).toEqual({ ttl: 10, grantedTtl: 10 });
});

test("a leader that returns repeats an expiry only in the same term, and for the same grant", () => {
  const rig = new Rig();
  rig.elect(1);
  for (const id of ["7", "8"]) rig.grant(id, 60);
  rig.clock.advance(60_500);
  rig.lessor.onDeposed();
  rig.expire("8");
  rig.grant("8", 60);
  rig.elect(1);
  rig.clock.advance(500);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
  rig.elect(2);
  expect(rig.lessor.renew("7")).not.toBeNull();
});

test("a grant that failed because there is such a lease does not renew it", () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 10);
  rig.clock.advance(8_000);
  rig.grant("7", 10);
  expect(rig.lessor.life("7")).toEqual({ ttl: 2, grantedTtl: 10 });
});

test("an ineffective expiry by another leader leaves the lease to the current one", () => {
  const rig = new Rig();
  rig.elect(2);
  rig.grant("7", 10);
  rig.lessor.onApplied(expiry("7", 1), 2, true);
  rig.clock.advance(10_500);
  expect(rig.proposed()).toEqual([expiry("7", 2)]);
});

test("a new leader gives every lease its full time, from when it is the lessor", () => {
  const rig = new Rig();
  rig.leases.set("7", 10);
  rig.lessor.onElected(3);
  expect(rig.lessor.isLessor).toBe(false);
  expect(rig.lessor.renew("7")).toBeNull();
  expect(rig.lessor.life("7")).toBeNull();
  // Proposals from an earlier term of this leader have no effect in this one.
  rig.lessor.onApplied({ type: "lessor", term: 1 }, 3, true);
  expect(rig.lessor.isLessor).toBe(false);
  rig.clock.advance(900);
  rig.lessor.onApplied({ type: "lessor", term: 3 }, 3, true);
  expect(rig.lessor.life("7")).toEqual({ ttl: 10, grantedTtl: 10 });
});

test("a leader repeats its claim to be the lessor, until it is applied", () => {
  const rig = new Rig();
  rig.leases.set("7", 10);
  rig.lessor.onElected(1);
  expect(rig.proposed()).toEqual([{ type: "lessor", term: 1 }]);
  rig.clock.advance(1_000);
  expect(rig.proposed()).toEqual([{ type: "lessor", term: 1 }]);
  rig.lessor.onApplied({ type: "lessor", term: 1 }, 1, true);
  rig.clock.advance(9_000);
  // A repeated claim does not extend leases.
  rig.lessor.onApplied({ type: "lessor", term: 1 }, 1, true);
  expect(rig.proposed()).toEqual([]);
  expect(rig.lessor.life("7")).toEqual({ ttl: 1, grantedTtl: 10 });
});

test.each(["onDeposed", "stop"] as const)("after %s it proposes nothing more", (end) => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  rig.lessor[end]();
  rig.clock.advance(60_000);
  expect(rig.proposed()).toEqual([]);
  expect(rig.lessor.renew("7")).toBeNull();
  expect(rig.lessor.life("7")).toBeNull();
  rig.lessor.onElected(2);
  rig.lessor[end]();
  rig.proposed();
  rig.clock.advance(60_000);
  expect(rig.proposed()).toEqual([]);
});

function callsOf(rig: Rig, linearize: () => Promise<void>, more: Partial<LeaseCallsOptions> = {}): LeaseCalls {
  return new LeaseCalls({
    self: "1",
    lessor: rig.lessor,
    leader: () => "1",
    onLeaderChange: () => () => undefined,
    linearize,
    peers: { hadFeature: () => false, ask: () => Promise.reject(new Error("This member leads.")) },
    clock: rig.clock,
    requestTimeoutMs: 1_000,
    retryMs: 100,
    onSetback: () => undefined,
    ...more,
  });
}

test("a renewal during the lease's expiry gets no positive answer", async () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  rig.clock.advance(1_500);
  const calls = callsOf(rig, () => Promise.resolve());
  expect(await calls.answer({ type: "renewLease", id: "7" })).toEqual({ type: "notLeader" });
  expect(await calls.answer({ type: "leaseLife", id: "7" })).toEqual({ type: "life", life: { ttl: 0, grantedTtl: 1 } });
  rig.expire("7");
  expect(await calls.answer({ type: "renewLease", id: "7" })).toEqual({ type: "life", life: null });
});

test("a lease does not end while its renewal waits for a long command, and has its full time once that has failed", async () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  const slow = (result: Promise<void>) => () => {
    rig.clock.advance(3_000);
    return result;
  };
  const question = { type: "renewLease", id: "7" } as const;
  expect(await callsOf(rig, slow(Promise.resolve())).answer(question)).toMatchObject({ life: { ttl: 1 } });
  await expect(callsOf(rig, slow(Promise.reject(new Error("late")))).answer(question)).rejects.toThrow("late");
  rig.clock.advance(999);
  expect(rig.proposed()).toEqual([]);
  rig.clock.advance(500);
  expect(rig.proposed()).toEqual([expiry("7", 1)]);
});

test("the questions of a lot share one read", async () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 1);
  let reads = 0;
  const calls = callsOf(rig, async () => {
    reads++;
  });
  const lives = await calls.answerAll(["8", "7"].map((id) => ({ type: "renewLease", id })));
  expect([reads, lives]).toMatchObject([1, [{ life: null }, { life: { ttl: 1 } }]]);
});

test("a follower leaves room for other questions, and asks a new leader without waiting for one that hangs", async () => {
  const rig = new Rig();
  const listeners = new Set<() => void>();
  const life = { ttl: 1, grantedTtl: 1 };
  let [leader, unanswered] = ["2", 0];
  const calls = callsOf(rig, () => Promise.resolve(), {
    leader: () => leader,
    onLeaderChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    peers: {
      hadFeature: () => false,
      ask: (to) => (to === "3" ? Promise.resolve({ type: "life", life }) : new Promise(() => unanswered++)),
    },
  });
  const lives = Array.from({ length: 2_000 }, (_, at) => calls.ask({ type: "renewLease", id: `${at + 1}` }));
  await setImmediate();
  leader = "3";
  for (const listener of listeners) listener();
  await setImmediate();
  rig.clock.advance(100);
  expect(await Promise.all(lives)).toEqual(lives.map(() => life));
  expect([unanswered, listeners.size]).toEqual([512, 0]);
});

test("renewals without a leader share an alarm, give up in time, and are repeated over several turns", async () => {
  const rig = new Rig();
  rig.elect(1);
  let leader: string | null = null;
  const linearize = vi.fn(() => Promise.resolve());
  const calls = callsOf(rig, linearize, { leader: () => leader });
  const renew = () => calls.ask({ type: "renewLease", id: "7" });
  const alarms = vi.spyOn(rig.clock, "alarm");
  const early = renew().catch((error: unknown) => error);
  rig.clock.advance(500);
  const crowd = Array.from({ length: 3 * REPEATED_MAX }, renew);
  rig.clock.advance(500);
  expect(await early).toMatchObject({ fault: "noLeader" });
  expect(alarms).toHaveBeenCalledTimes(11);
  await setImmediate();
  leader = "1";
  rig.clock.advance(100);
  await Promise.resolve().then(() => new Promise((resolve) => process.nextTick(resolve)));
  expect(linearize).toHaveBeenCalledTimes(REPEATED_MAX);
  expect(await Promise.all(crowd)).toEqual(crowd.map(() => null));
});

test("a leader that loses its role while it makes sure does not answer", async () => {
  const rig = new Rig();
  rig.elect(1);
  rig.grant("7", 10);
  const calls = callsOf(rig, () => {
    rig.lessor.onDeposed();
    return Promise.resolve();
  });
  expect(await calls.answer({ type: "renewLease", id: "7" })).toEqual({ type: "notLeader" });
});

test("a new leader takes over very many leases in slices, and each has its full time from the beginning", () => {
  const rig = new Rig();
  const ids = Array.from({ length: 12_000 }, (_, at) => `${at + 1}`);
  for (const id of ids) rig.grant(id, id === "12000" ? 5 : 100);
  rig.lookups = 0;
  rig.elect(1);
  expect(rig.lookups).toBeLessThan(6_000);
  expect(rig.lessor.life("12000")).toEqual({ ttl: 5, grantedTtl: 5 });
  rig.expire("11000");
  rig.lessor.renew("11001");
  rig.clock.advance(4_999);
  expect(rig.proposed()).toEqual([]);
  rig.clock.advance(501);
  expect(rig.proposed()).toEqual([expiry("12000", 1)]);
  expect([rig.lessor.life("11000"), rig.lessor.life("11001"), rig.lessor.life("11002")?.ttl]).toEqual([
    null,
    { ttl: 94, grantedTtl: 100 },
    94,
  ]);
});
