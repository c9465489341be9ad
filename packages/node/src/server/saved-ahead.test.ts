/** A member ends right after it has saved its state, with each protocol. Its log on the disk may lack the last applied commands then. */

import { log } from "@quorate/core";
import { expect, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { inFolder, open } from "../storage/harness.ts";
import { openStorage } from "../storage/index.ts";
import { ReplicatedStore } from "./replication.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { IDLE, put, setup, turn } from "./testing/replication-rig.ts";

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    /** One life of a member without others. Resolves with the revisions at its start and at its end. */
    async function live(directory: string, key: string) {
      const identity = { clusterId: "c", memberId: "m" };
      const storage = await openStorage({ directory, identity, layout: runnable.layout, sync: false });
      const durable = storage.durable ?? runnable.protocol.initial(runnable.config(setup));
      await storage.write(durable);
      const clock = new FakeClock();
      const member = new ReplicatedStore({
        ...IDLE,
        runnable,
        protocol: runnable.protocol,
        setup,
        origin: key,
        durable,
        write: (state, committed) => storage.write(state, committed),
        storage,
        send: () => undefined,
        // The state is saved after each command, and the log is never cut.
        compaction: { commands: 1, bytes: Infinity, kept: 1_000, changedBytes: Infinity },
        clock,
        listener: QUIET_LISTENER,
      });
      const atStart = member.store.revision;
      member.begin();
      for (; member.view.leader === null; await turn()) clock.advance(setup.heartbeatMs);
      await member.propose(put(key));
      while (storage.checkpoint?.applied !== member.applied) await turn();
      member.stop();
      await storage.close();
      return [atStart, member.store.revision];
    }

    test(`with ${runnable.name} it starts again, and applies each command once`, async () => {
      await inFolder(async (directory) => {
        expect(await live(directory, "a")).toEqual([1, 2]);
        expect(await live(directory, "b")).toEqual([2, 3]);
        expect(await live(directory, "c")).toEqual([3, 4]);
      });
    });
  });
}

test("in other formats, a state beyond the log shows that entries were lost", async () => {
  await inFolder(async (directory) => {
    const storage = await open(directory);
    await storage.write({ head: null, entries: log.emptyLog(), snapshot: null });
    await storage.save({ applied: 1, chunks: ["state"] });
    await storage.close();
    await expect(open(directory)).rejects.toThrow("is of entry 1, but the log ends with 0");
  });
});
