import { setImmediate as nextTurn } from "node:timers/promises";
import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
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

test.each([
  [99, 1_000, false],
  [100, 29_999, true],
  [100, 30_000, false],
])("a follower waits for a message of %i ms after %i ms of silence: %s", async (receivingMs, silentMs, isHeld) => {
  expect(await started(receivingMs)("silence", silentMs)).toBe(isHeld);
});
