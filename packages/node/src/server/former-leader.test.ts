import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { expect, test } from "vitest";
import type { Peers } from "../peers/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { untilOthersKnow } from "./former-leader.ts";
import { turn } from "./testing/replication-rig.ts";

const [self, b, c, away] = [nodeId("a"), nodeId("b"), nodeId("c"), nodeId("d")];

/** How long it waits if `b` names the new leader at once, and `c` answers so. */
async function waited(answerOfC: (now: number) => Promise<Plain>) {
  const clock = new FakeClock();
  const peers = {
    status: () => [b, c, away].map((peer) => ({ peer, isConnected: peer !== away })),
    ask: (peer: NodeId) => (peer === c ? answerOfC(clock.now()) : Promise.resolve(peer === b ? b : self)),
  } as unknown as Peers;
  const ends: number[] = [];
  void untilOthersKnow({ self, peers, clock, timeoutMs: 250 }).then(() => ends.push(clock.now()));
  for (let at = 0; at < 30; at++) {
    await turn();
    clock.advance(10);
  }
  return ends;
}

test("a former leader waits until each connected member has left it, but not beyond its timeout", async () => {
  expect(await waited((now) => Promise.resolve(now < 40 ? self : null))).toEqual([40]);
  expect(await waited(() => Promise.resolve(self))).toEqual([250]);
});

test("it does not wait for a member that can't answer", async () => {
  expect(await waited(() => Promise.reject(new Error("This version does not know the question.")))).toEqual([0]);
});
