/** A node that lacks decisions gets them, or a snapshot. */

import { describe, expect, test } from "vitest";
import {
  HEARTBEAT,
  a,
  after,
  alive,
  b,
  c,
  command,
  compact,
  configOf,
  decided,
  delivery,
  from,
  messagesOf,
  rounds,
  send,
  started,
} from "../conformance/rounds-scenario.ts";
import type { Told } from "../conformance/rounds-scenario.ts";
import type { Input } from "../protocol.ts";
import { latestDurable, roundsConfig } from "./index.ts";
import type { Entry, Rounds, RoundsMessage } from "./index.ts";

describe("a node that was away", () => {
  const first: Entry = { round: 1, from: a, life: 1, number: 1, content: command("x") };
  const second: Entry = { round: 2, from: a, life: 1, number: 2, content: command("y") };
  const third: Entry = { round: 2, from: a, life: 1, number: 3, content: command("z") };
  const ahead = after(started(a), a, decided(1, messagesOf(a, 1, "x")), decided(2, messagesOf(a, 2, "y", "z"))).state;
  const behind: RoundsMessage<Told> = { type: "behind", round: 1, index: 0, snapshot: null };

  test("learns from a heartbeat or from a later round that it lacks decisions, and asks one node", () => {
    const { state, effects } = after(started(), b, from(a, alive(3, 3)));
    expect(effects).toEqual([send(a, behind)]);
    expect(after(state, b, from(c, alive(3, 3))).effects).toEqual([]);
    expect(after(started(), b, decided(3)).effects).toEqual([send(a, behind)]);
    expect(after(state, b, decided(3)).effects).toEqual([]);
  });

  test("asks again, and another node if the first is silent", () => {
    const { state } = after(started(), b, from(a, alive(3, 3)));
    expect(after(state, b, from(a, alive(3, 3))).effects).toEqual([]);
    expect(after(state, b, HEARTBEAT, from(a, alive(3, 3))).effects).toEqual([send(a, behind)]);
    expect(after(state, b, HEARTBEAT, from(c, alive(3, 3))).effects).toEqual([send(c, behind)]);
  });

  describe("with goneAfterHeartbeats", () => {
    const options = { ...configOf(b), silentHeartbeats: 4, resendAfterHeartbeats: 8 };
    const asked = after(started(), b, from(a, alive(3, 3))).state;
    /** The effects of a heartbeat of c after these inputs. */
    function onHearingC(goneAfterHeartbeats: number | null, ...inputs: readonly Input<Rounds<Told>>[]) {
      const config = roundsConfig(goneAfterHeartbeats === null ? options : { ...options, goneAfterHeartbeats });
      const state = inputs.reduce((before, input) => rounds.step(config, before, input).state, asked);
      return rounds.step(config, state, from(c, alive(3, 3))).effects;
    }

    test("asks another node as soon as the first one's heartbeats are missing", () => {
      expect(onHearingC(2, HEARTBEAT)).toEqual([]);
      expect(onHearingC(2, HEARTBEAT, HEARTBEAT)).toEqual([send(c, behind)]);
      expect(onHearingC(null, HEARTBEAT, HEARTBEAT, HEARTBEAT, HEARTBEAT)).toEqual([]);
    });

    test("waits for a slow answer of a node that runs, and for the rest of a snapshot", () => {
      expect(onHearingC(2, HEARTBEAT, from(a, alive(3, 3)), HEARTBEAT)).toEqual([]);
      const snapshot = { index: 2, round: 2, position: asked.volatile.position };
      const chunk = {
        type: "snapshot",
        snapshot,
        at: 0,
        count: 2,
        chunk: "s1",
        next: 3,
        latest: 3,
        entries: [],
      } as const;
      expect(onHearingC(2, from(a, chunk), HEARTBEAT, HEARTBEAT)).toEqual([]);
    });

    test("does not ask twice at once after a start, when it has not had any heartbeat yet", () => {
      const config = roundsConfig({ ...options, goneAfterHeartbeats: 2 });
      const { state } = rounds.step(config, started(), decided(3));
      expect(state.volatile.catchUp?.node).toBe(a);
      expect(rounds.step(config, state, from(c, alive(3, 3))).effects).toEqual([]);
    });

    test("refuses a number that missing heartbeats never reach", () => {
      expect(() => onHearingC(5)).toThrow("at most silentHeartbeats, which is 4");
      expect(() => onHearingC(0)).toThrow("goneAfterHeartbeats is 0");
    });
  });

  test("gets whole rounds, and asks on until it has all", () => {
    const one = after(ahead, a, from(b, behind));
    const decisions = { type: "decisions", round: 1, next: 3, latest: 3, entries: [first, second, third] } as const;
    expect(one.effects).toEqual([send(b, decisions)]);
    const caughtUp = after(started(), b, from(a, decisions));
    expect(caughtUp.effects).toEqual([delivery(1, "x"), delivery(2, "y"), delivery(3, "z")]);
    expect(caughtUp.state.durable.log).toEqual(ahead.durable.log);
    expect(caughtUp.state.volatile.position).toEqual(ahead.volatile.position);
    const part = after(started(), b, from(a, { ...decisions, next: 2, entries: [first] }));
    expect(part.effects).toEqual([delivery(1, "x"), send(a, { ...behind, round: 2, index: 1 })]);
    expect(after(part.state, b, from(a, decisions))).toEqual({ state: part.state, effects: [] });
  });

  test("skips a limited number of rounds with one message, so that no wrong one uses them up", () => {
    const { state } = after(started(), b, from(a, alive(3, 3)));
    const skipping = (next: number) => {
      const decisions = { type: "decisions", round: 1, next, latest: next, entries: [first] } as const;
      return latestDurable(after(state, b, from(a, decisions)).state).instance.round;
    };
    expect([2 ** 40, 2 ** 40 + 1, 2 ** 40 + 2, 2 ** 52].map(skipping)).toEqual([2 ** 40, 2 ** 40 + 1, 1, 1]);
    const position = { delivered: [], coordinator: { node: a, life: 1, since: 0 } };
    const snapshot = { index: 2, round: 2, position };
    const whole = {
      type: "snapshot",
      snapshot,
      at: 0,
      count: 1,
      chunk: "s",
      entries: [],
      next: 2 ** 41,
      latest: 3,
    } as const;
    expect(after(state, b, from(a, whole)).state).toBe(state);
  });

  test("gets a snapshot chunk by chunk if the decisions were compacted, and the rest of its round", () => {
    const compacted = after(ahead, a, compact(2, "s1", "s2")).state;
    const asked = after(started(), b, from(a, alive(3, 3))).state;
    const one = after(compacted, a, from(b, behind)).effects;
    const position = { delivered: [{ node: a, life: 1, number: 2 }], coordinator: { node: a, life: 1, since: 0 } };
    const about = { index: 2, round: 2, position };
    const chunk = { type: "snapshot", snapshot: about, count: 2, next: 3, latest: 3 } as const;
    expect(one).toEqual([send(b, { ...chunk, at: 0, chunk: "s1", entries: [] })]);
    const half = after(asked, b, from(a, { ...chunk, at: 0, chunk: "s1", entries: [] }));
    const more: RoundsMessage<Told> = { ...behind, snapshot: { index: 2, chunks: 1 } };
    expect(half.effects).toEqual([send(a, more)]);
    const last = { ...chunk, at: 1, chunk: "s2", entries: [third] } as const;
    expect(after(compacted, a, from(b, more)).effects).toEqual([send(b, last)]);
    const whole = after(half.state, b, from(a, last));
    expect(whole.effects).toEqual([
      { type: "output", output: { type: "restore", index: 2, chunks: ["s1", "s2"] } },
      delivery(3, "z"),
    ]);
    expect(whole.state.durable).toEqual({ ...compacted.durable, lives: 1 });
    expect(whole.state.volatile.position).toEqual(compacted.volatile.position);
    expect(after(half.state, b, from(a, { ...last, at: 0 }))).toEqual({ state: half.state, effects: [] });
    expect(after(half.state, b, from(c, last))).toEqual({ state: half.state, effects: [] });
  });
});
