/** Phase 2 of Zab step by step: synchronisation. */

import { describe, expect, test } from "vitest";
import {
  a,
  ack,
  ackEpoch,
  ackLeader,
  after,
  b,
  broadcast,
  c,
  cEpoch,
  configOf,
  delivered,
  disk,
  established,
  from,
  history,
  message,
  outputs,
  refusals,
  sent,
  started,
  transactions,
} from "../conformance/zab-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { knownLeader, zab, zabConfig } from "./index.ts";
import type { Message, MessageBody, ZabInput, ZabState } from "./index.ts";

describe("phase 2, synchronisation", () => {
  const part = (of: Partial<Extract<Message, { type: "newLeader" }>>): MessageBody => ({
    type: "newLeader",
    after: 0,
    afterEpoch: 0,
    entries: [],
    commitIndex: 0,
    round: 0,
    beginning: 0,
    ...of,
  });

  test("DIFF: a follower gets the transactions that it lacks", () => {
    const { state, effects } = after(c, started(c, disk(1, ["1x", "1y"])), cEpoch, ackEpoch(history(1, 1, 1)));
    expect(state.durable.currentEpoch).toBe(3);
    expect(sent(effects)).toEqual([
      [b, message(3, part({ after: 1, afterEpoch: 1, entries: transactions("1y"), beginning: 2 }))],
    ]);
  });

  test("the current epoch changes with the last part of the history, not before", () => {
    const first = part({ entries: transactions("1x"), beginning: 2 });
    const begun = after(b, started(b), from(c, 3, first));
    expect(begun.state.durable).toMatchObject({ acceptedEpoch: 3, currentEpoch: 0 });
    expect(sent(begun.effects)).toEqual([
      [c, message(3, { type: "ack", round: 0, result: { type: "agreed", index: 1 } })],
    ]);
    const last = part({ after: 1, afterEpoch: 1, entries: transactions("1y"), beginning: 2 });
    const { state, effects } = after(b, begun.state, from(c, 3, last));
    expect(state.durable).toEqual(disk(3, ["1x", "1y"]));
    expect(effects.at(-1)).toEqual({
      type: "send",
      to: c,
      message: message(3, { type: "ackLeader", index: 2, round: 0 }),
      after: "durable",
    });
  });

  test("TRUNC: a follower deletes what its leader does not have", () => {
    const follower = started(b, disk(1, ["1x", "1y", "1z"]));
    const { state } = after(b, follower, from(c, 3, part({ after: 1, afterEpoch: 1, beginning: 1 })));
    expect(state.durable).toEqual(disk(3, ["1x"]));
  });

  test("a follower whose history differs tells where the two may agree", () => {
    const follower = started(b, disk(1, ["1x", "1y"]));
    const { effects } = after(b, follower, from(c, 3, part({ after: 2, afterEpoch: 2, beginning: 2 })));
    const behind = { type: "behind", after: 2, index: 2, indexEpoch: 1 } as const;
    expect(sent(effects)).toEqual([[c, message(3, { type: "ack", round: 0, result: behind })]]);
  });

  test("SNAP: a follower that lacks compacted transactions gets the snapshot, in chunks", () => {
    const snapshot = { index: 2, epoch: 1, chunks: ["s1", "s2"] };
    const { effects } = after(c, started(c, disk(1, ["1z"], { snapshot })), cEpoch, ackEpoch());
    const chunk = { type: "snap", index: 2, indexEpoch: 1, count: 2, beginning: 3, round: 0 } as const;
    expect(sent(effects)).toEqual([[b, message(3, { ...chunk, first: 0, chunks: ["s1"] })]]);

    const first = after(b, started(b), from(c, 3, { ...chunk, first: 0, chunks: ["s1"] }));
    const wanted = { type: "wanted", index: 2, chunk: 1, isLost: false } as const;
    expect(sent(first.effects)).toEqual([[c, message(3, { type: "ack", round: 0, result: wanted })]]);
    const second = after(b, first.state, from(c, 3, { ...chunk, first: 1, chunks: ["s2"] }));
    expect(outputs(second.effects)).toEqual([{ type: "restore", index: 2, chunks: ["s1", "s2"] }]);
    expect(second.state.durable).toEqual({ ...disk(0, [], { snapshot }), acceptedEpoch: 3 });
  });

  test.each([
    { leader: c, epoch: 3, restored: [{ chunks: ["s1", "s2"] }] },
    { leader: a, epoch: 4, restored: [] },
  ])("a node that misses its leader keeps chunks for the same epoch only: $epoch", ({ leader, epoch, restored }) => {
    const chunk = { type: "snap", index: 2, indexEpoch: 1, count: 2, beginning: 3, round: 0 } as const;
    const first = from(c, 3, { ...chunk, first: 0, chunks: ["s1"] });
    const { state } = after(b, started(b), first, { type: "timeout", timer: "silence" });
    expect(state.volatile.role.type).toBe("looking");
    const { effects } = after(b, state, from(leader, epoch, { ...chunk, first: 1, chunks: ["s2"] }));
    expect(outputs(effects)).toMatchObject(restored);
  });

  test("a snapshot that a follower's history contains changes nothing: later transactions may be acknowledged", () => {
    const follower = started(b, disk(3, ["3x", "3y", "3z"]));
    const chunk = { type: "snap", index: 2, indexEpoch: 3, first: 0, chunks: ["s"], count: 1, beginning: 0, round: 0 };
    const { state, effects } = after(b, follower, from(c, 3, chunk as MessageBody));
    expect(state.durable).toBe(follower.durable);
    expect(delivered(effects)).toHaveLength(2);
  });

  test("the history is committed once a majority has accepted it, without a transaction of the new epoch", () => {
    const own = started(c, disk(1, ["1x", "1y"]));
    const leading = after(c, own, cEpoch, ackEpoch(history(1, 1, 2)));
    expect([delivered(leading.effects), knownLeader(configOf(c), leading.state)]).toEqual([[], null]);
    expect(refusals(after(c, leading.state, broadcast("z")))).toEqual(["notLeader"]);
    const { state, effects } = after(c, leading.state, ackLeader(b, 2));
    expect(delivered(effects)).toEqual([
      { type: "deliver", index: 1, command: "x" },
      { type: "deliver", index: 2, command: "y" },
    ]);
    expect(sent(effects)).toEqual([[b, message(3, { type: "commit", index: 2 })]]);
    expect(knownLeader(configOf(c), state)).toBe(c);
  });

  test("a node that accepts the epoch later is synchronised, and learns what is committed", () => {
    const leading = after(c, established(), broadcast("x"), ack(b, 1)).state;
    const late = after(c, leading, from(a, 3, { type: "ackEpoch", ...history(0, 0, 0) }));
    expect(sent(late.effects)).toEqual([[a, message(3, part({ entries: transactions("3x"), commitIndex: 1 }))]]);
    expect(sent(after(c, late.state, ackLeader(a, 1)).effects)).toEqual([
      [a, message(3, { type: "commit", index: 1 })],
    ]);
  });
});

