import { expect, onTestFinished, test } from "vitest";
import { raftRunnable } from "../protocols/raft.ts";
import type { StoreResult } from "../store/types.ts";
import { IDLE_MS, withOwnTime } from "./session-room.ts";
import { Trio } from "./testing/trio-rig.ts";

test("a new session does not expire because the members' clocks differ", async () => {
  const trio = new Trio(raftRunnable, { logBytes: Infinity, requestTimeoutMs: 7_000 });
  onTestFinished(() => trio.stop());
  const [, right, ahead] = await trio.led();
  const results: StoreResult[] = [];
  for (const member of [ahead, right, ahead]) {
    const limits = { now: Date.now() + (member === ahead ? 2 * IDLE_MS : 0), sessionsMax: 1, bytesMax: 1_000 };
    const opened = member.propose({ type: "sessionOpen", nonce: "0123456789abcdef", limits });
    await trio.pass(300);
    results.push(await opened);
  }
  expect(results).toMatchObject([{ ok: true }, { error: "tooManySessions" }, { error: "tooManySessions" }]);
});

test("a command without limits gets no time, since that alone would be invalid", () => {
  const command = { type: "sessionOpen", nonce: "0123456789abcdef", limits: null } as const;
  expect(withOwnTime({ origin: "a", number: 1, command }).command).toEqual(command);
});
