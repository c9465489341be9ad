import { nodeId } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { SlowBallots } from "./slow-ballots.ts";
import { turn } from "./testing/replication-rig.ts";

type Message = { type: string; ballot: number; value: string };
type Ballots = Signature & { timer: "election" | "heartbeat"; message: Message };

const [a, b] = [nodeId("a"), nodeId("b")];
const long = (ballot: number, type = "promise"): Message => ({ type, ballot, value: "v".repeat(100_000) });

function begin(triesFirst = 0) {
  const clock = new FakeClock();
  const line = { receivingMs: 0, arrivals: [] as (() => void)[], toldAt: [] as number[] };
  const ballots = new SlowBallots<Ballots>({
    ballots: {
      timer: "election",
      triesFirst,
      isRepeated: ({ type }) => type === "promise",
      waitsFor: (message, earlier) => message.ballot === earlier.ballot,
      longBytes: 1_000,
      hasBystanders: true,
    },
    lines: {
      arrived: () => new Promise((resolve) => line.arrivals.push(resolve)),
      receivingMs: () => line.receivingMs,
    },
    heartbeatMs: 100,
    electionMs: 1_000,
    clock,
    tellSlow: () => line.toldAt.push(clock.now()),
  });
  const isSent = (to: NodeId, message: Message) => {
    let sent = false;
    ballots.pass(to, message, () => (sent = true));
    return sent;
  };
  const arrive = async () => {
    for (const resolve of line.arrivals.splice(0)) resolve();
    await turn();
  };
  /** Whether the timer is held so much later, with or without a message from that member. */
  const holdsAfter = (ms: number, heard: NodeId | null = a) => {
    clock.advance(ms);
    if (heard !== null) ballots.onHeard(heard);
    return ballots.holds("election");
  };
  return { ballots, line, isSent, arrive, holdsAfter };
}

test("a long message is dropped only while one that it waits for is on its way to the same member", async () => {
  const { isSent, arrive } = begin();
  expect([isSent(a, long(1)), isSent(b, long(1)), isSent(a, long(2))]).toEqual([true, true, true]);
  expect([isSent(a, long(1)), isSent(a, long(2))]).toEqual([false, false]);
  expect([isSent(a, { ...long(1), value: "short" }), isSent(a, long(1, "accept"))]).toEqual([true, true]);
  await arrive();
  expect(isSent(a, long(1))).toBe(true);
});

test("on a fast line the timer is never held", async () => {
  const { line, isSent, arrive, holdsAfter } = begin();
  isSent(a, long(1));
  line.receivingMs = 99;
  expect(holdsAfter(99)).toBe(false);
  await arrive();
  expect([holdsAfter(0), holdsAfter(500)]).toEqual([false, false]);
});

test("it is held while a message is on its way, and for a moment after that", async () => {
  const { ballots, isSent, arrive, holdsAfter } = begin();
  isSent(a, long(1));
  expect([holdsAfter(100), holdsAfter(1_000), ballots.holds("heartbeat")]).toEqual([true, true, false]);
  await arrive();
  expect([holdsAfter(1_999), holdsAfter(1)]).toEqual([true, false]);
});

test("not for a message to a member that is silent", async () => {
  const { isSent, arrive, holdsAfter } = begin();
  isSent(a, long(1));
  expect([holdsAfter(100), holdsAfter(1_000, b)]).toEqual([true, false]);
  await arrive();
  expect(holdsAfter(0, null)).toBe(false);
});

test("while messages keep arriving slowly, it fires some times at first, and then more and more seldom until there is progress", () => {
  const { ballots, line, holdsAfter } = begin(2);
  const firedIn = (length: number) => Array.from({ length }, (_, second) => (holdsAfter(1_000) ? [] : [second])).flat();
  // These don't count, since the line is fast.
  expect(firedIn(3)).toEqual([0, 1, 2]);
  line.receivingMs = 100;
  expect(firedIn(200)).toEqual([0, 1, 62, 183]);
  ballots.onProgress();
  expect(firedIn(100)).toEqual([0, 1, 62]);
});

test("the others are told twice in an election timeout, from the first try until there is progress", () => {
  const { ballots, line, holdsAfter } = begin(1);
  line.receivingMs = 100;
  for (const ms of [100, 100, 499, 1, 500]) holdsAfter(ms);
  ballots.onProgress();
  holdsAfter(1_000);
  expect(line.toldAt).toEqual([200, 700, 1_200]);
});

test("the member that tells waits as long as the others, also if nothing arrives between two parts", () => {
  const { line, holdsAfter } = begin(1);
  line.receivingMs = 100;
  expect([holdsAfter(0), holdsAfter(100)]).toEqual([false, true]);
  line.receivingMs = 0;
  expect([holdsAfter(1_999), holdsAfter(1)]).toEqual([true, false]);
});

test("a member that is told has its tries, then waits for a moment, and does not pass it on", () => {
  const { ballots, line, holdsAfter } = begin(1);
  ballots.onToldSlow();
  expect([holdsAfter(1_000), holdsAfter(999), holdsAfter(1)]).toEqual([false, true, false]);
  expect(line.toldAt).toEqual([]);
});

test("an earlier wait does not count against that", () => {
  const { line, holdsAfter } = begin();
  line.receivingMs = 100;
  expect([holdsAfter(0), holdsAfter(100_000)]).toEqual([true, true]);
});

test("the wait of a stretched timer ends in time too", () => {
  const { line, holdsAfter } = begin();
  line.receivingMs = 100;
  expect(Array.from({ length: 16 }, () => holdsAfter(4_000)).indexOf(false)).toBe(15);
});
