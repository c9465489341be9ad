/** Which of its undelivered messages a node repeats with its heartbeats, and when. */

import { expect, test } from "vitest";
import {
  HEARTBEAT,
  a,
  b,
  broadcast,
  c,
  configOf,
  decided,
  messagesOf,
  rounds,
  spread,
  started,
} from "../conformance/rounds-scenario.ts";
import type { Told } from "../conformance/rounds-scenario.ts";
import type { Input } from "../protocol.ts";
import { roundsConfig } from "./index.ts";
import type { Rounds } from "./index.ts";

/** The messages that b repeats for a with a heartbeat, after it has broadcast three and taken these inputs. */
function repeated(resendsAll: boolean, ...inputs: readonly Input<Rounds<Told>>[]) {
  const config = roundsConfig({ ...configOf(b), silentHeartbeats: 10, resendAfterHeartbeats: 2, resendsAll });
  const before = [broadcast("x", "y", "z"), ...inputs].reduce(
    (state, input) => rounds.step(config, state, input).state,
    started(),
  );
  return rounds.step(config, before, HEARTBEAT).effects.flatMap((effect) => {
    return effect.type === "send" && effect.to === a && effect.message.type === "messages" ? [effect.message] : [];
  });
}

const ownDelivered = (round: number) => decided(round, messagesOf(b, 1, "x"));
const replaced = decided(1, { from: c, life: 1, first: 1, contents: [{ type: "coordinate", replaces: 0 }] });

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

test("with resendsAll: a new coordinator gets them at once, even if it has delivered some since", () => {
  expect(repeated(true, replaced)).toHaveLength(2);
  expect(repeated(true, replaced, ownDelivered(2))).toEqual([spread(2, "y", "z")]);
});
