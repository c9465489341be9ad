/** Phase 3 of Zab step by step: broadcast, reads, and planned changes of the leader. */

import { describe, expect, test } from "vitest";
import {
  ack,
  ackEpoch,
  after,
  b,
  broadcast,
  c,
  configOf,
  delivered,
  established,
  from,
  HEARTBEAT,
  message,
  nodes,
  outputs,
  refusals,
  request,
  sent,
  started,
  transactions,
} from "../conformance/zab-scenario.ts";
import { lastIndex } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { knownLeader, zab, zabConfig } from "./index.ts";
import type { Message, MessageBody, ZabInput } from "./index.ts";

describe("phase 3, broadcast", () => {
  const propose = (of: Partial<Extract<Message, { type: "propose" }>>): MessageBody => ({
    type: "propose",
    after: 0,
    afterEpoch: 0,
    entries: [],
    commitIndex: 0,
    round: 0,
    ...of,
  });

  test("the leader proposes before its own disk has the transactions", () => {
    const { effects } = zab.step(configOf(c), established(), broadcast("x", "y"));
    expect(effects).toEqual([
      { type: "send", to: b, message: message(3, propose({ entries: transactions("3x", "3y") })), after: "now" },
    ]);
  });

  test("what a majority has on disk is committed, whether or not the leader is among them", () => {
    const slow = zab.step(configOf(c), established(), broadcast("x"));
    const one = zab.step(configOf(c), slow.state, ack(b, 1));
    expect(delivered(one.effects)).toEqual([]);
    const { effects } = zab.step(configOf(c), one.state, { type: "persisted", durable: one.state.durable });
    expect(delivered(effects)).toEqual([{ type: "deliver", index: 1, command: "x" }]);
    expect(sent(effects)).toEqual([[b, message(3, { type: "commit", index: 1 })]]);
  });

  test("a follower acknowledges, and delivers what is committed", () => {
    const accepted = after(
      b,
      started(b),
      from(c, 3, { ...propose({}), type: "newLeader", beginning: 0 } as MessageBody),
    );
    const proposed = after(b, accepted.state, from(c, 3, propose({ entries: transactions("3x", "3y") })));
    expect(proposed.effects).toEqual([
      { type: "setTimer", timer: "silence" },
      {
        type: "send",
        to: c,
        message: message(3, { type: "ack", round: 0, result: { type: "agreed", index: 2 } }),
        after: "durable",
      },
    ]);
    const { effects } = after(b, proposed.state, from(c, 3, { type: "commit", index: 1 }));
    expect(outputs(effects)).toEqual([{ type: "deliver", index: 1, command: "x" }]);
  });

  test("a follower that has not accepted the epoch's history takes no proposals", () => {
    const follower = after(b, started(b), from(c, 3, { type: "newEpoch" })).state;
    expect(after(b, follower, from(c, 3, propose({ entries: transactions("3x") })))).toEqual({
      state: follower,
      effects: [],
    });
  });

  test("a leader without answers from a majority gives up", () => {
    const { state } = after(c, established(), HEARTBEAT, HEARTBEAT);
    expect(state.volatile.role.type).toBe("looking");
  });

  describe("with repeatsEpoch", () => {
    function run(repeatsEpoch: boolean, ...inputs: readonly ZabInput[]) {
      const config = zabConfig({ self: c, nodes, silentHeartbeats: 4, repeatsEpoch });
      let state = established();
      return inputs.map((input) => {
        const step = zab.step(config, state, input);
        ({ state } = step);
        const toB = sent(step.effects).flatMap(([to, { type }]) => (to === b ? [type] : []));
        return [state.volatile.role.type, ...toB, ...outputs(step.effects)];
      });
    }
    const [usual, late] = [
      ["leader", "propose"],
      ["leader", "propose", "newEpoch"],
    ];

    test("a follower that has not answered a heartbeat gets the epoch again, and its answer keeps the leader in place", () => {
      const inputs = [HEARTBEAT, HEARTBEAT, HEARTBEAT, ackEpoch(), HEARTBEAT, HEARTBEAT];
      expect(run(true, ...inputs)).toEqual([usual, late, late, ["leader"], usual, late]);
      expect(run(false, ...inputs).slice(0, 5)).toEqual([usual, usual, usual, ["leader"], ["looking", "vote"]]);
    });

    test("the answer of one follower says nothing about another", () => {
      const ofA = from(nodeId("a"), 3, { type: "ackEpoch", currentEpoch: 0, index: 0, indexEpoch: 0 });
      expect(run(true, ofA, HEARTBEAT, ofA, HEARTBEAT).at(-1)).toEqual(late);
    });

    test("that answer confirms no read, and without it the leader gives up as usual", () => {
      expect(run(true, request({ type: "read", id: "r" }), ackEpoch())).toEqual([usual, ["leader"]]);
      expect(run(true, HEARTBEAT, HEARTBEAT, HEARTBEAT, HEARTBEAT).at(-1)).toEqual(["looking", "vote"]);
    });
  });

  test("a follower that misses its leader looks for another one", () => {
    const follower = after(b, started(b), from(c, 3, { type: "newEpoch" })).state;
    expect(knownLeader(configOf(b), follower)).toBe(c);
    const { state } = after(b, follower, { type: "timeout", timer: "silence" });
    expect([state.volatile.role.type, knownLeader(configOf(b), state)]).toEqual(["looking", null]);
  });
});

describe("requests", () => {
  test("a read is answered after a round of the epoch", () => {
    const asked = after(c, established(), request({ type: "read", id: "r" }));
    expect([outputs(asked.effects), sent(asked.effects)[0]?.[1]]).toMatchObject([[], { type: "propose", round: 1 }]);
    expect(outputs(after(c, asked.state, ack(b, 0, 0)).effects)).toEqual([]);
    expect(outputs(after(c, asked.state, ack(b, 0, 1)).effects)).toEqual([{ type: "readable", id: "r", index: 0 }]);
  });

  test("a target takes over once it has the whole history; until then commands are refused", () => {
    const toB = request({ type: "transferLeadership", to: b });
    const waiting = after(c, established(), broadcast("x"), toB);
    expect(sent(waiting.effects)).toEqual([]);
    expect(refusals(after(c, waiting.state, broadcast("y")))).toEqual(["transferring"]);
    expect(refusals(after(c, waiting.state, toB))).toEqual(["transferring"]);
    const { effects } = after(c, waiting.state, ack(b, 1));
    expect(sent(effects)).toContainEqual([b, message(3, { type: "takeOver" })]);
    expect(after(b, started(b), from(c, 3, { type: "takeOver" })).state).toMatchObject({
      durable: { acceptedEpoch: 5 },
      volatile: { role: { type: "discovering" } },
    });
    const timeout = after(c, waiting.state, { type: "timeout", timer: "transfer" });
    expect(lastIndex(after(c, timeout.state, broadcast("y")).state.durable.log)).toBe(2);
  });

  test("a transfer needs another member as its target", () => {
    const to = (node: NodeId): ZabInput => request({ type: "transferLeadership", to: node });
    expect(refusals(after(c, established(), to(c)))).toEqual(["targetIsLeader"]);
    expect(refusals(after(c, established(), to(nodeId("d"))))).toEqual(["targetNotMember"]);
    expect(refusals(after(b, started(b), to(c)))).toEqual(["notLeader"]);
  });
});
