import { nodeId } from "@quorate/core";
import { expect, test, vi } from "vitest";
import { DroppedMessages } from "./dropped.ts";

const [near, far] = [nodeId("00000000000000a1"), nodeId("00000000000000b2")];
const NO_TRAFFIC = { queuedBytes: 0, sentMessages: 0, droppedMessages: 0, sentBytes: 0, receivedBytes: 0, rttMs: null };

/** Whom a report asks, and about whom it tells its own protocol, while these peers are connected. */
function report(dropped: DroppedMessages, ...connected: readonly string[]) {
  const ask = vi.fn((_to: unknown) => Promise.resolve(null));
  const onLoss = vi.fn();
  const status = () => [near, far].map((peer) => ({ ...NO_TRAFFIC, peer, isConnected: connected.includes(peer) }));
  dropped.report({ ask, status }, onLoss);
  return { asked: ask.mock.calls.map(([to]) => to), lost: onLoss.mock.calls.flat() };
}

test("a dropped message is reported to the side that has to send it again", () => {
  const dropped = new DroppedMessages();
  dropped.noteReceived(near);
  dropped.noteUnsent(far);
  expect(report(dropped, near, far)).toEqual({ asked: [near], lost: [far] });
});

test("a loss is reported once, as soon as its peer is connected", () => {
  const dropped = new DroppedMessages();
  dropped.noteReceived(far);
  dropped.noteUnsent(far);
  expect(report(dropped, near)).toEqual({ asked: [], lost: [] });
  expect(report(dropped, near, far)).toEqual({ asked: [far], lost: [far] });
  expect(report(dropped, near, far)).toEqual({ asked: [], lost: [] });
});