test("a message that arrives twice counts once", () => {
  const five = [a, b, c, nodeId("d"), nodeId("e")];
  const config = zabConfig({ self: nodeId("e"), nodes: five });
  const roles = (...inputs: readonly ZabInput[]): ZabState => {
    let { state } = zab.start(config, zab.initial(config));
    for (const input of inputs) {
      const next = zab.step(config, state, input).state;
      const isWritten = next.durable === state.durable;
      state = isWritten ? next : zab.step(config, next, { type: "persisted", durable: next.durable }).state;
    }
    return state;
  };
  const supported = [a, a, b].map((node) => from(node, 0, { type: "cEpoch" }));
  const accepts = (node: NodeId): ZabInput => from(node, 5, { type: "ackEpoch", ...history(0, 0, 0) });
  const holds = (node: NodeId): ZabInput => from(node, 5, { type: "ackLeader", index: 0, round: 0 });
  expect(roles(...supported.slice(0, 2)).volatile.role.type).toBe("looking");
  expect(roles(...supported, accepts(a), accepts(a)).volatile.role.type).toBe("discovering");
  const leading = [...supported, accepts(a), accepts(b)];
  expect(knownLeader(config, roles(...leading, holds(a), holds(a)))).toBeNull();
  expect(knownLeader(config, roles(...leading, holds(a), holds(b)))).toBe("e");
});
