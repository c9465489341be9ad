/** The leader's verdict on a change whose quorum needs a certain follower, with each protocol. */

import { setImmediate as turn } from "node:timers/promises";
import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { protocols } from "../protocols/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { ChangeJudge } from "./change-judge.ts";
import type { MemberOptions } from "./member-options.ts";
import type { MembershipChange } from "./member-words.ts";
import { member as listed } from "./testing/membership-rig.ts";
import { put, setup } from "./testing/replication-rig.ts";
import { Trio } from "./testing/trio-rig.ts";

const VALUE = "v".repeat(50_000);

function judging(self: NodeId, others: readonly NodeId[], clock: FakeClock) {
  const status = () => others.map((peer) => ({ peer, isConnected: true }));
  const peers = { status } as unknown as MemberOptions["peers"];
  return {
    self,
    leader: () => self,
    peers,
    clock,
    electionMs: setup.electionMs,
    requestTimeoutMs: 7_000,
    strictReconfiguration: true,
  };
}

test.for([
  ["behind silent well", "yes", 220],
  ["silent behind silent well", "yes", 420],
  ["behind well", "yes", 20],
  ["behind silent silent well", "no", 220],
] as const)("if a follower is found %s, the verdict is %s after %i ms", async ([looks, type, ms]) => {
  const [self, node, third] = [nodeId("a"), nodeId("b"), nodeId("c")];
  const found = looks
    .split(" ")
    .map((look) => [{ node, match: look === "behind" ? 8 : 9, isActive: look !== "silent" }]);
  const view = {
    leader: self,
    term: 1,
    commitIndex: 9,
    lastIndex: 9,
    voters: [self, node, third],
    learners: [],
    isSettled: true,
  };
  const clock = new FakeClock();
  const begun = clock.now();
  const judge = new ChangeJudge({
    ...judging(self, [node], clock),
    replication: () => ({
      view,
      committedMembers: [],
      hasUncommittedChange: false,
      followers: () => found.shift() ?? [],
    }),
  });
  const answers: unknown[] = [];
  void judge.judge({ type: "remove", id: third }).then((answer) => answers.push(answer.type, clock.now() - begun));
  for (await turn(); answers.length === 0; await turn()) clock.advance(10);
  expect(answers).toEqual([type, ms]);
});

test("while a needed follower is behind, only changes that can't harm the quorum go to the log unasked", () => {
  const [self, node] = [nodeId("a"), nodeId("b")];
  const voters = [self, node];
  const view = { leader: self, term: 1, commitIndex: 9, lastIndex: 9, voters, learners: [], isSettled: true };
  let match = 8;
  const judge = new ChangeJudge({
    ...judging(self, [node], new FakeClock()),
    replication: () => ({
      view,
      committedMembers: [],
      hasUncommittedChange: false,
      followers: () => [{ node, match, isActive: true }],
    }),
  });
  const mayAdd = (isLearner: boolean): boolean =>
    judge.mayLog({ type: "memberAdd", member: { ...listed("c"), isLearner } });
  expect([mayAdd(false), mayAdd(true), judge.mayLog({ type: "memberRemove", id: "unknown" })]).toEqual([
    false,
    true,
    true,
  ]);
  match = 9;
  expect(mayAdd(false)).toBe(true);
});

for (const protocol of protocols.values()) {
  protocol((runnable) => {
    describe.runIf(runnable.changeMembership !== null)(`with ${runnable.name}`, () => {
      async function started({ strictReconfiguration = true, isLeaderNew = false } = {}) {
        const trio = new Trio(runnable, { logBytes: Infinity, requestTimeoutMs: 1_000_000 });
        onTestFinished(() => trio.stop());
        if (isLeaderNew) {
          const [first] = await trio.led();
          await Promise.all([first.propose(put("key")), trio.pass(500)]);
          await trio.mute(first, 5_000);
          await trio.pass(1_000);
          expect((await trio.led())[0]).not.toBe(first);
        }
        const [leader, near, far] = await trio.led();
        await trio.pass(1_000);
        const write = (): void => void leader.propose({ ...put("key"), value: VALUE }).catch(() => undefined);

        /** `meanwhile` happens again and again while the leader decides. */
        async function verdict(change: MembershipChange, meanwhile = write): Promise<string> {
          const judge = new ChangeJudge({
            ...judging(trio.idOf(leader), [trio.idOf(near), trio.idOf(far)], trio.clock),
            replication: () => leader,
            strictReconfiguration,
          });
          const answers: string[] = [];
          void judge.judge(change).then(({ type }) => answers.push(type));
          for (let ms = 0; ms <= 2 * setup.electionMs && answers.length === 0; ms += 200) {
            meanwhile();
            await trio.pass(200);
          }
          return answers.join();
        }

        /** The far member answers, but needs several seconds for what it has missed. */
        async function fallBehind(): Promise<void> {
          trio.cutOff = far;
          for (let count = 0; count < 200; count++) write();
          await trio.pass(500);
          trio.lines.bytesPerSecond = 20 * VALUE.length;
          trio.heal();
          await trio.pass(1_000);
        }

        const removal = (member: typeof leader): MembershipChange => ({ type: "remove", id: trio.idOf(member) });
        return { trio, near, far, write, verdict, removal, fallBehind };
      }

      test("a member that is behind counts only when it has caught up, and can itself be removed", async () => {
        const { trio, near, far, verdict, removal, fallBehind } = await started();
        await fallBehind();
        const verdicts = async () => [await verdict(removal(near)), await verdict({ type: "addVoter" })];
        expect([...(await verdicts()), await verdict(removal(far))]).toEqual(["no", "no", "yes"]);
        await trio.pass(20_000);
        expect(await verdicts()).toEqual(["yes", "yes"]);
      });

      test("a distant member counts, although it never has the latest write", async () => {
        const { trio, near, far, write, verdict, removal } = await started();
        trio.lines.far = { member: trio.idOf(far), delayMs: 300 };
        await trio.pass(2_000);
        write();
        await trio.pass(100);
        expect(await verdict(removal(near))).toBe("yes");
      });

      test.for([false, true])("an idle cluster can be changed; its leader is new: %s", async (isLeaderNew) => {
        const { verdict } = await started({ isLeaderNew });
        expect(await verdict({ type: "addVoter" }, () => undefined)).toBe("yes");
      });

      test("without the strict check, it does not matter who is behind", async () => {
        const { near, verdict, removal, fallBehind } = await started({ strictReconfiguration: false });
        await fallBehind();
        expect(await verdict(removal(near))).toBe("yes");
      });
    });
  });
}
