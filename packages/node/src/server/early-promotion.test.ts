/** A client may see a learner in the list, and ask for its promotion, before the protocol has it. */

import { expect, onTestFinished, test } from "vitest";
import { raftRunnable } from "../protocols/raft.ts";
import { wholeMembers } from "./testing/members-rig.ts";
import { D, member } from "./testing/membership-rig.ts";

test("a learner that has never run is not promoted while the configuration lacks it", async () => {
  const { trio, memberOf } = wholeMembers(raftRunnable);
  onTestFinished(() => trio.stop());
  const [leader, , lost] = await trio.led();
  await trio.pass(500);
  trio.cutOff = lost;
  const replace = async (): Promise<unknown> => {
    await memberOf(leader).removeMember(trio.idOf(lost));
    await leader.propose({ type: "memberAdd", member: member(D, { isLearner: true }) });
    return await memberOf(leader).promoteMember(D);
  };
  const [answer] = await Promise.all([replace().catch((error: unknown) => error), trio.pass(8_000)]);
  expect(leader.view.voters).not.toContain(D);
  expect(answer).toMatchObject({ fault: "learnerNotReady" });
});
