import type { Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { StalledSnapshot } from "./stalled-snapshot.ts";

test.each([
  ["silence", 899, false],
  ["silence", 900, true],
  ["silence", 29_999, true],
  ["silence", 30_000, false],
  ["heartbeat", 900, false],
])("the timer %s waits after %i ms without a message: %s", (timer, silentMs, isHeld) => {
  const clock = new FakeClock();
  const stalled = new StalledSnapshot<Signature>({
    runnable: { dropsChunks: (due) => due === "silence" },
    setup: { heartbeatMs: 100, electionMs: 1_000 },
    clock,
  });
  stalled.onHeard(false);
  clock.advance(silentMs);
  expect(stalled.holds(timer, { durable: null, volatile: null })).toBe(isHeld);
});
