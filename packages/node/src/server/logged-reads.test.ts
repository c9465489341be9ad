import { log } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { paxosRoundsRunnable } from "../protocols/paxos-rounds.ts";
import { revisionOf } from "../store/index.ts";
import { needsCommand, READ_BYTES } from "./logged-reads.ts";
import { put } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

test("reads alone keep the logs of paxos-rounds short, and change nothing in the store", async () => {
  const longest = new Map<string, number>();
  const runnable: typeof paxosRoundsRunnable = {
    ...paxosRoundsRunnable,
    view(config, state) {
      const length = log.lastIndex(state.durable.log) - state.durable.log.before;
      longest.set(config.self, Math.max(length, longest.get(config.self) ?? 0));
      return paxosRoundsRunnable.view(config, state);
    },
  };
  const trio = new Trio(runnable, { logBytes: 200 * READ_BYTES, requestTimeoutMs: 5_000 });
  onTestFinished(() => trio.stop());
  const [leader, reader] = await trio.led();
  await leader.propose(put("key"));
  const revision = revisionOf(leader.store);
  for (let reads = 0; reads < 1_000; reads++) await reader.linearize();
  expect(longest.size).toBe(3);
  expect(Math.max(...longest.values())).toBeLessThan(500);
  expect(trio.members.map(({ store }) => revisionOf(store))).toEqual([revision, revision, revision]);
});

test.each([
  [4_999, 100_000, Infinity, false],
  [5_000, 100_000, Infinity, true],
  [500, 100_000, 10_000 * READ_BYTES, true],
  [99, 1, Infinity, false],
])("%i reads with limits of %i commands and %d bytes need a command: %s", (reads, commands, bytes, isNeeded) => {
  expect(needsCommand(reads, { commands, bytes, kept: 0.05, changedBytes: Infinity })).toBe(isNeeded);
});
