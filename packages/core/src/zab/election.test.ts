/** Phases 0 and 1 of Zab step by step: election and discovery. */

import { describe, expect, test } from "vitest";
import {
  a,
  ackEpoch,
  after,
  b,
  c,
  cEpoch,
  configOf,
  disk,
  from,
  HEARTBEAT,
  history,
  message,
  nodes,
  sent,
  started,
} from "../conformance/zab-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { zab, zabConfig } from "./index.ts";
import type { MessageBody, ZabState } from "./index.ts";

describe("a configuration", () => {
  test("names each node once, and has positive limits", () => {
    expect(() => zabConfig({ self: a, nodes: [a, b, a] })).toThrow("Node a is named twice.");
    expect(() => zabConfig({ self: c, nodes: [a, b] })).toThrow("Node c is not among the nodes: a, b.");
    expect(() => zabConfig({ self: a, nodes, silentHeartbeats: 0 })).toThrow("silentHeartbeats is 0");
    expect(() => zabConfig({ self: a, nodes, resendAfterHeartbeats: 0 })).toThrow("resendAfterHeartbeats is 0");
  });
});

describe("phase 0, the election", () => {
  const vote = (end = history(0, 0, 0)): MessageBody => ({ type: "vote", ...end });

  test("the only voter leads again after a former one has told it of a later epoch", () => {
    const alone = zabConfig({ self: a, nodes: [a], cluster: configOf(a).cluster });
    const told = zab.step(alone, zab.start(alone, zab.initial(alone)).state, from(b, 5, vote()));
    expect(told.state.volatile.role.type).toBe("looking");
    const { state } = zab.step(alone, told.state, HEARTBEAT);
    expect(zab.step(alone, state, { type: "persisted", durable: state.durable }).state.volatile.role.type).toBe(
      "leader",
    );
  });

  test("a node that starts votes for itself, with its history", () => {
    expect(zab.start(configOf(a), disk(2, ["1x", "2y"]))).toMatchObject({
      state: { volatile: { role: { type: "looking", supporters: [] } } },
      effects: [
        { type: "setTimer", timer: "heartbeat" },
        { type: "send", to: b, message: message(2, vote(history(2, 2, 2))), after: "now" },
        { type: "send", to: c, message: message(2, vote(history(2, 2, 2))), after: "now" },
      ],
    });
  });

  test("the current epoch counts first, then the last transaction's epoch and index, then the name", () => {
    const own = started(b, disk(2, ["1x", "2y"], { acceptedEpoch: 4 }));
    const supports = (node: NodeId, end: ReturnType<typeof history>): boolean =>
      sent(after(b, own, from(node, 4, vote(end))).effects)[0]?.[1].type === "cEpoch";
    expect(supports(a, history(3, 1, 1))).toBe(true);
    expect(supports(a, history(2, 3, 1))).toBe(true);
    expect(supports(a, history(2, 2, 3))).toBe(true);
    expect([supports(c, history(2, 2, 2)), supports(a, history(2, 2, 2))]).toEqual([true, false]);
    expect([supports(c, history(1, 3, 9)), supports(c, history(2, 1, 9))]).toEqual([false, false]);
  });

  test("a node supports its own supporter, if their histories are equal and that still looks for a leader", () => {
    const five = zabConfig({ self: c, nodes: ["a", "b", "c", "d", "e"].map(nodeId) });
    const step = (state: ZabState, of: MessageBody) => zab.step(five, state, from(b, 0, of));
    const { state } = step(zab.start(five, zab.initial(five)).state, { type: "cEpoch" });
    expect(sent(step(state, vote()).effects)).toEqual([[b, message(0, { type: "cEpoch" })]]);
    const ahead = { ...state, durable: disk(1, ["1x"]) };
    expect(sent(step(ahead, vote()).effects)).toEqual([[b, message(1, vote(history(1, 1, 1)))]]);
  });

  test("a node with the later history asks for support in turn", () => {
    const { effects } = after(b, started(b, disk(1, ["1x"])), from(c, 0, vote()));
    expect(effects).toEqual([{ type: "send", to: c, message: message(1, vote(history(1, 1, 1))), after: "now" }]);
  });

  test("a follower ignores votes, except for that of its leader, which has restarted", () => {
    const follower = after(b, started(b), from(c, 3, { type: "newEpoch" })).state;
    expect(after(b, follower, from(a, 0, vote(history(0, 0, 0))))).toEqual({ state: follower, effects: [] });
    const { state, effects } = after(b, follower, from(c, 3, vote()));
    expect(state.volatile.role.type).toBe("looking");
    expect(sent(effects).at(-1)).toEqual([c, message(3, { type: "cEpoch" })]);
  });
});

describe("phase 1, discovery", () => {
  test("with the support of a majority a node begins an epoch of its own, and says so once that is on disk", () => {
    const { state, effects } = after(c, started(c), cEpoch);
    expect(state.durable).toMatchObject({ acceptedEpoch: 3, currentEpoch: 0 });
    expect(effects).toEqual([
      { type: "setTimer", timer: "heartbeat" },
      { type: "send", to: a, message: message(3, { type: "newEpoch" }), after: "durable" },
      { type: "send", to: b, message: message(3, { type: "newEpoch" }), after: "durable" },
    ]);
  });

  test("a follower accepts the epoch, and tells how late its history is", () => {
    const { state, effects } = after(b, started(b, disk(1, ["1x"])), from(c, 3, { type: "newEpoch" }));
    expect(state.durable).toMatchObject({ acceptedEpoch: 3, currentEpoch: 1 });
    expect(effects.at(-1)).toEqual({
      type: "send",
      to: c,
      message: message(3, { type: "ackEpoch", ...history(1, 1, 1) }),
      after: "durable",
    });
  });

  test("it takes nothing from leaders of earlier epochs any more, and tells them", () => {
    const follower = after(b, started(b), from(c, 6, { type: "newEpoch" })).state;
    expect(after(b, follower, from(c, 3, { type: "newEpoch" }))).toEqual({
      state: follower,
      effects: [{ type: "send", to: c, message: message(6, { type: "superseded" }), after: "durable" }],
    });
  });

  test("a history that is later than the leader's does not count", () => {
    const { state } = after(c, started(c), cEpoch, ackEpoch(history(1, 1, 1)));
    expect(state.volatile.role).toMatchObject({ type: "discovering", acknowledged: [{ node: b }, { node: c }] });
    expect(after(c, state, HEARTBEAT, HEARTBEAT).state.volatile.role.type).toBe("looking");
  });
});
