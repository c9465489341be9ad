/** How commands are chosen and learned: "Paxos Made Simple", sections 2.2, 2.3 and 3. */

import { describe, expect, test } from "vitest";
import {
  a,
  accept,
  accepted,
  after,
  b,
  broadcast,
  c,
  command,
  configOf,
  delivered,
  disk,
  from,
  hole,
  leading,
  message,
  promise,
  refusals,
  sent,
  started,
  timeout,
} from "../conformance/multi-paxos-scenario.ts";
import { knownLeader, matchOf, multiPaxos, leaderOf } from "./index.ts";

/** The leader a, whose acceptors b and c have both promised. */
const leader = (config = configOf(a)) => after(config, leading(config), from(c, 1, promise(0, [])));

describe("phase 2", () => {
  test("(a) sends each command in the next slot, while earlier ones are not chosen and the leader's disk writes", () => {
    const first = multiPaxos.step(configOf(a), leader().state, broadcast("x"));
    const { effects } = multiPaxos.step(configOf(a), first.state, broadcast("y", "z"));
    const proposals = [command(1, "y"), command(1, "z")];
    expect(effects).toEqual(
      [b, c].map((to) => ({ type: "send", to, message: message(1, accept(1, proposals)), after: "now" })),
    );
  });

  test("(b) accepts proposals in any order, and answers once they are on disk", () => {
    const config = configOf(b);
    const later = after(config, started(config), from(a, 1, accept(1, [command(1, "y")])));
    expect(later.state.durable.log).toEqual(disk(1, [hole, command(1, "y")]).log);
    expect(later.effects.at(-1)).toEqual({
      type: "send",
      to: a,
      message: message(1, accepted(1, 2)),
      after: "durable",
    });
    const both = after(config, later, from(a, 1, accept(0, [command(1, "x")], 2)));
    expect(both.state.durable.log).toEqual(disk(1, [command(1, "x"), command(1, "y")]).log);
    expect(delivered(both.effects)).toEqual([
      [1, "x"],
      [2, "y"],
    ]);
  });

  test("(b) has answers that stand for earlier ones too, if nothing is missing", () => {
    const config = configOf(b);
    const first = after(config, started(config), from(a, 1, accept(0, [command(1, "x")])));
    const second = after(config, first, from(a, 1, accept(1, [command(1, "y")])));
    expect(sent(second.effects)).toEqual([[a, message(1, accepted(0, 2))]]);
    const { effects } = after(config, second, from(a, 1, { type: "heartbeat", chosen: 0, round: 1 }));
    expect(sent(effects)).toEqual([[a, message(1, { type: "heartbeatReply", held: 2, round: 1 })]]);
    const busy = after(configOf(a), leader(), broadcast("x"), broadcast("y"));
    expect(delivered(after(configOf(a), busy, from(b, 1, accepted(0, 2))).effects)).toHaveLength(2);
    const told = from(b, 1, { type: "heartbeatReply", held: 2, round: 1 });
    expect(delivered(after(configOf(a), busy, timeout("heartbeat"), told).effects)).toHaveLength(2);
  });

  test("is refused below the promised ballot", () => {
    const config = configOf(b);
    const { state, effects } = after(config, started(config, disk(3, [])), from(a, 1, accept(0, [command(1, "x")])));
    expect(sent(effects)).toEqual([[a, message(3, { type: "superseded" })]]);
    expect(state.durable).toEqual(disk(3, []));
    const former = after(configOf(a), leader(), from(b, 3, { type: "superseded" }));
    expect(former.state.durable.promised).toBe(3);
    expect(knownLeader(configOf(a), former.state)).toBeNull();
  });

  test("does not accept slots so far ahead that holes would fill the memory", () => {
    const config = configOf(b, { inflightMax: 2, entriesPerMessageMax: 2 });
    const lengths = [4, 5].map((slot) => {
      const { state } = after(config, started(config), from(a, 1, accept(slot, [command(1, "x")])));
      return state.durable.log;
    });
    expect(lengths).toEqual([disk(1, [hole, hole, hole, hole, command(1, "x")]).log, disk(1, []).log]);
  });
});

