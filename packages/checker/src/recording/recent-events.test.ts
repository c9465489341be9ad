import { nodeId } from "@quorate/core";
import type { Input, NodeId, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { diagramOf } from "../diagram/from-trace.ts";
import { RecentEvents } from "./recent-events.ts";

const [a, b] = [nodeId("a"), nodeId("b")];

test("a message is not taken for an equal one that was sent after it had arrived", () => {
  const recent = new RecentEvents();
  const see = (node: NodeId, input: Input<Signature> | null): void => {
    const after = { id: node, up: true, state: { durable: 0, volatile: null }, disk: 0, timers: [] };
    const [type, before] = input === null ? (["start", null] as const) : (["step", after] as const);
    const place = { node, file: node, line: 1, life: 1, step: null };
    recent.see({ type, node, config: null, input, before, after, outputs: [] }, place);
  };
  const [ping, pong] = [{ type: "ping" }, { type: "pong" }];
  see(a, null);
  see(b, null);
  // The first ping leaves with the start, which is not drawn.
  for (let round = 0; round < 2; round++) {
    recent.sent(a, b, ping);
    see(b, { type: "receive", from: a, message: ping });
    recent.sent(b, a, pong);
    see(a, { type: "receive", from: b, message: pong });
  }
  const { arrows } = diagramOf(recent.trace(false).trace);
  expect(arrows.map(({ label, sent, arrived }) => `${label} ${sent} ${arrived}`)).toEqual([
    "ping 0 1",
    "pong 1 2",
    "ping 2 3",
    "pong 3 4",
  ]);
});
