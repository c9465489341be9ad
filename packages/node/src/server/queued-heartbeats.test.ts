import { setImmediate as nextTurn } from "node:timers/promises";
import { log, nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { multiPaxosRunnable } from "../protocols/multi-paxos.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { HeldTimers } from "./held-timers.ts";
import { QueuedHeartbeats } from "./queued-heartbeats.ts";

function started(receivingMs: number) {
  const clock = new FakeClock();
  const queued = new QueuedHeartbeats<Signature>({
    takeover: {
      givesUpFor: (timer) => (timer === "heartbeat" ? [nodeId("b")] : []),
      missesLeader: (timer) => timer === "silence",
    },
    setup: { heartbeatMs: 100, electionMs: 1_000 },
    lines: {
      arrived: () => new Promise((resolve) => clock.alarm(clock.now() + 8_000, resolve)),
      receivingMs: () => receivingMs,
    },
    clock,
  });
  queued.onLeaderHeard();
  return async (timer: string, afterMs: number): Promise<boolean> => {
    clock.advance(afterMs);
    await nextTurn();
    return queued.holds(timer, { durable: null, volatile: null });
  };
}

test("a leader gives up one election timeout after its messages have arrived", async () => {
  const holds = started(0);
  for (const ms of [0, 8_000, 999]) expect(await holds("heartbeat", ms)).toBe(true);
  expect(await holds("heartbeat", 1)).toBe(false);
});

test("a leader that had no reason to give up in between waits again", async () => {
  const holds = started(0);
  await holds("heartbeat", 0);
  await holds("other", 8_000);
  expect(await holds("heartbeat", 5_000)).toBe(true);
});

test.each([
  { bytes: 20_000, delivered: 0, silent: [9, 9], waits: true },
  { bytes: 3_000, delivered: 0, silent: [9, 9], waits: false },
  { bytes: 20_000, delivered: 1, silent: [9, 9], waits: false },
  { bytes: 20_000, delivered: 2, silent: [9, 9], waits: false },
  { bytes: 20_000, delivered: 0, silent: [9, 8], waits: false },
])("a leader of Multi-Paxos only waits for large values of earlier ones: %j", ({ bytes, delivered, silent, waits }) => {
  const value = { type: "command", ballot: 1, command: "x".repeat(bytes) };
  const progress = ["b", "c"].map((node, at) => ({ node, silent: silent[at] }));
  const state = {
    durable: { log: log.append(log.emptyLog(), [value, value, value]) },
    volatile: { delivered, groups: [{ nodes: ["a", "b", "c"] }], role: { type: "leader", beginning: 1, progress } },
  };
  const missed = multiPaxosRunnable.takeover?.givesUpFor("heartbeat", state as never, {
    heartbeatMs: 100,
    electionMs: 1_000,
  });
  expect(missed).toEqual(waits ? ["b", "c"] : []);
});

test.each([
  [99, 1_000, false],
  [100, 29_999, true],
  [100, 30_000, false],
])("a follower waits for a message of %i ms after %i ms of silence: %s", async (receivingMs, silentMs, isHeld) => {
  expect(await started(receivingMs)("silence", silentMs)).toBe(isHeld);
});

test.each([
  ["leader", true],
  ["other", false],
])("a message from %s lets a follower wait: %s", (from, isHeld) => {
  const timers = new HeldTimers<Signature>({
    runnable: { takeover: { givesUpFor: () => [], missesLeader: () => true } },
    setup: { heartbeatMs: 100, electionMs: 1_000 },
    lines: { arrived: () => Promise.resolve(), receivingMs: () => 100 },
    clock: new FakeClock(),
    tellSlow: () => {},
    onStretch: () => {},
  });
  timers.onHeard(nodeId(from), nodeId("leader"));
  expect(timers.holds("silence", { durable: null, volatile: null })).toBe(isHeld);
});
