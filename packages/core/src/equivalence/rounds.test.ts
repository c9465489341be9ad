/** Total order broadcast from consensus, in the order of the README. */

import { describe, expect, test } from "vitest";
import {
  HEARTBEAT,
  SET_HEARTBEAT,
  a,
  after,
  alive,
  b,
  broadcast,
  c,
  command,
  compact,
  configOf,
  decided,
  delivery,
  from,
  messagesOf,
  nodes,
  proposal,
  read,
  rounds,
  send,
  spread,
  started,
} from "../conformance/rounds-scenario.ts";
import type { State, Step, Told } from "../conformance/rounds-scenario.ts";
import { lastIndex } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { Input, NodeId } from "../protocol.ts";
import { latestDurable, roundsConfig } from "./index.ts";
import type { Messages, Rounds, RoundsMessage } from "./index.ts";

describe("a message is broadcast reliably", () => {
  test("the coordinator proposes it at once", () => {
    const { effects } = after(started(a), a, broadcast("x", "y"));
    expect(effects).toEqual(proposal(1, messagesOf(a, 1, "x", "y")));
  });

  test("another node sends it to all, and repeats it with each heartbeat", () => {
    const first = after(started(), b, broadcast("x"));
    expect(first.effects).toEqual([send(a, spread(1, "x")), send(c, spread(1, "x"))]);
    const second = after(first.state, b, broadcast("y"));
    expect(second.effects).toEqual([send(a, spread(2, "y")), send(c, spread(2, "y"))]);
    const { effects } = after(second.state, b, HEARTBEAT);
    expect(effects).toEqual([
      SET_HEARTBEAT,
      send(a, alive(1)),
      send(c, alive(1)),
      send(a, spread(1, "x", "y")),
      send(c, spread(1, "x", "y")),
    ]);
  });

  test("the coordinator proposes others' messages, once each, however often they arrive", () => {
    const { state, effects } = after(started(a), a, from(b, spread(1, "x")));
    expect(effects).toEqual(proposal(1, messagesOf(b, 1, "x")));
    expect(after(state, a, from(b, spread(1, "x")))).toEqual({ state, effects: [] });
    const overlapping = after(state, a, from(b, spread(1, "x", "y"))).state;
    expect(overlapping.volatile.undelivered).toEqual([messagesOf(b, 1, "x", "y")]);
  });

  test("messages after a gap are not accepted", () => {
    const state = started(a);
    expect(after(state, a, from(b, spread(2, "y")))).toEqual({ state, effects: [] });
  });

  test("the messages of a sender's later life replace those of an earlier one, not the reverse", () => {
    const later: RoundsMessage<Told> = { type: "messages", life: 2, first: 1, contents: [command("new")] };
    const { state } = after(started(), b, from(c, spread(1, "old")), from(c, later));
    expect(state.volatile.undelivered).toEqual([{ ...messagesOf(c, 1, "new"), life: 2 }]);
    expect(after(state, b, from(c, spread(1, "old", "older")))).toEqual({ state, effects: [] });
  });
});

describe("a round", () => {
  test("has one proposal, with the first messages of each node", () => {
    const { state, effects } = after(started(a), a, from(b, spread(1, "x", "y", "z")), broadcast("u"));
    expect(effects).toEqual([]);
    const next = after(state, a, decided(1, messagesOf(c, 1, "v")));
    expect(next.effects).toEqual([
      { type: "clearTimer", timer: "consensus retry" },
      delivery(1, "v"),
      ...proposal(2, messagesOf(a, 1, "u"), messagesOf(b, 1, "x", "y")),
    ]);
  });

  test("delivers the decided messages in their order, and the next round proposes the others", () => {
    const waiting = after(started(a), a, broadcast("x"), broadcast("y")).state;
    const { state, effects } = after(waiting, a, decided(1, messagesOf(a, 1, "x"), messagesOf(b, 1, "u", "v")));
    expect(effects).toEqual([
      { type: "clearTimer", timer: "consensus retry" },
      delivery(1, "x"),
      delivery(2, "u"),
      delivery(3, "v"),
      ...proposal(2, messagesOf(a, 2, "y")),
    ]);
    expect(state.durable.instance).toEqual({ round: 2, state: { promises: 1 } });
  });

  test("leaves nothing of its messages for the next ones, however late they arrive again", () => {
    const { state } = after(started(), b, from(a, spread(1, "x", "y", "z")), decided(1, messagesOf(a, 1, "x", "y")));
    expect(state.volatile.undelivered).toEqual([messagesOf(a, 3, "z")]);
    expect(after(state, b, from(a, spread(1, "x", "y", "z")))).toEqual({ state, effects: [] });
    const { state: next } = after(state, b, decided(2, messagesOf(a, 3, "z")));
    expect(after(next, b, from(a, spread(1, "x", "y", "z")))).toEqual({ state: next, effects: [] });
  });

  test("that decides anything else than messages delivers nothing", () => {
    for (const value of [7, { from: a }, { from: a, life: 1, first: 0, contents: [] }, [null]]) {
      const { state, effects } = after(started(), b, decided(1, value));
      expect(effects).toEqual([]);
      expect(latestDurable(state).instance.round).toBe(2);
    }
  });

  test("has timers of its own, which end with it", () => {
    const { state } = after(started(a), a, broadcast("x"));
    const retry: Input<Rounds<Told>> = { type: "timeout", timer: "consensus retry" };
    expect(after(state, a, retry)).toEqual({ state, effects: [{ type: "setTimer", timer: "consensus retry" }] });
    const { state: next } = after(state, a, decided(1, messagesOf(a, 1, "x")));
    expect(after(next, a, retry)).toEqual({ state: next, effects: [] });
  });

  test("that has ended ignores messages", () => {
    const { state } = after(started(), b, decided(1, messagesOf(a, 1, "x")));
    expect(after(state, b, decided(1, messagesOf(a, 1, "y")))).toEqual({ state, effects: [] });
  });
});

