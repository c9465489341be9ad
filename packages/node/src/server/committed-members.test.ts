/** A leader goes by the committed list of members, however little of it is applied. */

import { expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import { membersOf } from "../store/index.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { D, member } from "./testing/membership-rig.ts";
import { put } from "./testing/replication-rig.ts";

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    const hasLearners = runnable.changeMembership !== null && runnable.hasNoLearners !== true;

    if (!hasLearners) return;

    test(`a leader of ${runnable.name} keeps a change that is in its unapplied snapshot`, async () => {
      const { trio } = wholeMembers(runnable, 10_000);
      onTestFinished(() => trio.stop());
      const [leader, slow] = await trio.led();
      await trio.pass(500);
      trio.slow = slow;
      await Promise.all([leader.propose(put("applied")), leader.propose(put("waiting")), trio.pass(300)]);

      trio.cutOff = slow;
      await Promise.all([
        leader.propose({ type: "memberAdd", member: member(D, { isLearner: true }) }),
        trio.pass(500),
      ]);
      for (let count = 0; count < 30; count++) {
        await Promise.all([leader.propose({ ...put("key"), value: "v".repeat(5_000) }), trio.pass(100)]);
      }
      trio.heal();
      await trio.pass(3_000);
      expect(slow.view.learners).toEqual([D]);

      leader.transferLeadership(trio.idOf(slow));
      await trio.pass(2_000);
      expect(membersOf(slow.store)).toHaveLength(3);
      expect(slow.view).toMatchObject({ leader: trio.idOf(slow), learners: [D] });
    });
  });
}
