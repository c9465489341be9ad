import { nodeId } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { FirstElection } from "./first-election.ts";
import { open, self, setup, turn } from "./testing/replication-rig.ts";

const [b, c] = [nodeId("00000000000000b2"), nodeId("00000000000000c3")];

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
    store.begin();
    const until = async (ms: number) => {
      do {
        await turn();
        clock.advance(50);
      } while (clock.now() < ms);
      await turn();
    };
    return { store, asked, until };
  }

  test("asks for an election two heartbeats after it has reached each other one, and otherwise after the whole time", async () => {
    const { store, asked, until } = started();
    await until(100);
    store.onReached(b);
    await until(500);
    store.onReached(b);
    await until(800);
    store.onReached(c);
    await until(2_000);
    expect(asked).toEqual([300, 1_000, 2_000]);
  });

  test("does not wait longer since it has reached another", async () => {
    const { store, asked, until } = started();
    await until(900);
    store.onReached(b);
    await until(1_500);
    expect(asked).toEqual([1_000]);
  });

  test("waits the whole time without pre-vote, since it would end the term of a working leader", async () => {
    const { store, asked, until } = started(false);
    store.onReached(b);
    await until(1_500);
    expect(asked).toEqual([1_000]);
  });

  test("gives its own election the whole time", async () => {
    const { store, asked, until } = started();
    store.onReached(b);
    await until(200);
    expect(store.receive(b, { type: "preVoteReply", cluster: "c", term: 0, voteGranted: true })).toBe(true);
    await until(250);
    expect(store.view.term).toBe(1);
    store.onReached(c);
    await until(1_200);
    expect(asked).toEqual([200, 200, 1_200]);
  });
});

test("a member that has heard of a leader in the term of its start keeps its timer", () => {
  const shortened: number[] = [];
  const first = new FirstElection({
    term: 3,
    heartbeatMs: 100,
    random: () => 0.5,
    shorten: (ms) => shortened.push(ms),
  });
  first.onReached(b);
  first.onTurn({ leader: b, term: 3 });
  first.onTurn({ leader: null, term: 3 });
  first.onReached(c);
  expect(shortened).toEqual([300]);
});

test.each(["raft", "viewstamped-replication"])(
  "members of %s that start together begin an election long before its timeout, also after a restart",
  async (protocol) => {
    const cluster = await LocalCluster.plan(3, { protocol, electionMs: 600_000 });
    const names = ["m1", "m2"];
    const views = () => names.map((name) => cluster.node(name).member.view);
    // A leader would wait all that time for a successor that stops with it.
    const stopInTurn = async () => {
      await cluster.stop("m1");
      await cluster.until("m2 is alone", () =>
        cluster
          .node("m2")
          .peers()
          .every(({ isConnected }) => !isConnected),
      );
      const { term } = cluster.node("m2").member.view;
      await cluster.stop("m2");
      return term;
    };
    await Promise.all(names.map((name) => cluster.run(name)));
    // Votes may be split, so a leader is not certain.
    await cluster.until("a first term", () => views().every(({ term }) => term > 0));
    const before = await stopInTurn();
    await Promise.all(names.map((name) => cluster.run(name)));
    await cluster.until("a later term", () => views().every(({ term }) => term > before));
    await stopInTurn();
    await cluster.close();
  },
);
