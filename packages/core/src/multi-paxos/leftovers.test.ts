import { describe, expect, test } from "vitest";
import { a, accept, after, b, broadcast, c, command, configOf, disk } from "../conformance/multi-paxos-scenario.ts";
import { from, leading, message, noop, request, sent, started } from "../conformance/multi-paxos-scenario.ts";
import { lastIndex } from "../log/index.ts";
import type { Config, Entry } from "./types.ts";

const end = (last: number, chosen = 0) => ({ type: "promise", after: last, entries: [], last, chosen }) as const;

describe("an acceptor", () => {
  const config = configOf(a, { fillsLeftovers: true });
  const old = [command(1, "x"), command(1, "y")];
  const answers = (own: Config, entries: readonly Entry[], chosen = 0, leaderChosen = 0) => {
    const heartbeat = from(b, 2, { type: "heartbeat", chosen: leaderChosen, round: 1 });
    return sent(after(own, started(own, disk(2, entries, { chosen })), heartbeat).effects);
  };
  const reply = (held: number) => [b, message(2, { type: "heartbeatReply", held, round: 1 })];

  test("names its last slot before it answers a heartbeat, if that has an earlier ballot", () => {
    expect(answers(config, old)).toEqual([[b, message(2, end(2))], reply(0)]);
    expect(answers(config, old, 1, 1)).toEqual([[b, message(2, end(2, 1))], reply(1)]);
  });

  test("lets that wait for its disk, since the leader relies on the chosen slots that it names", () => {
    const heartbeat = from(b, 2, { type: "heartbeat", chosen: 0, round: 1 });
    const { effects } = after(config, started(config, disk(2, old)), heartbeat);
    expect(effects).toContainEqual({ type: "send", to: b, message: message(2, end(2)), after: "durable" });
  });

  test("does not if it knows the slot as chosen, or the leader does, or has proposed for it", () => {
    expect(answers(config, old, 2, 0)).toEqual([reply(2)]);
    expect(answers(config, old, 0, 2)).toEqual([reply(0)]);
    expect(answers(config, [command(1, "x"), noop(2)])).toEqual([reply(0)]);
    expect(answers(config, [])).toEqual([reply(0)]);
  });

  test("does not without the option, nor as a learner", () => {
    expect(answers(configOf(a), old)).toEqual([reply(0)]);
    expect(answers({ ...config, nodes: [c, b], learners: [a] }, old)).toEqual([reply(0)]);
  });
});

describe("a leader", () => {
  const config = configOf(a, { fillsLeftovers: true, uncommittedMax: 4 });
  const proposed = after(config, leading(config), broadcast("u"));

  test("fills the slots behind its last one with no-ops, once", () => {
    const filled = after(config, proposed, from(c, 1, end(3)));
    expect(sent(filled.effects)).toEqual([
      [c, message(1, accept(0, [command(1, "u")]))],
      [b, message(1, accept(1, [noop(1), noop(1)]))],
      [c, message(1, accept(1, [noop(1), noop(1)]))],
    ]);
    expect(after(config, filled, from(c, 1, end(3)))).toEqual({ state: filled.state, effects: [] });
  });

  test("keeps to its limit of open slots, and goes on when they are chosen", () => {
    const filled = after(config, proposed, from(c, 1, end(6)));
    expect(lastIndex(filled.state.durable.log)).toBe(4);
    const later = after(config, filled, from(b, 1, { type: "accepted", after: 0, last: 4 }), from(c, 1, end(6)));
    expect(lastIndex(later.state.durable.log)).toBe(6);
    // What is chosen is written with the next proposals.
    expect(later.state.durable.chosen).toBe(4);
  });

  test("fills them before it asks their acceptor to take over", () => {
    const transferring = after(config, leading(config), request({ type: "transferLeadership", to: c }));
    const reported = after(config, transferring, from(c, 1, end(2)));
    const reply = from(c, 1, { type: "heartbeatReply", held: 0, round: 0 });
    expect(sent(after(config, reported, reply).effects)).toEqual([]);
    const accepted = from(c, 1, { type: "accepted", after: 0, last: 2 });
    expect(sent(after(config, reported, accepted).effects)).toContainEqual([c, message(1, { type: "takeOver" })]);
  });

  test("proposes nothing behind a change of the members, nor without the option, nor if it does not lead any more", () => {
    const changing = after(config, proposed, request({ type: "reconfigure", nodes: [a, b], learners: [] }));
    for (const [own, step] of [
      [config, changing],
      [configOf(a), proposed],
      [config, started(config, proposed.state.durable)],
    ] as const) {
      expect(after(own, step, from(c, 1, end(3))).state.durable).toBe(step.state.durable);
    }
  });
});