describe("a command is chosen", () => {
  test("when any majority has accepted it, with or without the leader's own disk", () => {
    const slow = multiPaxos.step(configOf(a), leader().state, broadcast("x"));
    const one = multiPaxos.step(configOf(a), slow.state, from(b, 1, accepted(0, 1)));
    const persisted = { type: "persisted", durable: slow.state.durable } as const;
    expect(delivered(one.effects)).toEqual([]);
    expect(delivered(multiPaxos.step(configOf(a), one.state, persisted).effects)).toEqual([[1, "x"]]);
    const others = multiPaxos.step(configOf(a), one.state, from(c, 1, accepted(0, 1)));
    expect(delivered(others.effects)).toEqual([[1, "x"]]);
    expect(sent(others.effects)).toEqual([b, c].map((to) => [to, message(1, { type: "learn", chosen: 1 })]));
  });

  test("without the leader's disk, if that only has a log from before it led", () => {
    const own = after(configOf(a), started(configOf(a), disk(2, [command(2, "x")])), timeout("election"));
    const begun = multiPaxos.step(configOf(a), own.state, from(b, 4, promise(0, [])));
    const late = multiPaxos.step(configOf(a), begun.state, { type: "persisted", durable: own.state.durable });
    expect(delivered(multiPaxos.step(configOf(a), late.state, from(b, 4, accepted(0, 1))).effects)).toEqual([]);
  });

  test("slot by slot, perhaps by other acceptors, and delivered in the order of the slots", () => {
    const slow = multiPaxos.step(
      configOf(a),
      multiPaxos.step(configOf(a), leader().state, broadcast("x")).state,
      broadcast("y"),
    );
    const second = after(configOf(a), slow, from(b, 1, accepted(1, 2)), from(c, 1, accepted(1, 2)));
    expect(delivered(second.effects)).toEqual([]);
    const { effects } = after(configOf(a), second, from(b, 1, accepted(0, 1)), from(c, 1, accepted(0, 1)));
    expect(delivered(effects)).toEqual([
      [1, "x"],
      [2, "y"],
    ]);
  });

  test("and other nodes deliver it if they have the leader's proposal for the slot, not an older one", () => {
    const config = configOf(b);
    const held = started(config, disk(1, [command(1, "old"), command(1, "y")]));
    const informed = after(config, held, from(c, 3, { type: "learn", chosen: 2 }));
    expect(delivered(informed.effects)).toEqual([]);
    const { state, effects } = after(config, informed, from(c, 3, accept(0, [command(3, "x")], 2)));
    expect(delivered(effects)).toEqual([[1, "x"]]);
    expect(state.durable.chosen).toBe(1);
  });
});

