/** A leader on a busy machine, where every turn comes late. */

import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../protocols/index.ts";
import { setup, turn } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

test.each([...protocols])("with %s, a leader sends heartbeats in each turn that comes late", async (_, protocol) => {
  await protocol(async (runnable) => {
    const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 10_000 });
    onTestFinished(() => trio.stop());
    const [leader, ...followers] = await trio.led();
    await trio.pass(setup.electionMs);
    const carry = vi.spyOn(trio.lines, "carry");
    for (let pauses = 0; pauses < 4; pauses++) {
      carry.mockClear();
      trio.clock.pause(0.8 * setup.electionMs);
      for (let times = 0; times < 4; times++) await turn();
      const reached = carry.mock.calls.filter(([from]) => from === trio.idOf(leader)).map(([, to]) => to);
      for (const follower of followers) expect(reached).toContain(trio.idOf(follower));
    }
  });
});
