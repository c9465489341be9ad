import { expect, onTestFinished, test, vi } from "vitest";
import { LocalCluster } from "../testing/local-cluster.ts";
import { DroppedMessages } from "./dropped.ts";

/** Two members that serve, and a third one that is not admitted until `admit` is called. */
async function withLateMember(protocol: string) {
  const cluster = await LocalCluster.plan(3, { protocol });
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
  const noteReceived = vi.spyOn(DroppedMessages.prototype, "noteReceived");
  const noteUnsent = vi.spyOn(DroppedMessages.prototype, "noteUnsent");
  onTestFinished(() => void vi.restoreAllMocks());
  const late = await cluster.run("m3");
  return { cluster, early, late, noteReceived, noteUnsent, admit: () => (isHeld = false) };
}

test("a member that was not admitted when a message came reports the loss to its sender", async () => {
  const { cluster, early, late, noteReceived, admit } = await withLateMember("raft");
  await cluster.until("m3 has dropped a message", () => noteReceived.mock.calls.length > 0);
  const sender =
    early.find(({ member }) => member.memberId === noteReceived.mock.calls[0]?.[0]) ?? expect.unreachable();
  const onLoss = vi.spyOn(sender.member, "onLoss");
  admit();
  await cluster.until("its sender has heard of the loss", () => onLoss.mock.calls.length > 0);
  expect(onLoss).toHaveBeenCalledWith(late.member.memberId);
});

test("a member that could not send before its admission reports the loss to its own protocol", async () => {
  const { cluster, early, late, noteUnsent, admit } = await withLateMember("paxos-rounds");
  await cluster.until("m3 has dropped its heartbeats", () => noteUnsent.mock.calls.length >= 2);
  const onLoss = vi.spyOn(late.member, "onLoss");
  admit();
  await cluster.until("it has heard of both losses", () => new Set(onLoss.mock.calls.flat()).size === 2);
  for (const { member } of early) expect(onLoss).toHaveBeenCalledWith(member.memberId);
});

test("it also reports the loss for a peer that connects after the admission", async () => {
  const cluster = await LocalCluster.plan(3, { protocol: "paxos-rounds" });
  onTestFinished(() => cluster.close());
  const noteUnsent = vi.spyOn(DroppedMessages.prototype, "noteUnsent");
  onTestFinished(() => void vi.restoreAllMocks());
  await cluster.run("m1");
  const receivers = () => new Set(noteUnsent.mock.calls.flat());
  await cluster.until("m1 has dropped its heartbeats", () => receivers().size === 2);
  // The transport and the peers report other losses to the member, so it can't tell which one this is.
  const reported: string[] = [];
  const dropped = noteUnsent.mock.contexts[0] as DroppedMessages;
  const report = dropped.report.bind(dropped);
  dropped.report = (peers) => report(peers, (to) => reported.push(to));
  const second = await cluster.run("m2");
  await cluster.write("m1", "key", "value");
  expect(reported).toEqual([second.member.memberId]);
  const third = await cluster.run("m3");
  await cluster.until("m1 has reported the other loss", () => reported.length === 2);
  expect(reported[1]).toBe(third.member.memberId);
});
