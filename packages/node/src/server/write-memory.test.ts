/** The commands of all members, the log and the results of writes have limits together, with each protocol. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { MemoryShares } from "../memory.ts";
import { protocols } from "../protocols/index.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { KEPT_BYTES_MIN } from "../store/index.ts";
import { del, get, ifVersion, put, txn } from "../store/testing/requests.ts";
import type { ClientCommand } from "../store/types.ts";
import type { Replication } from "./replication-types.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { Trio } from "./testing/trio-rig.ts";

const VALUE = "v".repeat(100_000);
const long = put("key", VALUE);
const SMALL = { callBytes: 100_000, indexBytes: 100_000 };

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    async function started(shares: Partial<MemoryShares>, logBytes = Infinity) {
      const trio = new Trio(runnable, { logBytes, requestTimeoutMs: 3_000, shares });
      onTestFinished(() => trio.stop());
      const [leader, follower] = await trio.led();
      const ends: string[] = [];
      const write = (at: Replication, command: ClientCommand = long, resultBytes = 0) =>
        at.propose(command, null, resultBytes).then(
          (result) => ends.push(result.ok ? "ok" : result.error),
          (error) => ends.push(error.fault),
        );
      const count = (end: string) => ends.filter((of) => of === end).length;
      return { trio, leader, follower, ends, write, count };
    }

    describe(`with ${runnable.name}`, () => {
      test("under too much load the log stays short, and the commands that go into it end in time", async () => {
        const { trio, leader, write, count } = await started({ unappliedBytes: 5 * VALUE.length });
        trio.slow = leader;
        let most = 0;
        // Three times as many come as are applied.
        for (let round = 0; round < 100; round++) {
          for (let times = 0; times < 3; times++) void write(leader);
          trio.applyOne();
          await trio.pass(100);
          most = Math.max(most, trio.unappliedAt(leader));
        }
        // One more lot goes in while the limit is not reached.
        expect(most).toBeLessThanOrEqual(5 + 21);
        expect(count("ok")).toBeGreaterThan(75);
        expect(count("tooManyRequests")).toBeGreaterThan(100);
      });

      test("a large result takes the room of long commands until it is there, but not of short ones", async () => {
        const { trio, follower, ends, write } = await started({ pendingBytes: 4 * VALUE.length });
        void write(follower, put("a", "1"), 3 * VALUE.length);
        expect(follower.writeBytes).toBeGreaterThan(3 * VALUE.length);
        void write(follower);
        void write(follower, put("b", "1"), VALUE.length);
        for (let times = 0; times < 20; times++) void write(follower, put("c", "v".repeat(3_000)));
        await trio.pass(500);
        expect(ends).toEqual(["tooManyRequests", ...Array(22).fill("ok")]);
        expect(follower.writeBytes).toBe(0);
      });

      test("so does a log that is longer than usual", async () => {
        const { trio, leader, follower, write, count } = await started({ pendingBytes: 450_000 }, 10 * VALUE.length);
        trio.slow = follower;
        for (let times = 0; times < 14; times++) await Promise.all([write(leader), trio.pass(100)]);
        for (let times = 0; times < 4; times++) void write(follower);
        await trio.pass(100);
        expect(count("tooManyRequests")).toBeGreaterThan(1);
      });

      test("a crowd leaves less room for long commands, and for those in the log", async () => {
        const shares = { pendingBytes: 42 * VALUE.length, unappliedBytes: 8 * VALUE.length, callBytes: 1_000 };
        const { trio, leader, write, count } = await started(shares);
        for (const spare of trio.spares) spare.note("crowd", 1_000);
        trio.slow = leader;
        for (let times = 0; times < 20; times++) {
          void write(leader);
          await trio.pass(50);
        }
        // One is applied, and ten are a quarter of the limit.
        expect(count("tooManyRequests")).toBe(9);
        expect(trio.unappliedAt(leader)).toBeLessThanOrEqual(3);
      });

      test.skipIf(runnable.acceptsAnywhere)("the others divide what a leader may hold of their commands", async () => {
        const { trio, leader, write } = await started({ forwardedBytes: 10 * VALUE.length });
        const taken = vi.spyOn(leader, "takeForwarded");
        trio.slow = leader;
        for (let times = 0; times < 15; times++) {
          for (const member of trio.members) if (member !== leader) void write(member);
          await trio.pass(50);
        }
        // One more is applied at once.
        expect(taken.mock.calls.flatMap(([commands]) => commands)).toHaveLength(10 + 1);
      });

      test.skipIf(runnable.acceptsAnywhere)(
        "a leader with a crowd holds fewer long ones, and all short ones",
        async () => {
          const { trio, leader, follower, write, count } = await started({ forwardedBytes: 20 * VALUE.length });
          trio.spares[trio.members.indexOf(leader)]?.note("crowd", Infinity);
          let flush = (): void => undefined;
          trio.flushes.set(leader, new Promise((resolve) => (flush = resolve)));
          for (const command of [put("a", "1"), ...Array(8).fill(long), put("b", "1")]) {
            void write(follower, command);
            await trio.pass(20);
          }
          flush();
          await trio.pass(500);
          expect([count("ok"), count("tooManyRequests")]).toEqual([2 + 5, 3]);
        },
      );

      test.skipIf(runnable.acceptsAnywhere)("also the short ones that are sent together with long ones", async () => {
        const { trio, leader, follower, write, count } = await started({ forwardedBytes: 20 * VALUE.length });
        trio.spares[trio.members.indexOf(leader)]?.note("crowd", Infinity);
        let flush = (): void => undefined;
        trio.flushes.set(leader, new Promise((resolve) => (flush = resolve)));
        const short: Promise<unknown>[] = [];
        for (let times = 0; times < 20; times++) {
          void write(follower, long);
          short.push(follower.propose(put("a", "1")).then(() => "ok", String));
          await trio.pass(20);
        }
        flush();
        await trio.pass(500);
        expect(count("tooManyRequests")).toBeGreaterThan(5);
        expect(await Promise.all(short)).toEqual(Array(20).fill("ok"));
      });

      test.skipIf(runnable.acceptsAnywhere)("a transaction is judged again after the writes before it", async () => {
        const { trio, leader, follower, ends, write } = await started({});
        const compare = Array.from({ length: 10_000 }, () => ifVersion("k", 1, "l"));
        for (const at of [leader, follower]) {
          for (let key = 0; key < 10; key++) void write(at, put(`k/${ends.length}/${key}`, VALUE));
          void write(at, txn([put("a", "1")], [], compare));
          await trio.pass(500);
          void write(at, { type: "deleteRange", key: "k", rangeEnd: "l", prevKv: false });
          await trio.pass(500);
          expect(ends.slice(-12)).toEqual([...Array(10).fill("ok"), "tooManyRequests", "ok"]);
        }
      });

      test.skipIf(runnable.transferLeadership === null)("also after those of a former leader", async () => {
        const { trio, leader, follower, ends, write } = await started({});
        trio.slow = follower;
        for (let key = 0; key < 10; key++) void write(leader, put(`k/${key}`, VALUE));
        await trio.pass(500);
        leader.transferLeadership(trio.idOf(follower));
        await trio.pass(500);
        expect(follower.view.leader).toBe(trio.idOf(follower));
        const compare = Array.from({ length: 10_000 }, () => ifVersion("k", 1, "l"));
        void write(follower, txn([put("a", "1")], [], compare));
        await trio.pass(200);
        trio.slow = null;
        trio.applyOne();
        await trio.pass(500);
        expect(ends).toEqual([...Array(10).fill("ok"), "tooManyRequests"]);
      });
    });
  });
}

test("the index and the answers of sessions lower the limits of every member", async () => {
  const trio = new Trio(raftRunnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000, shares: SMALL });
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  const send = async (command: ClientCommand) => (await Promise.all([leader.propose(command), trio.pass(200)]))[0];
  const areLowered = () => trio.spares.map((spare) => spare.of(1) < 1);
  await send(put("a", "v".repeat(7_000)));
  expect(areLowered()).toEqual([false, false, false]);
  for (let key = 0; key < 10; key++) await send(put(`k${key}`.padEnd(20_000), ""));
  expect(areLowered()).toEqual([true, true, true]);
  const { revision } = await send(del("k", "l"));
  await send({ type: "compact", revision });
  await trio.pass(1_000);
  expect(areLowered()).toEqual([false, false, false]);

  const opened = await send({ type: "sessionOpen", nonce: "1".repeat(16), limits: null });
  const client = opened.ok && opened.value.type === "sessionOpened" ? opened.value.client : "";
  for (let sequence = 1; sequence <= 5; sequence++)
    await send({ type: "sessionRequest", client, sequence, acknowledged: 0, command: txn([put("b", ""), get("a")]) });
  expect(areLowered()).toEqual([true, true, true]);
});

test("so do many leases, until they have ended", async () => {
  const trio = new Trio(raftRunnable, {
    logBytes: Infinity,
    requestTimeoutMs: 1_000_000,
    shares: { callBytes: 4_000 },
  });
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  const ids = Array.from({ length: 12 }, (_, at) => `${at + 1}`);
  const areLowered = () => trio.spares.map((spare) => spare.of(1) < 1);
  await Promise.all([...ids.map((id) => leader.propose({ type: "leaseGrant", id, ttl: 60 })), trio.pass(500)]);
  expect(areLowered()).toEqual([true, true, true]);
  await Promise.all([...ids.map((id) => leader.propose({ type: "leaseRevoke", id })), trio.pass(500)]);
  expect(areLowered()).toEqual([false, false, false]);
});

const names = Array.from({ length: Math.ceil(KEPT_BYTES_MIN / VALUE.length) + 1 }, (_, at) => `k${at}`);

test.each([
  ["a transaction", txn([put("a", "1"), get("k", "l")])],
  ["a deletion", del("k", "l", true)],
])("only the member whose client waits keeps the long answer to %s", async (_, command) => {
  const heard: boolean[][] = [];
  const trio = new Trio(raftRunnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 }, (store) => {
    const own: boolean[] = [];
    heard.push(own);
    store.begin();
    return {
      ...QUIET_LISTENER,
      onApplied: (_, { type }, isOk) => {
        if (type !== "put") own.push(isOk);
      },
    };
  });
  onTestFinished(() => trio.stop());
  const [leader, follower] = await trio.led();
  for (const name of names) await Promise.all([leader.propose(put(name, VALUE)), trio.pass(100)]);
  await Promise.all([follower.propose(command), trio.pass(5_000)]);
  expect(heard).toEqual(trio.members.map((member) => [member === follower]));
  expect(new Set(trio.members.map(({ store }) => store.revision))).toEqual(new Set([names.length + 2]));
});

test("a member counts a long result until it has it", async () => {
  const { trio, memberOf } = wholeMembers(raftRunnable);
  onTestFinished(() => trio.stop());
  const member = memberOf((await trio.led())[0]);
  await Promise.all([member.propose(long), trio.pass(200)]);
  const result = member.propose(txn([put("a", "1"), ...Array.from({ length: 50 }, () => get("key"))]));
  expect(member.writeBytes).toBeGreaterThan(50 * VALUE.length);
  await Promise.all([result, trio.pass(200)]);
  expect(member.writeBytes).toBe(0);
});

test("while results are held, only the member's own transactions wait, and the commands behind them", async () => {
  const trio = new Trio(raftRunnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
  onTestFinished(() => trio.stop());
  const [leader, follower] = await trio.led();
  const release = follower.holdResults();
  await Promise.all([leader.propose(txn([long])), follower.propose(long), trio.pass(200)]);
  const held = Promise.all([follower.propose(txn([long])), follower.propose(long)]);
  await trio.pass(200);
  expect([leader.store.revision, follower.store.revision]).toEqual([5, 3]);
  release();
  await held;
});

test("a transaction is judged after writes that the followers have committed before the leader's disk has them", async () => {
  const trio = new Trio(raftRunnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  await trio.pass(200);
  let flush = (): void => undefined;
  trio.flushes.set(leader, new Promise((resolve) => (flush = resolve)));
  for (let key = 0; key < 10; key++) void leader.propose(put(`k/${key}`, VALUE));
  await trio.pass(200);
  expect([leader.view.commitIndex, leader.store.revision]).toEqual([leader.view.lastIndex, 1]);
  const compare = Array.from({ length: 10_000 }, () => ifVersion("k", 0, "l"));
  const end = leader.propose(txn([put("a", "1")], [], compare)).catch(({ fault }) => fault);
  flush();
  await trio.pass(200);
  expect(await end).toBe("tooManyRequests");
});
