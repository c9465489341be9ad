/** Log replication, in the order of the paper: section 5.3, Figures 2 and 7. */

import { describe, expect, test } from "vitest";
import {
  a,
  after,
  afterIn,
  b,
  broadcast,
  c,
  command,
  config,
  configWith,
  conflictAt,
  d,
  deliver,
  disk,
  elected,
  entriesAfter,
  entriesOf,
  from,
  matchedTo,
  noop,
  persisted,
  refused,
  request,
  sent,
  sentNow,
  SET_ELECTION,
  started,
} from "../conformance/raft-scenario.ts";
import { entryAt, lastIndex, slice } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import { raft } from "./index.ts";
import { leaderOf } from "./state.ts";
import type { RaftDurable, RaftState } from "./index.ts";
import type { RaftMessageBody } from "./messages.ts";

const termsOf = ({ log }: RaftDurable): readonly number[] =>
  slice(log, log.before + 1, lastIndex(log)).map(({ term }) => term);

const STALE: RaftMessageBody = { type: "appendEntriesReply", round: 0, result: { type: "staleTerm" } };

/** The leader's data about `node`. */
function progress(state: RaftState, node: string): unknown {
  return leaderOf(state)?.progress.find((of) => of.node === node);
}

describe("a broadcast", () => {
  test("is refused by a follower, which names the leader that it knows", () => {
    const state = started();
    expect(after(state, broadcast("x"))).toEqual({ state, effects: [refused(broadcast("x"), "notLeader", null)] });
    const following = after(state, from(b, 1, entriesAfter(0, 0, []))).state;
    expect(after(following, broadcast("x")).effects).toEqual([refused(broadcast("x"), "notLeader", b)]);
  });

  test("is appended, and sent at once to the followers whose logs are known to agree", () => {
    const leader = after(elected(disk([])), from(b, 1, matchedTo(1))).state;
    const { state, effects } = after(leader, broadcast("x", "y"));
    expect(effects).toEqual([sentNow(b, 1, entriesAfter(1, 1, [command(1, "x"), command(1, "y")], 1))]);
    expect(termsOf(state.durable)).toEqual([1, 1, 1]);
  });

  test("of no commands changes nothing", () => {
    const leader = elected(disk([]));
    expect(after(leader, broadcast()).state).toBe(leader);
  });

  test("is refused as a whole if too much would be uncommitted", () => {
    const limited = configWith({ uncommittedMax: 3 });
    const leader = elected(disk([]), limited);
    const two = afterIn(limited, leader, broadcast("x", "y")).state;
    expect(lastIndex(two.durable.log)).toBe(3);
    expect(afterIn(limited, two, broadcast("z"))).toEqual({
      state: two,
      effects: [refused(broadcast("z"), "tooManyUncommitted", a)],
    });
    const room = afterIn(limited, two, from(b, 1, matchedTo(1)), broadcast("z")).state;
    expect(lastIndex(room.durable.log)).toBe(4);
    const committed = afterIn(limited, leader, from(b, 1, matchedTo(1)), broadcast(1, 2, 3, 4)).state;
    expect(lastIndex(committed.durable.log)).toBe(5);
  });
});

