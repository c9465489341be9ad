import { expect, onTestFinished, test, vi } from "vitest";
import { LocalCluster } from "../testing/local-cluster.ts";
import { DroppedMessages } from "./dropped.ts";

test("a member that was not admitted when a message came reports the loss to its sender", async () => {
  const cluster = await LocalCluster.plan(3);
  onTestFinished(() => cluster.close());
  const early = await Promise.all([cluster.run("m1"), cluster.run("m2")]);
  await cluster.write("m1", "key", "early");
  // Without their lists of members, m3 is not admitted.
  let isHeld = true;
  for (const { member } of early) {
    const answer = member.answer.bind(member);
    vi.spyOn(member, "answer").mockImplementation(async (from, question) => {
      await cluster.until("the answers may go", () => !isHeld || from === null);
      return await answer(from, question);
    });
  }
  const note = vi.spyOn(DroppedMessages.prototype, "note");
  const late = await cluster.run("m3");
  await cluster.until("m3 has dropped a message", () => note.mock.calls.length > 0);
  const sender = early.find(({ member }) => member.memberId === note.mock.calls[0]?.[0]) ?? expect.unreachable();
  const onLoss = vi.spyOn(sender.member, "onLoss");
  isHeld = false;
  await cluster.until("its sender has heard of the loss", () => onLoss.mock.calls.length > 0);
  expect(onLoss).toHaveBeenCalledWith(late.member.memberId);
});
