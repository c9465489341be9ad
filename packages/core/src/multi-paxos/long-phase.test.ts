import { describe, expect, test } from "vitest";
import { a, after, b, c, command, configOf, disk, from, message } from "../conformance/multi-paxos-scenario.ts";
import { sent, started, timeout } from "../conformance/multi-paxos-scenario.ts";
import { GOES_ON } from "./long-phase.ts";
import { timersOf } from "./roles.ts";
import type { MultiPaxosStep } from "./types.ts";

const goesOn = { type: "prepare", after: GOES_ON } as const;
const poll = { type: "poll" } as const;
const timers = ({ state }: MultiPaxosStep) => timersOf(state.volatile.role);

describe("a candidate", () => {
  const config = configOf(a);
  const begun = after(config, started(config, disk(2, [])), timeout("election"));
  const part = (at: number, chosen = 0) =>
    from(b, 4, { type: "promise", after: at, entries: [command(2, "x")], last: 3, chosen });
  const waiting = after(config, begun, part(0));

  test("tells all acceptors of each part, and has a whole silence for the next one", () => {
    for (const [at, step] of [waiting, after(config, waiting, part(1))].entries()) {
      expect(step.effects).toContainEqual({ type: "setTimer", timer: "silence" });
      expect(sent(step.effects)).toEqual([
        [b, message(4, goesOn)],
        [c, message(4, goesOn)],
        [b, message(4, { type: "prepare", after: at + 1 })],
      ]);
    }
  });

  test("agrees to no poll, until the parts stop", () => {
    expect(after(config, waiting, from(c, 4, poll)).effects).toEqual([]);
    const silent = after(config, waiting, timeout("silence"));
    expect(timers(silent)).toEqual(["election", "heartbeat"]);
    expect(sent(after(config, silent, from(c, 4, poll)).effects)).toHaveLength(1);
    expect(after(config, silent, part(1), part(2)).state.volatile.role.type).toBe("leader");
  });

  test("asks for a part again with each heartbeat, or after a silence if losses are rare", () => {
    const repeated = (step: MultiPaxosStep, resendAfterHeartbeats = 64) =>
      sent(after(configOf(a, { resendAfterHeartbeats }), step, timeout("heartbeat")).effects);
    const [next, first] = [
      [b, { after: 1 }],
      [c, { after: 0 }],
    ];
    expect(repeated(waiting, 1)).toMatchObject([next, first]);
    expect(repeated(waiting)).toMatchObject([first]);
    expect(repeated(after(config, waiting, timeout("silence")))).toMatchObject([next, first]);
  });

  test("lets a node go first that knows more slots as chosen", () => {
    expect(timers(after(config, begun, part(0, 2)))).toContain("election");
  });

  test("ignores the answer of an earlier version", () => {
    const answer = from(c, 4, { type: "promise", after: GOES_ON, entries: [], last: 3, chosen: 0 });
    expect(after(config, waiting, answer)).toEqual({ state: waiting.state, effects: [] });
  });
});

describe("an acceptor", () => {
  const config = configOf(b);
  const waiting = after(config, started(config), from(a, 4, goesOn));

  test("waits until the parts stop", () => {
    expect([timers(waiting), sent(waiting.effects)]).toEqual([["silence"], []]);
    expect(timers(after(config, waiting, timeout("silence")))).toEqual(["election"]);
  });

  test("agrees only to a poll of the candidate, which has given up then", () => {
    expect([a, c].map((node) => after(config, waiting, from(node, 4, poll)).effects.length)).toEqual([1, 0]);
  });

  test("follows the leader as usual, also after a late copy", () => {
    const led = after(config, waiting, from(a, 4, { type: "heartbeat", chosen: 0, round: 1 }), from(a, 4, goesOn));
    expect(led.state.volatile.role).toEqual({ type: "follower", isLed: true, held: 0, incoming: null });
  });
});
