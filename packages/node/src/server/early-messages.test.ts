import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { EarlyMessages, HELD_MAX } from "./early-messages.ts";

/** Each message is the number of its round. */
function rig() {
  const protocol = { round: 1, received: [] as number[] };
  const early = new EarlyMessages<number>(
    (round) => round > protocol.round,
    (_, round) => protocol.received.push(round),
  );
  const receive = (...rounds: number[]) => rounds.forEach((round) => early.receive(nodeId("a"), round));
  return { protocol, early, receive };
}

test("a message waits for its round, and is delivered once", () => {
  const { protocol, early, receive } = rig();
  receive(3, 2, 1, 2);
  early.release();
  expect(protocol.received).toEqual([1]);
  protocol.round = 2;
  early.release();
  expect(protocol.received).toEqual([1, 2, 2]);
  protocol.round = 9;
  early.release();
  early.release();
  expect(protocol.received).toEqual([1, 2, 2, 3]);
});

test("of too many messages, the oldest are delivered early", () => {
  const { protocol, receive } = rig();
  receive(...Array.from({ length: HELD_MAX + 2 }, (_, at) => 2 + at));
  expect(protocol.received).toEqual([2, 3]);
});
