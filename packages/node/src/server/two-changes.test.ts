/** Two members may add one that has not started. After two such additions they would not be a quorum. */

import { expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import { membersOf } from "../store/index.ts";
import { MemberError } from "./backend.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { C, founders, Rig } from "./testing/membership-rig.ts";
import { nothing, put } from "./testing/replication-rig.ts";

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    if (runnable.changeMembership === null) return;

    async function pair() {
      const { trio, memberOf } = wholeMembers(runnable);
      onTestFinished(() => trio.stop());
      const [first, second, removed] = await trio.led();
      await trio.pass(500);
      trio.cutOff = removed;
      await Promise.all([memberOf(first).removeMember(trio.idOf(removed)), trio.pass(3_000)]);
      const [leader, other] = first.view.leader === trio.idOf(first) ? [first, second] : [second, first];
      const add = (at: typeof leader, url: string): void => void memberOf(at).addMember([url], false).catch(nothing);
      const expectOneAdded = async (): Promise<void> => {
        const [written] = await Promise.all([leader.propose(put("key")).catch(nothing), trio.pass(7_100)]);
        expect([written?.ok, membersOf(leader.store).length]).toEqual([true, 3]);
      };
      return { trio, leader, other, add, expectOneAdded };
    }

    test(`a leader of ${runnable.name} allows no change while one that has timed out is in its log`, async () => {
      const { trio, leader, add, expectOneAdded } = await pair();
      trio.lines.bytesPerSecond = 100_000;
      leader.propose({ ...put("key"), value: "v".repeat(900_000) }).catch(nothing);
      add(leader, "http://d:2380");
      await trio.pass(7_200);
      trio.lines.bytesPerSecond = Infinity;
      add(leader, "http://e:2380");
      await trio.pass(6_000);
      await expectOneAdded();
    });

    test(`a change that one leader of ${runnable.name} has allowed is not sent to the next`, async () => {
      const { trio, leader, other, add, expectOneAdded } = await pair();
      // The second change comes while the first may be on its way.
      const take = other.takeForwarded.bind(other);
      const arrived = new Promise<void>((resolve) => void trio.clock.alarm(trio.clock.now() + 600, resolve));
      other.takeForwarded = (commands) => arrived.then(() => take(commands) ?? Promise.reject(new Error("invalid")));
      leader.transferLeadership(trio.idOf(other));
      add(leader, "http://d:2380");
      await trio.pass(500);
      add(other, "http://e:2380");
      await trio.pass(3_000);
      await expectOneAdded();
    });
  });
}

test("a change is tried again only if its command is certainly not in the order", async () => {
  const rig = new Rig(founders).list(...founders);
  const errors = [new MemberError("notLeader")];
  rig.carryOut = () => Promise.reject(errors.shift() ?? new MemberError("timeout"));
  await expect(rig.membership.remove(C)).rejects.toMatchObject({ fault: "timeout" });
  expect(rig.done).toEqual(["propose memberRemove", "propose memberRemove"]);
});
