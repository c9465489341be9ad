/** Clients write faster than one of three members can follow, with each protocol. No log may grow without end. */

import { describe, expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import { MemberError } from "./backend.ts";
import { OVERDUE_BYTES } from "./overload.ts";
import type { Replication } from "./replication-types.ts";
import { put, turn } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

const VALUE = "v".repeat(100_000);
/** Sizes in commands. */
const [LOG, OVERDUE] = [10, Math.ceil(OVERDUE_BYTES / VALUE.length)];
/** One is sent every 100 ms, and times out after 3 s. */
const [PUTS, TIMED_OUT_AFTER] = [150, 30];
/** A backlog above its limit, and all that was uncommitted when it got there. Without limits it would be 120. */
const UNAPPLIED_MAX = 1.5 * LOG + TIMED_OUT_AFTER + OVERDUE;

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    /** By default, the higher limit after a change of the leader has ended. */
    async function started(afterMs = 10_000) {
      const trio = new Trio(runnable, { logBytes: LOG * VALUE.length, requestTimeoutMs: 100 * TIMED_OUT_AFTER });
      onTestFinished(() => trio.stop());
      const [leader, follower, third] = await trio.led();
      await trio.pass(afterMs);
      const outcomes: string[] = [];
      const write = (at: Replication) =>
        at.propose({ ...put(`key ${outcomes.length}`), value: VALUE }).then(
          () => outcomes.push("ok"),
          (error: unknown) => outcomes.push(error instanceof MemberError ? error.fault : String(error)),
        );
      /** The slow member applies a fifth. Returns the most unapplied commands that any member had. */
      const load = async (at: Replication) => {
        let most = 0;
        for (let number = 0; number < PUTS; number++) {
          void write(at);
          if (number % 5 === 0) trio.applyOne();
          await trio.pass(100);
          most = Math.max(most, ...trio.members.map((member) => trio.unappliedAt(member)));
        }
        return most;
      };
      const count = (outcome: string) => outcomes.filter((of) => of === outcome).length;
      /** Afterwards writes succeed again, all have the same store, and no refused command is in it. */
      const recover = async (at: Replication) => {
        trio.slow = null;
        trio.cutOff = null;
        trio.applyOne();
        await trio.pass(10_000);
        void write(at);
        await trio.pass(500);
        expect([outcomes.length, outcomes.at(-1)]).toEqual([PUTS + 1, "ok"]);
        const { revision } = leader.store;
        expect(trio.members.map(({ store }) => store.revision)).toEqual([revision, revision, revision]);
        expect(revision - 1).toBeGreaterThanOrEqual(count("ok"));
        expect(revision - 1).toBeLessThanOrEqual(PUTS + 1 - count("tooManyRequests"));
      };
      return { trio, leader, follower, third, load, count, recover };
    }

    describe(`with ${runnable.name}`, () => {
      test("a slow follower falls behind, and the others keep their pace", async () => {
        const { trio, leader, follower, load, count, recover } = await started();
        const { term } = leader.view;
        trio.slow = follower;
        expect(await load(leader)).toBeLessThanOrEqual(UNAPPLIED_MAX);
        expect([count("ok"), leader.view.term]).toEqual([PUTS, term]);
        await recover(leader);
      });

      test("a follower holds back less just after a change of the leader", async () => {
        const { trio, leader, follower } = await started(0);
        const heldAfter = async (puts: number) => {
          for (let number = 0; number < puts; number++) {
            void leader.propose({ ...put("key"), value: VALUE });
            await trio.pass(100);
          }
          return trio.held;
        };
        trio.slow = follower;
        // The first coordinator of paxos-rounds is known from the start.
        const isChange = runnable.name !== "paxos-rounds";
        expect((await heldAfter(2 * LOG)) === 0).toBe(isChange);
        expect(await heldAfter(2 * LOG)).toBeGreaterThan(0);
      });

      test("a follower with overdue commands forwards its own, and takes held entries as soon as it can", async () => {
        const { trio, leader, follower } = await started(0);
        trio.slow = follower;
        for (let number = 0; number < 4 * LOG; number++) {
          void leader.propose({ ...put("key"), value: VALUE });
          await trio.pass(100);
        }
        await trio.pass(3_000);
        void follower.propose(put("key")).catch(() => undefined);
        if (runnable.acceptsAnywhere !== true) expect(follower.pending).toBe(1);
        await trio.pass(100);
        const { lastIndex } = follower.view;
        trio.slow = null;
        trio.applyOne();
        await turn();
        expect(follower.view.lastIndex).toBeGreaterThan(lastIndex);
      });

      test("a slow follower that the quorum needs sets the pace, and the leader stays", async () => {
        const { trio, leader, follower, third, load, count, recover } = await started();
        const { term, leader: id } = leader.view;
        trio.slow = follower;
        trio.cutOff = third;
        expect(await load(leader)).toBeLessThanOrEqual(UNAPPLIED_MAX);
        expect(count("tooManyRequests")).toBeGreaterThan(PUTS / 10);
        expect([leader.view, follower.view]).toMatchObject(Array(2).fill({ term, leader: id }));
        await recover(leader);
      });

      test("the clients of a fast follower don't fill the log of a slow leader", async () => {
        const { trio, leader, follower, load, count, recover } = await started();
        trio.slow = leader;
        expect(await load(follower)).toBeLessThanOrEqual(UNAPPLIED_MAX);
        // With paxos-rounds, the two fast members go on without it.
        expect(count(runnable.acceptsAnywhere ? "ok" : "tooManyRequests")).toBeGreaterThan(PUTS / 3);
        await recover(follower);
      });

      test("after a stall, a load that did no harm before is accepted again", async () => {
        const { trio, leader } = await started(0);
        trio.slow = leader;
        let [free, failed] = [20, 0];
        // Each command waits for two thirds of the timeout.
        const failures = async (ms: number, isStalled = false) => {
          failed = 0;
          for (let left = ms; left > 0; left -= 100) {
            for (; free > 0; free--) {
              const written = leader.propose({ ...put("key"), value: VALUE.repeat(2) });
              void written.catch(() => (failed += 1)).then(() => (free += 1));
            }
            if (!isStalled) trio.applyOne();
            await trio.pass(100);
          }
          return failed;
        };
        expect(await failures(4_000)).toBe(0);
        // More than the timeouts of all clients.
        expect((await failures(2_000, true)) + (await failures(10_000))).toBeGreaterThan(100);
        expect(await failures(3_000)).toBe(0);
      });

      test("an overload ends although the log ends with entries of the protocol itself", async () => {
        const { trio, leader, follower, third } = await started();
        const write = (value: string) => leader.propose({ ...put("key"), value }).catch((error: unknown) => error);
        trio.slow = leader;
        for (let number = 0; number < 2 * OVERDUE; number++) void write(VALUE);
        await trio.pass(3_000);
        // Reads are entries with paxos-rounds, and changes of the members with others.
        void follower.linearize();
        const { voters } = leader.view;
        leader.changeMembership(
          voters.filter((_, at) => trio.members[at] !== third),
          [],
        );
        await trio.pass(500);
        trio.slow = null;
        trio.applyOne();
        const [refused, revoked] = [write("v"), leader.propose({ type: "leaseRevoke", id: "1" })];
        await trio.pass(2_000);
        expect([await refused, await revoked]).toMatchObject([
          { fault: "tooManyRequests" },
          { error: "leaseNotFound" },
        ]);
        const written = write("v");
        await trio.pass(100);
        expect(await written).toMatchObject({ ok: true });
      });

      test("a slow leader refuses the commands of its own clients", async () => {
        const { trio, leader, load, count, recover } = await started();
        trio.slow = leader;
        expect(await load(leader)).toBeLessThanOrEqual(UNAPPLIED_MAX);
        expect(count("tooManyRequests")).toBeGreaterThan(PUTS / 3);
        await recover(leader);
      });
    });
  });
}
