import { log, nodeId } from "@quorate/core";
import type { Raft, State } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { paxosRoundsRunnable } from "../protocols/paxos-rounds.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { isUpkeep, Overload, OVERDUE_BYTES } from "./overload.ts";
import { own, Rig } from "./testing/proposals-rig.ts";
import { initial, put, setup } from "./testing/replication-rig.ts";

const TIMEOUT_MS = 1_000;

/**
 * A log of so many commands, which together are twice as large as what may be overdue. The function lets time pass with a look every
 * 20 ms, and returns how many of 100 new lots are accepted then.
 */
function watched(count: number) {
  const config = raftRunnable.config(setup);
  const entry = { type: "command", term: 1, command: "v".repeat((2 * OVERDUE_BYTES) / count) } as const;
  const durable = { ...initial, log: log.append(initial.log, Array(count).fill(entry)) };
  const state: State<Raft> = { ...raftRunnable.protocol.start(config, initial).state, durable };
  const overload = new Overload(raftRunnable, config, TIMEOUT_MS);
  let now = 0;
  return (ms: number, applied: number, lastIndex: number, lot = 1): number => {
    for (const end = now + ms; now < end; now += 20) overload.look(now, state, applied, lastIndex);
    return Array.from({ length: 100 }).filter(() => overload.admits(lot)).length;
  };
}

test.each([4, 4_096])("%i commands are an overload just before their timeout", (count) => {
  const after = watched(count);
  expect(after(800, 0, count)).toBe(100);
  expect(after(20, 0, count)).toBe(0);
});

test("much that is overdue is an overload, however much was applied just now", () => {
  const after = watched(100);
  after(800, 0, 100);
  expect(after(20, 50, 100)).toBe(0);
});

test("recent commands don't count, however old the one before them is", () => {
  const after = watched(4);
  expect(after(5_000, 0, 1)).toBe(100);
  expect(after(800, 0, 4)).toBe(100);
  expect(after(20, 0, 4)).toBe(0);
});

test("entries that were done stay so, although the index of the last applied command is lower", () => {
  const after = watched(4);
  after(20, 4, 4);
  expect(after(2_000, 0, 4)).toBe(100);
});

test("entries that have replaced old ones are new", () => {
  const after = watched(4);
  after(700, 0, 4);
  after(20, 0, 0);
  expect(after(800, 0, 4)).toBe(100);
});

test("afterwards so many commands may wait as were applied of late, until none was refused for a timeout", () => {
  const after = watched(100);
  expect(after(2_000, 0, 100)).toBe(0);
  expect(after(900, 90, 100)).toBe(0);
  expect(after(20, 97, 100)).toBe(4);
  expect(after(20, 97, 100, 2)).toBe(2);
  expect(after(900, 99, 100)).toBe(0);
  expect(after(900, 99, 100)).toBe(0);
  expect(after(1_000, 99, 100)).toBe(100);
});

test("an overload ends at once when nothing waits, so that clients who have backed off are not refused again", () => {
  const after = watched(4);
  expect(after(2_000, 0, 4)).toBe(0);
  expect(after(20, 4, 4)).toBe(100);
});

test("with paxos-rounds, the undelivered commands of other members take room too", () => {
  const config = paxosRoundsRunnable.config(setup);
  const { durable, volatile } = paxosRoundsRunnable.protocol.start(
    config,
    paxosRoundsRunnable.protocol.initial(config),
  ).state;
  const waiting = (from: string, count: number, command: string) => {
    return { from: nodeId(from), life: 1, first: 1, contents: Array(count).fill({ type: "command", command }) };
  };
  const overload = new Overload(paxosRoundsRunnable, config, TIMEOUT_MS);
  const look = (now: number, done: number, ...undelivered: ReturnType<typeof waiting>[]) =>
    overload.look(now, { durable, volatile: { ...volatile, undelivered } }, done, done);
  for (const now of [0, 800]) look(now, 0, waiting(setup.self, 1, "v".repeat(OVERDUE_BYTES)));
  expect(overload.admits(1)).toBe(false);
  look(900, 10, waiting(setup.self, 2, "v"), waiting("other", 5, "v"));
  expect(Array.from({ length: 10 }).filter(() => overload.admits(1))).toHaveLength(10 - 2 - 5);
});

test("leases still end, and operators can still change the members", () => {
  expect(isUpkeep({ type: "leaseExpire", id: "1", term: 1, grant: 1 })).toBe(true);
  expect(isUpkeep({ type: "leaseRevoke", id: "1" })).toBe(true);
  expect(isUpkeep({ type: "memberRemove", id: "1" })).toBe(true);
  expect(isUpkeep(put("key"))).toBe(false);
  const session = { type: "sessionRequest", client: "1", sequence: 1, acknowledged: 0 } as const;
  expect(isUpkeep({ ...session, command: { type: "leaseRevoke", id: "1" } })).toBe(true);
  expect(isUpkeep({ ...session, command: put("key") })).toBe(false);
});

describe("proposals", () => {
  test("a leader refuses its own commands and those of others, except upkeep", async () => {
    const rig = Object.assign(new Rig(), { isOverloaded: true });
    const of = (number: number, command: string) => ({ origin: "other/1", number, command });
    await expect(rig.proposals.propose("a")).rejects.toMatchObject({ fault: "tooManyRequests" });
    expect(await rig.proposals.takeForwarded([of(1, "upkeep"), of(2, "b")])).toMatchObject({ type: "refused" });
    void rig.proposals.propose("upkeep");
    void rig.proposals.takeForwarded([of(1, "upkeep")]);
    expect(rig.proposals.gather(true)).toEqual([own(1, "upkeep"), of(1, "upkeep")]);
  });

  test("a follower passes that refusal on to its clients, and sends the upkeep again, alone", async () => {
    const [rig, leading] = [new Rig(), Object.assign(new Rig(), { isOverloaded: true })];
    const refused = rig.proposals.propose("a");
    void rig.proposals.propose("upkeep");
    rig.proposals.gather(false);
    for (const { commands, verdict } of rig.forwarded) verdict.resolve(await leading.proposals.takeForwarded(commands));
    await expect(refused).rejects.toMatchObject({ fault: "tooManyRequests" });
    void rig.proposals.propose("b");
    rig.clock.advance(10);
    rig.proposals.gather(false);
    expect(rig.forwarded.slice(1).map(({ commands }) => commands)).toEqual([[own(2, "upkeep")], [own(3, "b")]]);
  });

  test("a forwarded lot counts with all its commands", () => {
    const rig = new Rig();
    void rig.proposals.takeForwarded([1, 2, 3].map((number) => ({ origin: "other/1", number, command: "a" })));
    expect(rig.asked).toEqual([3]);
  });

  test("lots that a slow disk has kept waiting are refused when more come, and never handed over", async () => {
    const { proposals, clock } = new Rig();
    const lots = [1, 2, 3].map((number) => [{ origin: "other/1", number, command: "a" }]);
    const [first] = lots.map((lot) => (clock.advance(400), proposals.takeForwarded(lot)));
    expect(proposals.gather(true)).toEqual(lots.slice(1).flat());
    expect(await first).toEqual({ type: "refused", reason: "overloaded" });
  });
});
