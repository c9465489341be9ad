/** With paxos-rounds a member that lags asks any other, so none may cut its log early while one lacks entries. */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { paxosRoundsRunnable as runnable } from "../protocols/paxos-rounds.ts";
import type { PaxosRounds } from "../protocols/paxos-rounds.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { put } from "../store/testing/requests.ts";
import { ReplicatedStore } from "./replication.ts";
import { StateSaver } from "./state-saver.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { IDLE, setup as alone } from "./testing/replication-rig.ts";

const voters = ["a1", "a2", "a3"].map((end) => nodeId(end.padStart(16, "0")));

/** How many members have cut their log after so many commands, 300 of which fill it. The third gets no messages for the first `missed`. */
async function cutting(commands: number, missed: number): Promise<number> {
  const clock = new FakeClock();
  const stores = new Map<NodeId, ReplicatedStore<PaxosRounds>>();
  const cut = new Set<NodeId>();
  let count = 0;
  for (const self of voters) {
    const setup = { ...alone, self, voters };
    const store = new ReplicatedStore<PaxosRounds>({
      ...IDLE,
      runnable,
      protocol: runnable.protocol,
      setup,
      origin: self,
      durable: runnable.protocol.initial(runnable.config(setup)),
      write: ({ snapshot }) => {
        if (snapshot !== null) cut.add(self);
        return Promise.resolve();
      },
      send: (to, message) => {
        if (count >= missed || to !== voters[2]) setImmediate(() => stores.get(to)?.receive(self, message));
      },
      compaction: { commands: Infinity, bytes: 300_000, kept: 0.05, changedBytes: Infinity },
      clock,
      listener: QUIET_LISTENER,
    });
    stores.set(self, store);
  }
  for (const store of stores.values()) store.begin();
  const [first] = stores.values();
  for (; count < commands; count++) {
    const progress = { isApplied: false };
    void first?.propose(put("key", "v".repeat(1_000))).then(() => (progress.isApplied = true));
    while (!progress.isApplied) {
      clock.advance(5);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  for (const store of stores.values()) store.stop();
  return cut.size;
}

test("all members cut a log of large commands early if all have them", async () => {
  expect(await cutting(100, 0)).toBe(3);
});

test("no member does while another one lacks them, since each cut would make its snapshot begin again", async () => {
  expect(await cutting(100, 100)).toBe(0);
});

test("a member notes that it sends its snapshot", async () => {
  const onChunkSent = vi.spyOn(StateSaver.prototype, "onChunkSent");
  onTestFinished(() => onChunkSent.mockRestore());
  await cutting(100, 0);
  expect(onChunkSent).not.toHaveBeenCalled();
  await cutting(800, 700);
  expect(onChunkSent).toHaveBeenCalled();
});
