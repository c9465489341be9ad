/** Two members may add one that has not started. After two such additions they would not be a quorum. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../protocols/index.ts";
import { membersOf } from "../store/index.ts";
import type { StoreCommand } from "../store/types.ts";
import { MemberError } from "./backend.ts";
import type { MembershipResult } from "./backend.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { C, founders, member, Rig } from "./testing/membership-rig.ts";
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
      /** As if `other` had asked for an addition. Returns its command. */
      const allowed = async (): Promise<StoreCommand> => {
        const answer = memberOf(leader).answer(trio.idOf(other), { type: "mayChange", change: { type: "addVoter" } });
        await trio.pass(300);
        expect(await answer).toEqual({ type: "yes" });
        return { type: "memberAdd", member: member("00000000000000d1") };
      };
      return { trio, leader, other, add, allowed, expectOneAdded };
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

    test(`with ${runnable.name}, a member can be added again in the second of its removal`, async () => {
      const { trio, memberOf } = wholeMembers(runnable);
      const now = vi.spyOn(Date, "now").mockReturnValue(0);
      onTestFinished(() => {
        now.mockRestore();
        trio.stop();
      });
      const leader = memberOf((await trio.led())[0]);
      const changed = async (call: Promise<MembershipResult>) => {
        const [result] = await Promise.all([call, trio.pass(7_100)]);
        expect(result.ok).toBe(true);
        return result.ok ? (result.member?.id ?? "") : "";
      };
      await trio.pass(500);
      const first = await changed(leader.addMember(["http://d:2380"], false));
      await changed(leader.removeMember(first));
      expect(await changed(leader.addMember(["http://d:2380"], false))).not.toBe(first);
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

    const places = [0, 1, 2] as const;
    const replacements = places.flatMap((removed) => {
      const others = places.filter((place) => place !== removed);
      return others.flatMap((first) => others.map((second) => ({ removed, first, second })));
    });
    test.each(replacements)(
      `with ${runnable.name}, an addition at $second may follow the removal of $removed at $first`,
      async ({ removed, first, second }) => {
        const { trio, memberOf } = wholeMembers(runnable);
        onTestFinished(() => trio.stop());
        const all = await trio.led();
        await trio.pass(500);
        const adding = memberOf(all[first])
          .removeMember(trio.idOf(all[removed]))
          .then(() => memberOf(all[second]).addMember(["http://d:2380"], false));
        const [added] = await Promise.all([adding, trio.pass(7_100)]);
        expect(added.ok).toBe(true);
      },
    );

    test(`a member of ${runnable.name} that stays without a leader refuses an addition before its client gives up`, async () => {
      const { trio, memberOf } = wholeMembers(runnable);
      onTestFinished(() => trio.stop());
      const [, alone] = await trio.led();
      await trio.pass(500);
      trio.cutOff = alone;
      await trio.pass(5_000);
      let refusal: unknown = null;
      memberOf(alone)
        .addMember(["http://d:2380"], false)
        .catch((error: unknown) => (refusal = error));
      await trio.pass(2_000);
      expect(refusal).toMatchObject({ fault: "noLeader" });
    });

    test(`a leader of ${runnable.name} carries out a change that has waited for a failed handover`, async () => {
      const { trio, memberOf } = wholeMembers(runnable);
      onTestFinished(() => trio.stop());
      const [leader, , away] = await trio.led();
      await trio.pass(500);
      trio.cutOff = away;
      leader.transferLeadership(trio.idOf(away));
      trio.clock.alarm(trio.clock.now() + 1_100, () => trio.heal());
      const [added] = await Promise.all([memberOf(leader).addMember(["http://d:2380"], false), trio.pass(7_100)]);
      expect(added.ok).toBe(true);
    });

    describe(`with ${runnable.name}, a late change`, () => {
      test("is carried out if it is still harmless", async () => {
        const { trio, other, allowed, expectOneAdded } = await pair();
        const late = await allowed();
        await trio.pass(7_200);
        other.propose(late).catch(nothing);
        await expectOneAdded();
      });

      test("is left out if another has passed it, and the rest of its lot is not", async () => {
        const { trio, leader, other, add, allowed, expectOneAdded } = await pair();
        const late = await allowed();
        await trio.pass(7_200);
        add(leader, "http://e:2380");
        await trio.pass(3_000);
        const written = other.propose(put("beside"));
        other.propose(late).catch(nothing);
        await expectOneAdded();
        expect([(await written).ok, other.awaitsVerdictOf(trio.idOf(leader))]).toEqual([true, false]);
      });

      test("that removes a member is refused if the quorum needs that one by now", async () => {
        const { trio, leader, other, add, expectOneAdded } = await pair();
        add(leader, "http://e:2380");
        await trio.pass(3_000);
        const command = { type: "memberRemove", id: trio.idOf(other) };
        const verdict = leader.takeForwarded([{ origin: "other/1", number: 1, command }]);
        await expectOneAdded();
        expect(await verdict).toMatchObject({ type: "refused" });
      });

      test("does not get into the log together with the next one", async () => {
        const { trio, other, allowed, expectOneAdded } = await pair();
        const late = await allowed();
        await trio.pass(7_200);
        await allowed();
        other.propose(late).catch(nothing);
        other.propose({ type: "memberAdd", member: member("00000000000000e1") }).catch(nothing);
        await expectOneAdded();
      });

      test("is left out if a leader in between has allowed another", async () => {
        const { trio, leader, other, add, allowed, expectOneAdded } = await pair();
        const late = await allowed();
        leader.transferLeadership(trio.idOf(other));
        await trio.pass(500);
        add(other, "http://e:2380");
        await trio.pass(2_500);
        other.transferLeadership(trio.idOf(leader));
        await trio.pass(2_500);
        expect(leader.view.leader).toBe(trio.idOf(leader));
        const refused = leader.propose(late, trio.idOf(leader)).catch((error: unknown) => error);
        await expectOneAdded();
        expect(await refused).toMatchObject({ fault: "notLeader" });
      });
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
