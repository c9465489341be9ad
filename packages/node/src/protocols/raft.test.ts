import { log, nodeId, raft, raftConfig } from "@quorate/core";
import type { RaftMessage } from "@quorate/core";
import { expect, test } from "vitest";
import { raftRunnable } from "./raft.ts";

test("entries arrive in the order of the log, and heartbeats as soon as possible", () => {
  const heartbeat: RaftMessage = {
    cluster: "c",
    type: "appendEntries",
    term: 2,
    prevLogIndex: 4,
    prevLogTerm: 1,
    entries: [],
    leaderCommit: 4,
    round: 1,
  };
  expect(raftRunnable.isInOrder(heartbeat)).toBe(false);
  expect(raftRunnable.isInOrder({ ...heartbeat, entries: [{ type: "noop", term: 2 }] })).toBe(true);
});

test.each([
  ["quorumBehind", true],
  ["learnerBehind", true],
  ["changeUnderWay", false],
])("after the refusal %s, new voters stay learners so that removals go on: %s", (reason, learnersFirst) => {
  expect(raftRunnable.refusal("changeMembership", reason)).toEqual({ type: "membership", learnersFirst });
});

test.each([
  [4, true],
  [5, false],
])("with entries up to %i, a follower needs its part of a snapshot up to 5: %s", (verified, isNeeded) => {
  const config = raftConfig({ self: nodeId("a") });
  const { durable, volatile } = raft.start(config, raft.initial(config)).state;
  const incoming = { ...log.NO_CHUNKS, index: 5, term: 1 };
  const role = { type: "follower", leader: nodeId("b"), incoming, verified, leaderCommit: 5 } as const;
  expect(raftRunnable.dropsChunks?.("election", { durable, volatile: { ...volatile, role } })).toBe(isNeeded);
});
