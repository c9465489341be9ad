/** The quorum needs a line that takes several election timeouts for one value, with each protocol. The value has to be chosen all the same. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../protocols/index.ts";
import type { Replication } from "./replication-types.ts";
import { SlowBallots } from "./slow-ballots.ts";
import { put } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

const VALUE = "v".repeat(1_000_000);
/** How many times as long as one value it may take, and how often the value may be sent: with one leader, and if several compete. */
const USUAL = { times: 2, copies: 2 };
const COMPETING = { times: 5, copies: 8 };

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    describe.for([3, 10])(`with ${runnable.name}, and %i s for a value`, (seconds) => {
      async function started() {
        const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
        onTestFinished(() => trio.stop());
        const [leader, follower, third] = await trio.led();
        await trio.pass(1_000);
        trio.cutOff = third;
        trio.lines.bytesPerSecond = VALUE.length / seconds;
        const write = (at: Replication) => void at.propose({ ...put("key"), value: VALUE }).catch(() => undefined);
        const expectChosen = async ({ times, copies }: typeof USUAL) => {
          const revisions = () => [leader, follower].map(({ store }) => store.revision);
          for (let left = times * seconds; left > 0 && revisions().includes(1); left--) await trio.pass(1_000);
          expect(revisions()).toEqual([2, 2]);
          expect(Math.floor(trio.lines.longBytes / VALUE.length)).toBeLessThanOrEqual(copies);
        };
        return { trio, leader, follower, write, expectChosen };
      }

      test("the leader's value is chosen, and it stays the leader", async () => {
        const { leader, write, expectChosen } = await started();
        const { term } = leader.view;
        write(leader);
        await expectChosen(USUAL);
        expect(leader.view.term).toBe(term);
      });

      // With paxos-rounds, a read has its place in the order.
      test.skipIf(runnable.acceptsAnywhere)("reads don't wait for the next value, and see the last one", async () => {
        const { trio, leader, follower, write } = await started();
        write(leader);
        await trio.pass(100);
        write(leader);
        await trio.pass(seconds * 1_000 + 1_500);
        const { longBytes } = trio.lines;
        const seen: number[] = [];
        for (const at of [leader, follower])
          at.linearize().then(
            () => seen.push(at.store.revision),
            () => undefined,
          );
        await trio.pass(100);
        expect([seen, trio.lines.longBytes]).toEqual([[2, 2], longBytes]);
      });

      test("a follower's value is chosen", async () => {
        const { follower, write, expectChosen } = await started();
        write(follower);
        await expectChosen(runnable.acceptsAnywhere === true ? COMPETING : USUAL);
      });

      test.for([0.5, 1])("it is chosen if the leader loses its place after %f of that time", async (share) => {
        const { trio, leader, follower, write, expectChosen } = await started();
        write(leader);
        await trio.pass(share * seconds * 1_000 - 100);
        await trio.mute(follower, 3_000);
        await expectChosen(COMPETING);
      });
    });

    test.skipIf(runnable.acceptsAnywhere)(
      `with ${runnable.name}, a distant member's read does not wait for the one before`,
      async () => {
        const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
        onTestFinished(() => trio.stop());
        const [, follower] = await trio.led();
        await trio.pass(1_000);
        trio.lines.far = { member: trio.idOf(follower), delayMs: 200 };
        const answered = vi.fn();
        for (const ms of [100, 500]) {
          follower.linearize().then(answered, () => undefined);
          await trio.pass(ms);
        }
        expect(answered).toHaveBeenCalledTimes(2);
      },
    );

    test.runIf(runnable.failover === null)(
      `with ${runnable.name}, members with a fast line don't wait for the slow messages of a lost leader`,
      async () => {
        const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
        onTestFinished(() => trio.stop());
        const [leader, follower] = await trio.led();
        await trio.pass(1_000);
        Object.assign(trio.lines, { bytesPerSecond: VALUE.length / 20, slowSender: leader.view.leader });
        leader.propose({ ...put("key"), value: VALUE }).catch(() => undefined);
        await trio.pass(200);
        leader.stop();
        await trio.pass(4_000);
        follower.propose(put("other")).catch(() => undefined);
        await trio.pass(500);
        expect(follower.store.revision).toBe(2);
      },
    );

    test.runIf(runnable.ballots !== undefined)(`with ${runnable.name}, a chosen value counts as progress`, async () => {
      const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
      const onProgress = vi.spyOn(SlowBallots.prototype, "onProgress");
      onTestFinished(() => {
        trio.stop();
        onProgress.mockRestore();
      });
      const [leader] = await trio.led();
      await trio.pass(1_000);
      onProgress.mockClear();
      await trio.pass(1_000);
      expect(onProgress).not.toHaveBeenCalled();
      await Promise.all([leader.propose(put("key")), trio.pass(500)]);
      expect(new Set(onProgress.mock.contexts).size).toBe(3);
    });

    test.runIf(runnable.ballots?.hasBystanders)(`with ${runnable.name}, others are told of a slow ballot`, async () => {
      const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
      const onToldSlow = vi.spyOn(SlowBallots.prototype, "onToldSlow");
      onTestFinished(() => {
        trio.stop();
        onToldSlow.mockRestore();
      });
      const [leader, , third] = await trio.led();
      trio.cutOff = third;
      trio.lines.bytesPerSecond = VALUE.length / 20;
      leader.propose({ ...put("key"), value: VALUE }).catch(() => undefined);
      await trio.pass(3_000);
      expect(onToldSlow).not.toHaveBeenCalled();
      await trio.mute(leader, 6_000);
      expect(new Set(onToldSlow.mock.contexts).size).toBe(1);
    });

    test(`with ${runnable.name}, a long message that is reported as lost is sent again at once`, async () => {
      const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
      onTestFinished(() => trio.stop());
      const [leader, follower, third] = await trio.led();
      await trio.pass(1_000);
      trio.cutOff = third;
      leader.propose({ ...put("key"), value: VALUE }).catch(() => undefined);
      await trio.mute(leader, 200);
      await trio.pass(300);
      expect(follower.store.revision).toBe(2);
    });
  });
}