describe("AppendEntries RPC", () => {
  test("1. of an earlier term is answered with the term", () => {
    const state = started(disk(entriesOf([1, 3])));
    const step = after(state, from(b, 2, entriesAfter(0, 0, [noop(2)])));
    expect(step).toEqual({ state, effects: [sent(b, 3, STALE)] });
  });

  test("makes its receiver a follower, and restarts the election timer", () => {
    const { state, effects } = after(started(), from(b, 2, entriesAfter(0, 0, [])));
    expect(state.durable.term).toBe(2);
    expect(state.volatile.role).toMatchObject({ type: "follower", leader: b, incoming: null });
    expect(effects).toEqual([SET_ELECTION, sent(b, 2, matchedTo(0))]);
  });

  test("has no effect on a leader of the same term, since there is only one", () => {
    const leader = elected(disk([]));
    expect(after(leader, from(b, 1, entriesAfter(0, 0, [noop(1)])))).toEqual({ state: leader, effects: [] });
  });

  test("2. is refused if the previous entry is missing, and the answer contains the last index that may agree", () => {
    const state = started(disk(entriesOf([1, 1, 4])));
    const [missing] = after(state, from(b, 6, entriesAfter(6, 5, [noop(6)]))).effects.slice(-1);
    expect(missing).toEqual(sent(b, 6, conflictAt(6, 3, 4)));
    const [other] = after(state, from(b, 6, entriesAfter(3, 3, [noop(6)]))).effects.slice(-1);
    expect(other).toEqual(sent(b, 6, conflictAt(3, 2, 1)));
  });

  test("3., 4. deletes conflicting entries and all that follow, and appends the new ones", () => {
    const { state, effects } = after(
      started(disk(entriesOf([1, 1, 2, 2]))),
      from(b, 3, entriesAfter(1, 1, [command(1, "2@1"), command(3, "n")])),
    );
    expect(termsOf(state.durable)).toEqual([1, 1, 3]);
    expect(entryAt(state.durable.log, 3)).toEqual(command(3, "n"));
    expect(effects).toEqual([SET_ELECTION, sent(b, 3, matchedTo(3))]);
  });

  test("3. deletes no matching entries, even if the message is old", () => {
    const { state } = after(started(), from(b, 1, entriesAfter(0, 0, entriesOf([1, 1, 1]))));
    const old = after(state, from(b, 1, entriesAfter(0, 0, entriesOf([1]))));
    expect(old.state).toBe(state);
    expect(old.effects).toEqual([SET_ELECTION, sent(b, 1, matchedTo(3))]);
  });

  test("5. commits up to the leader's commit index, but only entries that its messages have verified", () => {
    const uncommitted = started(disk(entriesOf([1, 1, 1])));
    const heartbeat = after(uncommitted, from(b, 2, entriesAfter(1, 1, [], 3)));
    expect(heartbeat.state.volatile.commitIndex).toBe(1);
    expect(heartbeat.effects).toEqual([SET_ELECTION, deliver(1, "1@1"), sent(b, 2, matchedTo(1))]);
    const more = after(uncommitted, from(b, 2, entriesAfter(3, 1, [], 2)));
    expect(more.effects).toEqual([SET_ELECTION, deliver(1, "1@1"), deliver(2, "2@1"), sent(b, 2, matchedTo(3))]);
  });

  test("5. commits whether the entries or the commit index come first", () => {
    const x = from(b, 1, entriesAfter(0, 0, entriesOf([1])));
    const isCommitted = from(b, 1, entriesAfter(0, 0, [], 1));
    expect(after(started(), x, isCommitted).effects).toEqual([
      SET_ELECTION,
      deliver(1, "1@1"),
      sent(b, 1, matchedTo(1)),
    ]);
    expect(after(started(), isCommitted, x).effects).toEqual([
      SET_ELECTION,
      deliver(1, "1@1"),
      sent(b, 1, matchedTo(1)),
    ]);
    // Another leader may have other entries, and has not sent a commit index yet.
    const later = after(started(), isCommitted, from(c, 2, entriesAfter(0, 0, entriesOf([1]))));
    expect(later.state.volatile.commitIndex).toBe(0);
    const unverified = after(started(), x, from(c, 2, entriesAfter(0, 0, [], 1)));
    expect(unverified.state.volatile.commitIndex).toBe(0);
  });

  test("5. never decreases the commit index", () => {
    const { state } = after(started(), from(b, 1, entriesAfter(0, 0, entriesOf([1, 1]), 2)));
    const old = after(state, from(b, 1, entriesAfter(2, 1, [], 1)));
    expect(old.state).toBe(state);
  });

  test("from before the commit index is answered with that index, since the leader has all committed entries", () => {
    const { state } = after(started(), from(b, 1, entriesAfter(0, 0, entriesOf([1, 1]), 2)));
    const old = after(state, from(b, 1, entriesAfter(0, 0, entriesOf([1]), 1)));
    expect(old.effects).toEqual([SET_ELECTION, sent(b, 1, matchedTo(2))]);
  });

  test("from before the commit index has its later entries taken, since the leader waits for them", () => {
    const { state } = after(started(), from(b, 1, entriesAfter(0, 0, entriesOf([1, 1]), 2)));
    const again = after(state, from(b, 1, entriesAfter(0, 0, entriesOf([1, 1, 1, 1]), 3)));
    expect(again.state.durable).toEqual({ ...state.durable, log: disk(entriesOf([1, 1, 1, 1])).log });
    expect(again.effects).toEqual([SET_ELECTION, deliver(3, "3@1"), sent(b, 1, matchedTo(4))]);
  });

  test("from before the commit index has no entries taken that follow other committed ones", () => {
    const { state } = after(started(), from(b, 3, entriesAfter(0, 0, entriesOf([2, 2]), 2)));
    const faulty = after(state, from(b, 3, entriesAfter(0, 0, entriesOf([1, 1, 1]), 2)));
    expect(faulty.state.durable).toBe(state.durable);
    expect(faulty.effects).toEqual([SET_ELECTION, sent(b, 3, matchedTo(2))]);
  });

  test("that contradicts committed entries is dropped, and its term ignored", () => {
    const { state } = after(started(), from(b, 3, entriesAfter(0, 0, entriesOf([1, 1]), 2)));
    expect(after(state, from(c, 9, entriesAfter(2, 5, [noop(9)]))).state).toBe(state);
  });
});

