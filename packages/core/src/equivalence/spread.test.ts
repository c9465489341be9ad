/** Which of its undelivered messages a node sends again, and when. */

import { expect, test } from "vitest";
import {
  HEARTBEAT,
  a,
  b,
  broadcast,
  c,
  command,
  configOf,
  decided,
  messagesOf,
  rounds,
  spread,
  started,
} from "../conformance/rounds-scenario.ts";
import type { Step, Told } from "../conformance/rounds-scenario.ts";
import type { Input, NodeId } from "../protocol.ts";
import { roundsConfig } from "./index.ts";
import type { Rounds } from "./index.ts";

/** The messages that b repeats for a with a heartbeat, after it has broadcast three and taken these inputs. */
function repeated(resendsAll: boolean, ...inputs: readonly Input<Rounds<Told>>[]) {
  const config = roundsConfig({ ...configOf(b), silentHeartbeats: 10, resendAfterHeartbeats: 2, resendsAll });
  const before = [broadcast("x", "y", "z"), ...inputs].reduce(
    (state, input) => rounds.step(config, state, input).state,
    started(),
  );
  return spreadTo(a, rounds.step(config, before, HEARTBEAT).effects);
}

/** The messages that `self`, with `resendsAll`, sends to c on the last of these inputs. */
function sentOnLast(self: NodeId, ...inputs: readonly Input<Rounds<Told>>[]) {
  const config = roundsConfig({ ...configOf(self), resendAfterHeartbeats: 10, resendsAll: true });
  const { effects } = inputs.reduce<Step>(({ state }, input) => rounds.step(config, state, input), {
    state: started(self),
    effects: [],
  });
  return spreadTo(c, effects);
}

function spreadTo(to: NodeId, effects: Step["effects"]) {
  return effects.flatMap((effect) => {
    return effect.type === "send" && effect.to === to && effect.message.type === "messages" ? [effect.message] : [];
  });
}

const CLAIM = { type: "coordinate", replaces: 0 } as const;
const ownDelivered = (round: number) => decided(round, messagesOf(b, 1, "x"));
const replaced = decided(1, { from: c, life: 1, first: 1, contents: [CLAIM] });

test("by default: as many as fit into a proposal, even if some have just been delivered", () => {
  expect(repeated(false)).toEqual([]);
  expect(repeated(false, HEARTBEAT)).toEqual([spread(1, "x", "y")]);
  expect(repeated(false, HEARTBEAT, ownDelivered(1))).toEqual([spread(2, "y", "z")]);
});

test("with resendsAll: all of them, in portions", () => {
  expect(repeated(true)).toEqual([]);
  expect(repeated(true, HEARTBEAT)).toEqual([spread(1, "x", "y"), spread(3, "z")]);
});

test("with resendsAll: the wait begins again when its own messages are delivered, and not with those of others", () => {
  expect(repeated(true, HEARTBEAT, ownDelivered(1))).toEqual([]);
  expect(repeated(true, HEARTBEAT, ownDelivered(1), HEARTBEAT)).toEqual([spread(2, "y", "z")]);
  expect(repeated(true, HEARTBEAT, decided(1, messagesOf(c, 1, "u")))).toHaveLength(2);
});

test("by default, a new coordinator gets them at once", () => {
  expect(repeated(false, replaced)).toEqual([spread(1, "x", "y")]);
});

test("with resendsAll, it gets one portion from a node that has sent them before, without a heartbeat", () => {
  expect(sentOnLast(b, broadcast("x", "y", "z"), replaced)).toEqual([spread(1, "x", "y")]);
  expect(repeated(true, replaced)).toEqual([]);
});

test("with resendsAll, it gets all from the former coordinator", () => {
  expect(sentOnLast(a, broadcast("x", "y", "z"), replaced)).toEqual([spread(1, "x", "y"), spread(3, "z")]);
  expect(sentOnLast(a, broadcast("x"), decided(1, messagesOf(c, 1, "u")))).toEqual([]);
});

test("with resendsAll, it gets the first portion of a rival, and those from its claim on", () => {
  const rival = [broadcast("1", "2", "3", "4"), HEARTBEAT, HEARTBEAT];
  expect(sentOnLast(b, ...rival, replaced)).toEqual([spread(1, "1", "2"), { ...spread(5), contents: [CLAIM] }]);
});

test("with resendsAll, the rival that has won sends nothing", () => {
  const won = decided(1, { ...messagesOf(b, 1), contents: [command("x"), CLAIM] });
  expect(sentOnLast(b, broadcast("x"), HEARTBEAT, HEARTBEAT, broadcast("y"), won)).toEqual([]);
});

test("without resendsAll the configuration has no such field, so that earlier recordings still match", () => {
  expect(configOf(b)).not.toHaveProperty("resendsAll");
});
