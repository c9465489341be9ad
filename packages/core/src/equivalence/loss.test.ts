/** What a node sends again when its transport reports a loss. */

import { describe, expect, expectTypeOf, test } from "vitest";
import { paxosMembers } from "../conformance/paxos.ts";
import { a, b, c, command, spread } from "../conformance/rounds-scenario.ts";
import { paxos } from "../paxos/index.ts";
import type { Paxos } from "../paxos/index.ts";
import { nodeId } from "../protocol.ts";
import type { Input, NodeId } from "../protocol.ts";
import type { TotalOrderRequest } from "../total-order/index.ts";
import { firstPosition, roundsConfig, totalOrderWithLossReports } from "./index.ts";
import type { ReportLoss, Rounds, RoundsMessage } from "./index.ts";

type In = Input<Rounds<Paxos, ReportLoss>>;

const protocol = totalOrderWithLossReports(paxos);
const members = paxosMembers([a, b, c]);

/** The step of `self` on a loss to `node`, after these inputs. */
function onLoss(self: NodeId, node: NodeId, ...inputs: readonly In[]) {
  const consensus = members.find(({ id }) => id === self)?.config ?? expect.unreachable();
  const limits = { messagesPerRoundMax: 2, bytesPerRoundMax: 500, silentHeartbeats: 2 };
  const config = roundsConfig({ self, nodes: [a, b, c], consensus, ...limits });
  const started = protocol.start(config, protocol.initial(config)).state;
  const before = inputs.reduce((state, input) => protocol.step(config, state, input).state, started);
  return { before, ...protocol.step(config, before, { type: "request", request: { type: "reportLoss", node } }) };
}

const broadcast = (...commands: readonly string[]): In => ({
  type: "request",
  request: { type: "broadcast", commands },
});
const from = (node: NodeId, message: RoundsMessage<Paxos>): In => ({ type: "receive", from: node, message });
const send = (to: NodeId, message: unknown) => ({ type: "send", to, message, after: "durable" });

describe("a node that does not propose", () => {
  test("sends all its undelivered messages again, to that node alone, in portions", () => {
    const { before, state, effects } = onLoss(b, a, broadcast("x"), broadcast("y", "z"));
    expect(effects).toEqual([send(a, spread(1, "x", "y")), send(a, spread(3, "z"))]);
    expect(state).toBe(before);
  });

  test("keeps the limit of bytes", () => {
    const long = "y".repeat(600);
    const { effects } = onLoss(b, c, broadcast("x", long, "z"));
    expect(effects).toEqual([send(c, spread(1, "x")), send(c, spread(2, long)), send(c, spread(3, "z"))]);
  });

  test("does not pass on the messages of others", () => {
    expect(onLoss(b, a, from(c, { type: "messages", life: 1, first: 1, contents: [command("x")] })).effects).toEqual(
      [],
    );
  });

  test.each([b, nodeId("stranger")])("sends nothing to %s, which is not a peer", (node) => {
    expect(onLoss(b, node, broadcast("x")).effects).toEqual([]);
  });
});

describe("the coordinator", () => {
  const ballot = { round: 0, node: a };

  test("sends its proposal again, to that node alone, and leaves the timer as it is", () => {
    const { before, state, effects } = onLoss(a, c, broadcast("x"));
    const value = [{ from: a, life: 1, first: 1, contents: [command("x")] }];
    expect(effects).toEqual([send(c, { type: "consensus", round: 1, message: { type: "accept", ballot, value } })]);
    expect(state).toBe(before);
  });

  test("does not begin a new ballot after a rejection, which would not be on its disk", () => {
    const rejected = { type: "rejected", ballot, promised: { round: 1, node: b } } as const;
    const inputs = [broadcast("x"), from(c, { type: "consensus", round: 1, message: rejected })];
    const { before, state, effects } = onLoss(a, c, ...inputs);
    expect(before.volatile.consensus.proposer.phase).toBe("rejected");
    expect(effects).toEqual([]);
    expect(state).toBe(before);
  });
});

describe("a node that lacks decisions", () => {
  const ahead = from(a, { type: "alive", round: 3, index: 3 });
  const behind = { type: "behind", round: 1, index: 0, snapshot: null };

  test("asks again, if the loss concerns the node that it has asked", () => {
    expect(onLoss(b, a, ahead).effects).toEqual([send(a, behind)]);
    expect(onLoss(b, c, ahead).effects).toEqual([]);
  });

  test("does not begin its wait again, or a link that always breaks would keep it from asking another node", () => {
    const { before, state } = onLoss(b, a, ahead, { type: "timeout", timer: "heartbeat" });
    expect(before.volatile.catchUp?.silent).toBe(1);
    expect(state).toBe(before);
  });

  test("keeps the chunks of a snapshot that it has", () => {
    const snapshot = { index: 3, round: 2, position: firstPosition([a, b, c]) };
    const chunk = from(a, { type: "snapshot", snapshot, at: 0, count: 2, chunk: "s", next: 3, latest: 3, entries: [] });
    expect(onLoss(b, a, ahead, chunk).effects).toEqual([send(a, { ...behind, snapshot: { index: 3, chunks: 1 } })]);
  });
});

test("for a caller that reports no losses, the requests are the common ones", () => {
  expectTypeOf<Rounds<Paxos>["request"]>().toEqualTypeOf<TotalOrderRequest>();
});