describe("a read", () => {
  test("is answered once it has its place in the order, only by the node that was asked", () => {
    const { state, effects } = after(started(), b, read("r"));
    const contents = [{ type: "read", id: "r" }] as const;
    const message = { type: "messages", life: 1, first: 1, contents } as const;
    expect(effects).toEqual([send(a, message), send(c, message)]);
    const decision = decided(1, messagesOf(a, 1, "x"), { from: b, life: 1, first: 1, contents });
    expect(after(state, b, decision).effects).toEqual([
      delivery(1, "x"),
      { type: "output", output: { type: "readable", id: "r", index: 2 } },
    ]);
    expect(after(started(c), c, decision).effects).toEqual([delivery(1, "x")]);
  });

  test("is not answered after a restart", () => {
    const contents = [{ type: "read", id: "r" }] as const;
    const { durable } = after(started(), b, read("r"), decided(1, { from: b, life: 1, first: 1, contents })).state;
    expect(rounds.start(configOf(b), durable).effects).toEqual([SET_HEARTBEAT]);
  });
});

describe("a refusal", () => {
  const refusal = (request: Rounds<Told>["request"], reason: string, leader: NodeId | null): Step["effects"] => [
    { type: "output", output: { type: "refused", request, reason, leader } },
  ];

  test("names the coordinator, and concerns all commands of a broadcast", () => {
    const full = after(started(), b, broadcast("1", "2", "3", "4")).state;
    const request = { type: "broadcast", commands: ["5"] } as const;
    const refused = refusal(request, "tooManyUndelivered", a);
    expect(after(full, b, { type: "request", request })).toEqual({ state: full, effects: refused });
    expect(after(started(), b, broadcast())).toEqual({ state: started(), effects: [] });
  });

  test.each([
    [1, ["s"], "alreadyCompacted"],
    [4, ["s"], "notDelivered"],
    [0.5, ["s"], "notDelivered"],
    [2, [], "emptySnapshot"],
  ])("of a snapshot at %d with the chunks %j: %s", (index, chunks, reason) => {
    const { state } = after(started(), b, decided(1, messagesOf(a, 1, "x", "y", "z")), compact(1, "s"));
    const request = { type: "compact", index, chunks } as const;
    const refused = refusal(request, reason, a);
    expect(after(state, b, { type: "request", request })).toEqual({ state, effects: refused });
  });
});