describe("Figure 7: a leader of term 8 makes the followers' logs like its own", () => {
  const LEADER = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];

  test.each([
    ["a", [1, 1, 1, 4, 4, 5, 5, 6, 6]],
    ["b", [1, 1, 1, 4]],
    ["c", [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]],
    ["d", [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]],
    ["e", [1, 1, 1, 4, 4, 4, 4]],
    ["f", [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]],
  ])("follower %s", (_name, terms) => {
    const followerConfig = configWith({ self: b });
    let leader = elected(disk(entriesOf(LEADER), { term: 7 }), config, c);
    let follower = started(disk(entriesOf(terms)), followerConfig);
    let conflicts = 0;
    // The first message to b is lost.
    let { effects } = after(leader, request({ type: "reportLoss", node: b }));
    for (let rounds = 0; rounds < 10; rounds++) {
      const toFollower = effects.find((effect) => effect.type === "send" && effect.to === b);
      if (toFollower?.type !== "send") break;
      const received = { type: "receive", from: a, message: toFollower.message } as const;
      const answered = afterIn(followerConfig, follower, received);
      const reply = answered.effects.find((effect) => effect.type === "send");
      if (reply?.type !== "send" || reply.message.type !== "appendEntriesReply") throw new Error("no answer");
      if (reply.message.result.type === "conflict") conflicts++;
      follower = answered.state;
      ({ state: leader, effects } = after(leader, { type: "receive", from: b, message: reply.message }));
    }
    expect(termsOf(follower.durable)).toEqual([...LEADER, 8]);
    expect(progress(leader, b)).toMatchObject({ type: "replicate", match: 11 });
    // Whole terms are skipped: there is at most one refusal for each term that the logs do not share.
    expect(conflicts).toBeLessThanOrEqual(2);
  });
});

