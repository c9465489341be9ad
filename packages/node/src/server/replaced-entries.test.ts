/** A start applies the log up to the stored commit index. So that index must never be stored with an older log. */

import { nodeId } from "@quorate/core";
import type { Raft } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { raftRunnable } from "../protocols/raft.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { inFolder } from "../storage/harness.ts";
import { openStorage } from "../storage/index.ts";
import { JournaledDatabase } from "../storage/journal/journaled.ts";
import { initial, nothing, open, put, self, setup, turn } from "./testing/replication-rig.ts";

const [first, second] = [nodeId("b"), nodeId("c")];
const five = { ...setup, voters: [self, first, second, nodeId("d"), nodeId("e")] };
const options = { identity: { clusterId: "c", memberId: "m" }, layout: raftRunnable.layout, sync: false };
const heartbeat = { type: "appendEntries", cluster: "c", prevLogIndex: 0, prevLogTerm: 0, entries: [], round: 0 };

test("a member with a slow disk does not apply a replaced entry after a crash", () =>
  inFolder(async (directory) => {
    const storage = await openStorage({ ...options, directory });
    const clock = new FakeClock();
    let written = storage.write(initial);
    let hasCrashed = false;
    const write = (state: Raft["durable"], committed: number): Promise<void> =>
      hasCrashed ? new Promise(nothing) : (written = storage.write(state, committed));
    const member = open({ clock, setup: five, commandsMax: 100, write, settle: (upTo) => storage.settle(upTo) });
    const pause = async (): Promise<void> => {
      await turn();
      clock.advance(2 * setup.heartbeatMs);
      await turn();
    };
    member.begin();

    // The first leader commits its no-op, but not the put. Storing that commit index takes long.
    const command = { origin: "b", number: 1, command: put("replaced") };
    const entries = [
      { type: "noop", term: 1 },
      { type: "command", term: 1, command },
    ];
    member.receive(first, { ...heartbeat, term: 1, entries, leaderCommit: 0 });
    await turn();
    await written;
    let resume = nothing;
    const slow = vi.spyOn(JournaledDatabase.prototype, "endEarly");
    onTestFinished(() => slow.mockRestore());
    slow.mockImplementationOnce(() => new Promise((resolve) => (resume = resolve)));
    member.receive(first, { ...heartbeat, term: 1, leaderCommit: 1 });
    await pause();
    await expect.poll(() => slow.mock.calls.length).toBe(1);

    // The new term waits for the disk, with the old log. Then the second leader replaces the put, and commits.
    const next = { ...heartbeat, term: 2, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 2 };
    member.receive(second, next);
    await turn();
    member.receive(second, { ...next, entries: [{ type: "noop", term: 2 }] });
    await pause();
    expect(member.view.commitIndex).toBe(2);

    hasCrashed = true;
    resume();
    await storage.close();
    member.stop();

    const found = await openStorage({ ...options, directory });
    const { durable, committed } = found;
    await found.close();
    const restarted = open({ clock, setup: five, commandsMax: 100, durable: durable ?? initial, committed });
    restarted.begin();
    await restarted.ready;
    restarted.stop();
    expect({ term: durable?.term, committed, revision: restarted.store.revision }).toEqual({
      term: 2,
      committed: 1,
      revision: 1,
    });
  }));