describe("the coordinator", () => {
  const claim = (node: NodeId, life: number): Messages => ({
    from: node,
    life,
    first: 1,
    contents: [{ type: "coordinate", replaces: 0 }],
  });

  test("that is silent is replaced by the next node, which proposes that", () => {
    const once = after(started(), b, HEARTBEAT).state;
    expect(once.volatile.waited).toBe(1);
    const { state, effects } = after(once, b, HEARTBEAT);
    expect(effects).toEqual([SET_HEARTBEAT, send(a, alive(1)), send(c, alive(1)), ...proposal(1, claim(b, 1))]);
    const next = after(state, b, decided(1, claim(b, 1))).state;
    expect(next.volatile.position.coordinator).toEqual({ node: b, life: 1, since: 1 });
    expect(after(next, b, broadcast("x")).effects).toEqual(proposal(2, messagesOf(b, 2, "x")));
  });

  test("that is gone is waited for once, though the next round decides what it had proposed", () => {
    const effectsOf = (gone: { goneAfterHeartbeats?: number }, ...inputs: readonly Input<Rounds<Told>>[]) => {
      const config = { ...configOf(b), ...gone };
      const state = inputs.reduce((before, input) => rounds.step(config, before, input).state, started());
      return rounds
        .step(config, state, decided(1, messagesOf(a, 1, "x")))
        .effects.filter(({ type }) => type === "send");
    };
    const gone = { goneAfterHeartbeats: 1 };
    expect(effectsOf(gone, HEARTBEAT, HEARTBEAT)).toEqual(proposal(2, claim(b, 1)).slice(0, 1));
    expect(effectsOf({}, HEARTBEAT, HEARTBEAT)).toEqual([]);
    expect(effectsOf(gone, HEARTBEAT, HEARTBEAT, from(a, alive(1)))).toEqual([]);
  });

  test("that is gone gets the whole time after a round, from a node that has not proposed yet", () => {
    const config = { ...configOf(b), goneAfterHeartbeats: 1 };
    const inputs = [HEARTBEAT, decided(1, messagesOf(a, 1, "x"))];
    const { volatile } = inputs.reduce((before, input) => rounds.step(config, before, input).state, started());
    expect(volatile.waited).toBe(0);
  });

  test("that is new gets its time, also from a node that has not heard it yet", () => {
    const config = { ...configOf(b), goneAfterHeartbeats: 1 };
    const inputs = [HEARTBEAT, HEARTBEAT, decided(1, claim(c, 1))];
    const { volatile } = inputs.reduce((before, input) => rounds.step(config, before, input).state, started());
    expect(volatile).toMatchObject({ waited: 0, hasProposed: false });
  });

  test("that is heard is not replaced, unless messages wait all the same", () => {
    expect(after(started(), b, HEARTBEAT, from(a, alive(1))).state.volatile.waited).toBe(0);
    expect(after(started(), b, broadcast("x"), HEARTBEAT, from(a, alive(1))).state.volatile.waited).toBe(1);
    expect(after(started(), b, HEARTBEAT, from(c, alive(1))).state.volatile.waited).toBe(1);
  });

  test("is replaced once, by the first of several nodes that try", () => {
    const { position } = after(started(), b, decided(1, claim(c, 1), claim(b, 1))).state.volatile;
    expect(position.coordinator).toEqual({ node: c, life: 1, since: 1 });
  });

  test("has to be silent for longer until the third node replaces it", () => {
    const thrice = after(started(c), c, HEARTBEAT, HEARTBEAT, HEARTBEAT);
    expect(thrice.effects).toEqual([SET_HEARTBEAT, send(a, alive(1)), send(b, alive(1))]);
    expect(after(thrice.state, c, HEARTBEAT).effects).toContainEqual(proposal(1, claim(c, 1))[0]);
  });

  test("that restarts asks for the role again, once", () => {
    const { state } = rounds.start(configOf(a), started(a).durable);
    const again = after(state, a, HEARTBEAT);
    expect(again.effects.slice(3)).toEqual(proposal(1, claim(a, 2)));
    expect(after(again.state, a, HEARTBEAT).effects).toHaveLength(3);
  });
});

describe("a decision", () => {
  const log = (state: State) => state.durable.log;

  test("is written with the next proposal that the node accepts, and clients need not wait for that", () => {
    const first = after(started(), b, decided(1, messagesOf(a, 1, "x")));
    expect(first.effects).toEqual([delivery(1, "x")]);
    expect(first.state.durable).toEqual(started().durable);
    const second = after(first.state, b, decided(2, messagesOf(a, 2, "y")));
    expect(second.state.durable).toBe(first.state.durable);
    expect(lastIndex(log(second.state))).toBe(0);
    expect(lastIndex(log(after(second.state, b, HEARTBEAT).state))).toBe(2);
    const coordinating = after(started(a), a, decided(1, messagesOf(a, 1, "x")), broadcast("y")).state;
    expect([lastIndex(log(coordinating)), coordinating.volatile.ahead]).toEqual([1, null]);
  });

  test("is learned again if the node crashes before", () => {
    const { durable } = after(started(), b, decided(1, messagesOf(a, 1, "x"))).state;
    const restarted = rounds.start(configOf(b), durable);
    expect(restarted.effects).toEqual([SET_HEARTBEAT]);
    expect(after(restarted.state, b, decided(1, messagesOf(a, 1, "x"))).effects).toEqual([delivery(1, "x")]);
  });
});

test("a restarted node restores its snapshot, and delivers the rest of its log again", () => {
  const { durable } = after(started(), b, decided(1, messagesOf(a, 1, "x", "y")), compact(1, "s")).state;
  const { state, effects } = rounds.start(configOf(b), durable);
  expect(effects).toEqual([
    SET_HEARTBEAT,
    { type: "output", output: { type: "restore", index: 1, chunks: ["s"] } },
    delivery(2, "y"),
  ]);
  expect(state.durable.lives).toBe(2);
  expect(state.volatile.position.delivered).toEqual([{ node: a, life: 1, number: 2 }]);
});

test.each([
  [{ self: nodeId("d"), nodes }, "Node d is not among the nodes: a, b, c."],
  [{ self: a, nodes: [a, b, a] }, "Node a is named twice."],
  [{ self: a, nodes, silentHeartbeats: 0 }, "silentHeartbeats is 0, and has to be a safe integer of at least 1."],
  [{ self: a, nodes, bytesPerRoundMax: 0.5 }, "bytesPerRoundMax is 0.5, and has to be a safe integer of at least 1."],
])("a wrong configuration is reported: %j", (options, message) => {
  expect(() => roundsConfig({ ...options, consensus: null })).toThrow(new RangeError(message));
});
