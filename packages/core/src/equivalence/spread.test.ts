/** Which of its undelivered messages a node sends again, and when. */

import { expect, test } from "vitest";
import {
  HEARTBEAT,
  a,
  alive,
  b,
  broadcast,
  c,
  command,
  configOf,
  decided,
  from,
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
function sentOnLast(self: NodeId, ...inputs: readonly (Input<Rounds<Told>> | "restart")[]) {
  const config = roundsConfig({ ...configOf(self), undeliveredMax: 100, resendAfterHeartbeats: 10, resendsAll: true });
  const { effects } = inputs.reduce<Step>(
    ({ state }, input) =>
      input === "restart" ? rounds.start(config, state.durable) : rounds.step(config, state, input),
    { state: started(self), effects: [] },
  );
  return spreadTo(c, effects);
}

function spreadTo(to: NodeId, effects: Step["effects"]) {
  return effects.flatMap((effect) => {
    return effect.type === "send" && effect.to === to && effect.message.type === "messages" ? [effect.message] : [];
  });
}

const CLAIM = { type: "coordinate", replaces: 0 } as const;
const ownDelivered = (round: number) => decided(round, messagesOf(b, 1, "x"));
const CLAIM_OF_C = { from: c, life: 1, first: 1, contents: [CLAIM] };
const replaced = decided(1, CLAIM_OF_C);
/** The number of the first message in each portion. */
const firstsOf = (portions: ReturnType<typeof spreadTo>) => portions.map(({ first }) => first);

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

test("with resendsAll, it gets all from a former coordinator that has restarted, and so has a claim", () => {
  expect(firstsOf(sentOnLast(a, "restart", broadcast("1", "2", "3", "4"), HEARTBEAT, replaced))).toEqual([1, 3, 5]);
});

test("with resendsAll, it also does if the former coordinator learns of it through a snapshot", () => {
  const restoredWith = (node: NodeId, since: number) => {
    const snapshot = { index: 2, round: 2, position: { delivered: [], coordinator: { node, life: 1, since } } };
    const chunk = from(c, { type: "snapshot", snapshot, at: 0, count: 1, chunk: "s", next: 3, latest: 3, entries: [] });
    return firstsOf(sentOnLast(a, broadcast("x", "y", "z"), from(c, alive(3)), chunk));
  };
  expect(restoredWith(c, 2)).toEqual([1, 3]);
  expect(restoredWith(a, 0)).toEqual([]);
});

test("with resendsAll, it gets only the first portion of a node that was a rival until an earlier round ended", () => {
  const rival = [broadcast("1", "2", "3", "4"), HEARTBEAT, HEARTBEAT, broadcast("6", "7")];
  const ordinary = decided(1, messagesOf(a, 1, "u"));
  expect(sentOnLast(b, ...rival, ordinary)).toEqual([]);
  expect(firstsOf(sentOnLast(b, ...rival, ordinary, decided(2, CLAIM_OF_C)))).toEqual([1]);
});

test("with resendsAll, a rival sends what it has held back after one takeover, and not again after the next", () => {
  const rival = [broadcast("1", "2", "3", "4"), HEARTBEAT, HEARTBEAT, broadcast("6", "7")];
  const again = decided(2, { from: a, life: 1, first: 1, contents: [{ ...CLAIM, replaces: 1 }] });
  expect(firstsOf(sentOnLast(b, ...rival, replaced, again))).toEqual([1]);
});

test("with resendsAll, it gets all from a rival whose claim was delivered too late", () => {
  const both = decided(1, CLAIM_OF_C, { ...messagesOf(b, 1), contents: [CLAIM] });
  expect(firstsOf(sentOnLast(b, HEARTBEAT, HEARTBEAT, broadcast("2", "3", "4"), both))).toEqual([2, 4]);
});

test("with resendsAll, the rival that has won sends nothing", () => {
  const won = decided(1, { ...messagesOf(b, 1), contents: [command("x"), CLAIM] });
  expect(sentOnLast(b, broadcast("x"), HEARTBEAT, HEARTBEAT, broadcast("y"), won)).toEqual([]);
});

test("without resendsAll the configuration has no such field, so that earlier recordings still match", () => {
  expect(configOf(b)).not.toHaveProperty("resendsAll");
});
