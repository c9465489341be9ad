/** A member that was cut off catches up over a poor line while a client writes, with each protocol: soon, and with few copies. */

import { describe, expect, onTestFinished, test } from "vitest";
import { UNDER_WAY } from "../protocols/flow.ts";
import { protocols } from "../protocols/index.ts";
import { put } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

const MISSED_BYTES = 12_000_000;
const SHORT_LOG = 1_000_000;

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    describe(`with ${runnable.name}, and 200 ms for a round trip`, () => {
      async function returned({ logBytes = SHORT_LOG, valueBytes = 30_000, bytesPerSecond = Infinity }) {
        const trio = new Trio(runnable, { logBytes, requestTimeoutMs: 1_000_000 });
        onTestFinished(() => trio.stop());
        const [leader, , lagging] = await trio.led();
        const write = (key: string, value = "v") => void leader.propose({ ...put(key), value }).catch(() => undefined);
        const miss = async (prefix: string, bytes: number, ms = 4_000) => {
          trio.cutOff = lagging;
          await trio.pass(ms);
          const value = "v".repeat(valueBytes);
          for (let done = 0; done < bytes; done += valueBytes) {
            write(`${prefix}${done}`, value);
            if (done % 300_000 < valueBytes) await trio.pass(50);
          }
          await trio.pass(1_000);
          trio.heal();
        };
        await trio.pass(1_000);
        const { term } = leader.view;
        await miss("first", MISSED_BYTES);
        trio.backsUp = true;
        trio.lines.far = { member: trio.idOf(lagging), delayMs: 100 };
        trio.lines.bytesPerSecond = bytesPerSecond;
        const halfway = async () => {
          while (trio.bytes < MISSED_BYTES / 2) await trio.pass(50);
        };
        const expectCurrent = async ({ seconds = 0, copies = 0, copiesMin = 0.9 }) => {
          for (let left = seconds; left > 0; left--) {
            write("steady");
            await trio.pass(1_000);
            const underWay = trio.bytes - (seconds - left + 1) * bytesPerSecond;
            expect(underWay).toBeLessThan(UNDER_WAY.chunkBytesInflightMax + valueBytes + 100_000);
          }
          expect(lagging.store.revision).toBe(leader.store.revision);
          expect(trio.bytes / MISSED_BYTES).toSatisfy((times) => times > copiesMin && times < copies);
          expect(leader.view.term).toBe(term);
        };
        return { trio, leader, miss, halfway, expectCurrent };
      }

      test("it gets the log", async () => {
        const { expectCurrent } = await returned({ logBytes: Infinity });
        await expectCurrent({ seconds: 4, copies: 1.1 });
      });

      test("it gets a snapshot of 400 chunks", async () => {
        const { expectCurrent } = await returned({});
        await expectCurrent({ seconds: 3, copies: 1.1 });
      });

      test.for([30_000, 1_000_000])("a line that needs 30 s carries values of %i bytes once", async (valueBytes) => {
        const { expectCurrent } = await returned({ valueBytes, bytesPerSecond: MISSED_BYTES / 30 });
        await expectCurrent({ seconds: 37, copies: 1.1 });
      });

      // Multi-Paxos counts from the last chunk that it has sent, and leaves the rest to the transport.
      test.skipIf(runnable.name === "multi-paxos")(
        "the protocol itself repeats no chunks while they arrive",
        async () => {
          const { trio, expectCurrent } = await returned({ bytesPerSecond: MISSED_BYTES / 30 });
          trio.backsUp = false;
          await expectCurrent({ seconds: 37, copies: 1.1 });
        },
      );

      test("lost chunks are sent again at once", async () => {
        const { trio, leader, halfway, expectCurrent } = await returned({});
        await halfway();
        await trio.mute(leader, 300);
        await expectCurrent({ seconds: 2, copies: 1.1 });
      });

      test.for([4_000, 25_000])("after a break of %i ms, the transfer goes on where it was", async (ms) => {
        const { trio, miss, halfway, expectCurrent } = await returned({});
        await halfway();
        await miss("second", 1.2 * SHORT_LOG, ms);
        trio.bytes = 0;
        // The second half, the new commands, and perhaps the chunks whose answers were lost.
        await expectCurrent({ seconds: 4, copies: 0.95, copiesMin: 0 });
      });

      test("after a long break, it does not get an outdated snapshot from the start", async () => {
        const { trio, miss, halfway, expectCurrent } = await returned({});
        await halfway();
        await miss("second", 2.2 * SHORT_LOG, 32_000);
        trio.bytes = 0;
        // Multi-Paxos sends the rest of the first snapshot. Both in full would be 2.2 copies.
        await expectCurrent({ seconds: 4, copies: runnable.name === "multi-paxos" ? 2.1 : 1.9 });
      });
    });
  });
}