describe("committing", () => {
  test("delivers entries on the disks of a majority, and informs the followers at once", () => {
    const leader = after(elected(disk([])), from(b, 1, matchedTo(1)), broadcast("x", "y")).state;
    const { state, effects } = after(leader, from(b, 1, matchedTo(3)));
    expect(effects).toEqual([deliver(2, "x"), deliver(3, "y"), sentNow(b, 1, entriesAfter(3, 1, [], 3))]);
    expect(state.volatile.commitIndex).toBe(3);
    expect(after(state, from(c, 1, matchedTo(3))).effects).toEqual([sentNow(c, 1, entriesAfter(3, 1, [], 3))].slice(1));
  });

  test("counts the leader once the entry is on its disk, and not before", () => {
    const leader = elected(disk([]));
    const { state } = raft.step(config, leader, broadcast("x"));
    const answered = raft.step(config, state, from(b, 1, matchedTo(2)));
    expect(answered.state.volatile.commitIndex).toBe(1);
    expect(raft.step(config, answered.state, persisted(state)).effects[0]).toEqual(deliver(2, "x"));
  });

  test("does not need the leader's disk if the others are a majority", () => {
    const leader = elected(disk([]));
    const { state } = raft.step(config, leader, broadcast("x"));
    const one = raft.step(config, state, from(b, 1, matchedTo(2))).state;
    expect(raft.step(config, one, from(c, 1, matchedTo(2))).effects[0]).toEqual(deliver(2, "x"));
  });

  test("does not count a disk state of an earlier term, since its entries may have been replaced in memory", () => {
    // The disk is slow: it still writes three entries of term 1 that have already been replaced in memory.
    const old = disk(entriesOf([1, 1, 1]));
    const leader = elected(disk(entriesOf([1]), { term: 1 }));
    const longer = raft.step(config, leader, broadcast("x")).state;
    expect(lastIndex(longer.durable.log)).toBe(3);
    const answered = raft.step(config, longer, from(b, 2, matchedTo(3))).state;
    expect(raft.step(config, answered, { type: "persisted", durable: old }).state).toBe(answered);
  });

  test("does not wait for learners, nor count them", () => {
    const withLearner = configWith({ voters: [a, b, c], learners: [d] });
    const leader = elected(disk([]), withLearner);
    expect(afterIn(withLearner, leader, from(d, 1, matchedTo(1))).state.volatile.commitIndex).toBe(0);
    expect(afterIn(withLearner, leader, from(b, 1, matchedTo(1))).state.volatile.commitIndex).toBe(1);
  });
});

describe("Figure 8: entries of earlier terms are not committed by counting", () => {
  // (c) of the figure: S1 leads term 4, with an entry of term 2 on a majority, and one of term 4 only on its own disk.
  const s1 = elected(disk(entriesOf([1, 2]), { term: 3 }));

  test("a majority with the entry of term 2 commits nothing", () => {
    const { state } = after(s1, from(b, 4, matchedTo(2)), from(c, 4, matchedTo(2)));
    expect(state.volatile.commitIndex).toBe(0);
  });

  test("a majority with the entry of term 4 commits both (e)", () => {
    const { effects } = after(s1, from(b, 4, matchedTo(3)));
    expect(effects.slice(0, 2)).toEqual([deliver(1, "1@1"), deliver(2, "2@2")]);
  });

  test("until then the entry of term 2 can be replaced (d)", () => {
    const s2 = started(disk(entriesOf([1, 2])), configWith({ self: b }));
    const overwritten = afterIn(configWith({ self: b }), s2, from(c, 5, entriesAfter(1, 1, entriesOf([3], 1))));
    expect(termsOf(overwritten.state.durable)).toEqual([1, 3]);
  });
});

/** `value` as a proxy that counts reads of its arrays. */
function counting(value: Plain, count: () => void): Plain {
  if (typeof value !== "object" || value === null) return value;
  return new Proxy(value, {
    get(target, field, receiver): unknown {
      count();
      const part: unknown = Reflect.get(target, field, receiver);
      return typeof part === "object" ? counting(part as Plain, count) : part;
    },
  });
}

/** How often a leader with this many entries reads its log to append, send and commit an entry. */
function looks(entries: number): number {
  const roomy = configWith({ uncommittedMax: 2_000_000 });
  const terms = Array.from({ length: entries }, (_, at) => (at < entries / 2 ? 1 : 2));
  const leader = elected(disk(entriesOf(terms)), roomy);
  let count = 0;
  const log = counting(leader.durable.log, () => count++) as RaftDurable["log"];
  const state = { durable: { ...leader.durable, log }, volatile: { ...leader.volatile, commitIndex: entries } };
  const last = entries + 2;
  const inputs = [broadcast("x"), from(b, 3, conflictAt(entries, entries - 3, 1)), from(b, 3, matchedTo(last))];
  const step = afterIn(roomy, state, ...inputs);
  expect(step.state.volatile.commitIndex).toBe(last);
  return count;
}

test("a step on a log of a million entries reads little more of it than one on a log of a thousand", () => {
  expect(looks(1_000_000)).toBeLessThan(4 * looks(1_000));
});
