import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Peers } from "../peers/index.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { FirstElection } from "./first-election.ts";
import { open, self, setup, turn } from "./testing/replication-rig.ts";

const [b, c] = [nodeId("00000000000000b2"), nodeId("00000000000000c3")];

const none = (): Promise<Plain> => Promise.resolve(null);

describe("a member of three, with heartbeats of 100 ms and an election timeout of 1,000", () => {
  function started(asksBeforeElection = true) {
    const clock = new FakeClock();
    /** When it has asked `b` for an election. */
    const asked: number[] = [];
    const store = open({
      clock,
      commandsMax: 20,
      setup: { ...setup, voters: [self, b, c], asksBeforeElection },
      send: (to, { type }) => {
        if (to === b && (type === "preVote" || type === "requestVote")) asked.push(clock.now());
      },
    });
    onTestFinished(() => store.stop());
    const leaders = new Map<NodeId, () => Promise<Plain>>();
    const peers = {
      status: () => [b, c].map((peer) => ({ peer, isConnected: leaders.has(peer) })),
      ask: (peer: NodeId) => (leaders.get(peer) ?? none)(),
    } as unknown as Peers;
    const first = new FirstElection({ self, peers, replication: store, clock, timeoutMs: 1_000 });
    store.begin();
    const connect = (peer: NodeId, leader = none) => {
      leaders.set(peer, leader);
      return first.consider();
    };
    const until = async (ms: number) => {
      while (clock.now() < ms) {
        await turn();
        clock.advance(50);
      }
      await turn();
    };
    return { store, asked, connect, until };
  }

  test("asks for an election a heartbeat after both others have said that they have no leader, and only once", async () => {
    const { asked, connect, until } = started();
    await connect(b);
    await until(300);
    await connect(c);
    await until(600);
    await connect(c);
    await until(1_400);
    expect(asked).toEqual([400, 1_400]);
  });

  test("waits for two round trips on a slow line", async () => {
    const { asked, connect, until } = started();
    await connect(b);
    await connect(c, () => until(200).then(none));
    await until(1_000);
    expect(asked).toEqual([600]);
  });

  test.each([
    ["leads", () => Promise.resolve(c)],
    ["does not answer", () => Promise.reject(new Error("This version does not know the question."))],
  ])("waits the whole time if one of them %s", async (_, leader) => {
    const { asked, connect, until } = started();
    await connect(b);
    await connect(c, leader);
    await until(1_000);
    expect(asked).toEqual([1_000]);
  });

  test("waits the whole time without pre-vote", async () => {
    const { asked, connect, until } = started(false);
    await connect(b);
    await connect(c);
    await until(1_000);
    expect(asked).toEqual([1_000]);
  });

  test("does not wait longer than without the answers", async () => {
    const { asked, connect, until } = started();
    await until(950);
    await connect(b);
    await connect(c);
    await until(1_500);
    expect(asked).toEqual([1_000]);
  });

  test("gives an election the whole time if that has begun before the answers come", async () => {
    const { store, asked, connect, until } = started();
    await until(1_000);
    await connect(b);
    await connect(c, async () => {
      store.receive(b, { type: "preVoteReply", cluster: "c", term: 0, voteGranted: true });
      await turn();
      return null;
    });
    expect(store.view.term).toBe(1);
    await until(2_000);
    expect(asked).toEqual([1_000, 1_000, 2_000]);
  });
});

describe.each(["raft", "viewstamped-replication"])("members of %s", (protocol) => {
  const NEVER = { electionMs: 600_000 };

  const termOf = (cluster: LocalCluster) =>
    Math.max(...cluster.names.map((name) => cluster.node(name).member.view.term));

  /** The leader stops last and alone, so that it does not wait for a successor. */
  async function stopAll(cluster: LocalCluster) {
    const mayStop = (name: string) => {
      const { member, peers } = cluster.node(name);
      return member.leader !== member.memberId || peers().every(({ isConnected }) => !isConnected);
    };
    while (cluster.names.length > 0) {
      const name = cluster.names.find(mayStop);
      await (name === undefined
        ? cluster.until("one may stop", () => cluster.names.some(mayStop))
        : cluster.stop(name));
    }
  }

  // Votes may be split, so only a new term is certain.
  test("begin an election long before its timeout in a new cluster", async () => {
    const cluster = await LocalCluster.start(3, { protocol, ...NEVER });
    await cluster.until("a first term", () => termOf(cluster) > 0);
    await stopAll(cluster);
    await cluster.close();
  });

  test("name their leader, and begin an election long before its timeout after a restart of all", async () => {
    const cluster = await LocalCluster.start(3, { protocol });
    const { names } = cluster;
    await cluster.eventually("all name the same leader", async () => {
      const named = await Promise.all(names.map((name) => cluster.node(name).member.answer(b, { type: "leader" })));
      return named[0] !== null && new Set(named).size === 1;
    });
    const before = termOf(cluster);
    await stopAll(cluster);
    await Promise.all(names.map((name) => cluster.run(name, NEVER)));
    await cluster.until("a later term", () => termOf(cluster) > before);
    await stopAll(cluster);
    await cluster.close();
  });
});