describe("a leader", () => {
  test("keeps a limited number of slots open", () => {
    const config = configOf(a, { uncommittedMax: 2 });
    const full = multiPaxos.step(config, leader(config).state, broadcast("x", "y", "z"));
    expect(refusals(full)).toEqual([]);
    expect(refusals(multiPaxos.step(config, full.state, broadcast("w")))).toEqual(["tooManyUncommitted"]);
  });

  test("has a limited number of messages in flight", () => {
    const config = configOf(a, { inflightMax: 1, entriesPerMessageMax: 2 });
    const busy = after(config, leader(config), broadcast("x", "y", "z"));
    expect(sent(busy.effects).filter(([to]) => to === b)).toEqual([
      [b, message(1, accept(0, [command(1, "x"), command(1, "y")]))],
    ]);
    const { effects } = after(config, busy, from(b, 1, accepted(0, 2)));
    expect(sent(effects).filter(([to]) => to === b)).toEqual([[b, message(1, accept(2, [command(1, "z")], 2))]]);
  });

  test("sends again what was lost, and nothing else", () => {
    const config = configOf(a);
    const busy = after(config, leader(), broadcast("x"), broadcast("y"), from(b, 1, accepted(1, 2)));
    const asked = after(config, busy, timeout("heartbeat"));
    const beat = message(1, { type: "heartbeat", chosen: 0, round: 1 });
    expect(sent(asked.effects)).toEqual([b, c].map((to) => [to, beat]));
    const later = after(config, asked, broadcast("z"), from(b, 1, { type: "heartbeatReply", held: 0, round: 1 }));
    expect(sent(later.effects)).toEqual([[b, message(1, accept(0, [command(1, "x")]))]]);
    const again = after(config, later, from(b, 1, { type: "heartbeatReply", held: 0, round: 1 }));
    expect(sent(again.effects)).toEqual([]);
  });

  test("sends neighbouring slots together then, as far as they fit into a message", () => {
    const config = configOf(a, { entriesPerMessageMax: 2 });
    const busy = after(
      config,
      leader(config),
      ...["x", "y", "z"].map((value) => broadcast(value)),
      timeout("heartbeat"),
    );
    const told = after(config, busy, from(c, 1, { type: "heartbeatReply", held: 0, round: 1 }));
    expect(sent(told.effects)).toEqual([
      [c, message(1, accept(0, [command(1, "x"), command(1, "y")]))],
      [c, message(1, accept(2, [command(1, "z")]))],
    ]);
    const { effects } = after(config, told, from(c, 1, accepted(0, 2)));
    expect(delivered(effects)).toEqual([
      [1, "x"],
      [2, "y"],
    ]);
  });

  test("waits for more heartbeats where these overtake proposals, unless the transport reports a loss", () => {
    const config = configOf(a, { resendAfterHeartbeats: 2 });
    const busy = after(config, leader(config), broadcast("x"));
    const reply = (round: number) => from(b, 1, { type: "heartbeatReply", held: 0, round });
    const again = [[b, message(1, accept(0, [command(1, "x")]))]];
    const once = after(config, busy, timeout("heartbeat"), reply(1));
    expect(sent(once.effects)).toEqual([]);
    expect(sent(after(config, once, timeout("heartbeat"), reply(2)).effects)).toEqual(again);
    const asked = after(config, busy, { type: "request", request: { type: "reportLoss", node: b } });
    expect(sent(asked.effects)).toEqual([[b, message(1, { type: "heartbeat", chosen: 0, round: 1 })]]);
    expect(sent(after(config, asked, reply(1)).effects)).toEqual(again);
    const reading = after(config, asked, { type: "request", request: { type: "read", id: 1 } });
    expect(sent(after(config, reading, reply(1)).effects)).toEqual(again);
  });

  test("repeats proposals to an acceptor that was silent, as one whose disk hung, with its first answer", () => {
    const config = configOf(a, { resendAfterHeartbeats: 64, silentHeartbeats: 3 });
    const others = (round: number) => from(c, 1, { type: "heartbeatReply", held: 1, round });
    let busy = after(config, leader(config), broadcast("x"));
    for (let round = 1; round <= 3; round++) busy = after(config, busy, timeout("heartbeat"), others(round));
    const { effects } = after(config, busy, from(b, 1, { type: "heartbeatReply", held: 0, round: 3 }));
    expect(sent(effects)).toEqual([[b, message(1, accept(0, [command(1, "x")], 1))]]);
  });

  test("sends nothing again because of many reads, whose rounds follow each other faster than heartbeats", () => {
    const config = configOf(a, { resendAfterHeartbeats: 3 });
    const answered = (round: number) => from(b, 1, { type: "heartbeatReply", held: 0, round });
    let busy = after(config, leader(config), broadcast("x"));
    for (let round = 1; round <= 9; round++) {
      busy = after(config, busy, { type: "request", request: { type: "read", id: round } }, answered(round));
      expect(sent(busy.effects)).toEqual([]);
    }
    const twice = after(config, busy, timeout("heartbeat"), answered(10), timeout("heartbeat"), answered(11));
    expect(sent(twice.effects)).toEqual([]);
    const { effects } = after(config, twice, timeout("heartbeat"), answered(12));
    expect(sent(effects)).toEqual([[b, message(1, accept(0, [command(1, "x")]))]]);
  });

  test("over links that keep the order, the answer to a round for reads shows a loss", () => {
    const config = configOf(a);
    const asked = after(config, leader(config), broadcast("x"), { type: "request", request: { type: "read", id: 1 } });
    const { effects } = after(config, asked, from(b, 1, { type: "heartbeatReply", held: 0, round: 1 }));
    expect(sent(effects)).toEqual([[b, message(1, accept(0, [command(1, "x")]))]]);
  });

  test("gives up when no majority answers for long", () => {
    const config = configOf(a, { silentHeartbeats: 2 });
    const once = after(config, leader(config), timeout("heartbeat"));
    expect(knownLeader(config, once.state)).toBe(a);
    const twice = after(config, once, timeout("heartbeat"));
    expect(knownLeader(config, twice.state)).toBeNull();
    expect(twice.effects).toEqual([
      { type: "clearTimer", timer: "heartbeat" },
      { type: "setTimer", timer: "election" },
    ]);
  });

  test("knows up to which slot an acceptor certainly has everything", () => {
    const { state } = after(configOf(a), leader(), broadcast("x"), broadcast("y"), from(b, 1, accepted(1, 2)));
    expect(leaderOf(state)?.progress.map(matchOf)).toEqual([0, 0]);
    const next = after(configOf(a), { state, effects: [] }, from(b, 1, accepted(0, 1)));
    expect(leaderOf(next.state)?.progress.map(matchOf)).toEqual([2, 0]);
  });
});

test("an answer to a heartbeat that stands for lost ones lets the waiting slots go", () => {
  const config = { ...configOf(a), inflightMax: 1 };
  const full = after(config, leader(config), broadcast("x"), broadcast("y"), timeout("heartbeat"));
  const { effects } = multiPaxos.step(config, full.state, from(b, 1, { type: "heartbeatReply", held: 1, round: 1 }));
  expect(effects).toContainEqual({
    type: "send",
    to: b,
    message: message(1, accept(1, [command(1, "y")])),
    after: "now",
  });
});
