/** A member finds out that its data directory is an older copy. */

import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { PeerError } from "../peers/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { answers } from "./member-words.ts";
import { OlderCopyCheck } from "./older-copy.ts";

const [self, leader] = ["00000000000000a1", "00000000000000b2"];

class Rig {
  readonly clock = new FakeClock();
  readonly found: string[] = [];
  view = {
    leader: nodeId(leader),
    term: 3,
    commitIndex: 5,
    lastIndex: 7,
    voters: [],
    learners: [],
    isSettled: true,
  };
  keepsAcknowledged = true;
  hasFixedMembers = false;
  asked = 0;
  answer: Plain | Error = null;
  readonly #check = new OlderCopyCheck({
    self,
    clock: this.clock,
    timeoutMs: 1_000,
    retryMs: 10,
    peers: {
      ask: () => {
        this.asked += 1;
        return this.answer instanceof Error ? Promise.reject(this.answer) : Promise.resolve(this.answer);
      },
    },
    replication: () => this,
    onFound: ({ message }) => this.found.push(message),
  });

  async turn(change: Partial<Rig["view"]> = {}): Promise<void> {
    this.view = { ...this.view, ...change };
    this.#check.onTurn(this.view);
    await new Promise((resolve) => setImmediate(resolve));
    this.clock.advance(10);
  }
}

test("a log that lacks what it had acknowledged in this term is found", async () => {
  const rig = new Rig();
  rig.answer = { term: 3, index: 9 };
  await rig.turn();
  expect(rig.found).toEqual([expect.stringContaining("lacks the entries 8 to 9")]);
});

test("with fixed members, the advice is a restore", async () => {
  const rig = new Rig();
  rig.hasFixedMembers = true;
  rig.answer = { term: 3, index: 9 };
  await rig.turn();
  expect(rig.found).toEqual([expect.stringContaining("snapshot restore")]);
});

test("a log that has all of it is not asked about again", async () => {
  const rig = new Rig();
  rig.answer = { term: 3, index: 7 };
  await rig.turn();
  rig.answer = { term: 3, index: 9 };
  await rig.turn();
  expect([rig.asked, rig.found]).toEqual([1, []]);
});

test.each([
  ["that can't be asked yet", new PeerError("unreachable", "")],
  ["that does not lead any more", null],
  ["of an earlier term, whose entries this one may have replaced", { term: 2, index: 9 }],
])("a leader %s is asked again", async (_, answer) => {
  const rig = new Rig();
  rig.answer = answer;
  await rig.turn();
  expect(rig.found).toEqual([]);
  rig.answer = { term: 3, index: 9 };
  await rig.turn();
  expect(rig.found).toHaveLength(1);
});

test("nobody is asked without another leader, by some protocols, or after an earlier version has refused the question", async () => {
  const rig = new Rig();
  rig.keepsAcknowledged = false;
  await rig.turn();
  rig.keepsAcknowledged = true;
  await rig.turn({ leader: nodeId(self) });
  expect(rig.asked).toBe(0);
  rig.answer = new PeerError("refused", "This version does not know the question.");
  await rig.turn({ leader: nodeId(leader) });
  await rig.turn();
  expect(rig.asked).toBe(1);
});

test("a leader knows what each follower has acknowledged, and a follower knows nothing", async () => {
  const cluster = await LocalCluster.start(3);
  try {
    await cluster.write(await cluster.leader(), "key", "value");
    // On a busy machine, another member may lead meanwhile.
    await cluster.eventually("the leader knows of the last entry", async () => {
      const name = await cluster.leader();
      const other = cluster.names.find((of) => of !== name) ?? "";
      const [leading, following] = [cluster.node(name).member, cluster.node(other).member];
      const ask = async (whom: typeof leading, from: typeof leading) =>
        answers.acknowledged(await whom.answer(nodeId(from.memberId), { type: "acknowledged" }));
      const { term, index } = leading.status();
      const known = await ask(leading, following);
      return known?.term === term && known.index === index && (await ask(following, leading)) === null;
    });
  } finally {
    await cluster.close();
  }
});
