import { log } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { paxosRoundsRunnable } from "../protocols/paxos-rounds.ts";
import type { PaxosRounds } from "../protocols/paxos-rounds.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import type { Checkpoint } from "../storage/index.ts";
import { revisionOf } from "../store/index.ts";
import { needsCommand, READ_BYTES } from "./logged-reads.ts";
import { ReplicatedStore } from "./replication.ts";
import { StateSaver } from "./state-saver.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { IDLE, put, setup, turn } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

type Durable = PaxosRounds["durable"];

test.each([
  // A large log is cut early if all members have it.
  [{ logBytes: 300 * READ_BYTES, logCommands: Infinity }, 10],
  [{ logBytes: Infinity, logCommands: 300 }, 4],
])("reads alone keep the logs of paxos-rounds short, and change nothing in the store: %o", async (limits, cutsMax) => {
  const logs = new Map<string, { readonly longest: number; readonly cuts: Set<number> }>();
  const runnable: typeof paxosRoundsRunnable = {
    ...paxosRoundsRunnable,
    view(config, state) {
      const { before } = state.durable.log;
      const { longest = 0, cuts = new Set<number>() } = logs.get(config.self) ?? {};
      const length = log.lastIndex(state.durable.log) - before;
      logs.set(config.self, { longest: Math.max(length, longest), cuts: cuts.add(before) });
      return paxosRoundsRunnable.view(config, state);
    },
  };
  const trio = new Trio(runnable, { ...limits, requestTimeoutMs: 5_000 });
  onTestFinished(() => trio.stop());
  const [leader, reader] = await trio.led();
  await leader.propose(put("key"));
  const [revision, begin] = [revisionOf(leader.store), leader.view.commitIndex];
  for (let reads = 0; reads < 1_050; reads++) {
    await reader.linearize();
    // The log is kept for a member until its heartbeat tells how far it is.
    if (reads % 50 === 0) await trio.pass(setup.heartbeatMs);
  }
  await trio.pass(1_000);
  // The leader adds a command after each hundred.
  expect(leader.view.commitIndex - begin).toBe(1_060);
  expect(logs.size).toBe(3);
  for (const { longest, cuts } of logs.values()) {
    expect(longest).toBeLessThan(550);
    expect(cuts.size).toBeLessThanOrEqual(cutsMax);
  }
  expect(trio.members.map(({ store }) => revisionOf(store))).toEqual([revision, revision, revision]);
});

/** A member without others, whose log is not cut. */
function alone(durable: Durable, checkpoint: Checkpoint | null, mayLog = () => true) {
  const disk = { durable, checkpoint };
  const store = new ReplicatedStore<PaxosRounds>({
    ...IDLE,
    runnable: { ...paxosRoundsRunnable, peers: () => [{ node: setup.self, match: 0, isActive: true }] },
    protocol: paxosRoundsRunnable.protocol,
    setup,
    origin: "o",
    durable,
    write: async (written) => void (disk.durable = written),
    storage: { ...IDLE.storage, checkpoint, save: async (saved) => void (disk.checkpoint = saved) },
    send: () => undefined,
    compaction: { commands: 100, bytes: Infinity, kept: 1, changedBytes: Infinity },
    clock: new FakeClock(),
    listener: { ...QUIET_LISTENER, mayLog },
  });
  onTestFinished(() => store.stop());
  store.begin();
  return { store, disk };
}

const EMPTY = paxosRoundsRunnable.protocol.initial(paxosRoundsRunnable.config(setup));

test("a start counts the reads that are in the log before its saved state", async () => {
  const { store, disk } = alone(EMPTY, null);
  for (let reads = 0; reads < 110; reads++) await store.linearize();
  store.stop();
  const counted = vi.spyOn(StateSaver.prototype, "onLoggedReads");
  onTestFinished(() => counted.mockRestore());
  alone(disk.durable, disk.checkpoint);
  expect(disk.checkpoint?.applied).toBeGreaterThan(100);
  expect(counted.mock.calls).toEqual([[(disk.checkpoint?.applied ?? 0) - 1]]);
});

test("a command that fails is tried again", async () => {
  let tries = 0;
  const { store } = alone(EMPTY, null, () => ++tries > 1);
  for (let reads = 0; reads < 110; reads++) await store.linearize();
  await turn();
  expect([tries, store.applied > 100]).toEqual([2, true]);
});

test.each([
  [4_999, 100_000, Infinity, false],
  [5_000, 100_000, Infinity, true],
  [500, 100_000, 10_000 * READ_BYTES, true],
  [99, 1, Infinity, false],
])("%i reads with limits of %i commands and %d bytes need a command: %s", (reads, commands, bytes, isNeeded) => {
  expect(needsCommand(reads, { commands, bytes, kept: 0.05, changedBytes: Infinity })).toBe(isNeeded);
});
