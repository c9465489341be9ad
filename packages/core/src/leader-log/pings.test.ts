import { expect, test } from "vitest";
import { append, emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import { askForRound, flowLimits, heartbeatFor, isPing, nextProbe, PONG } from "./index.ts";
import type { EpochEntry, Outbox, Progress } from "./index.ts";

const outbox: Outbox<EpochEntry, string> = {
  limits: flowLimits({}),
  held: { log: append(emptyLog<EpochEntry>(), [{ epoch: 1 }, { epoch: 1 }]), snapshot: null },
  entries: (after) => (isPing({ type: "append", after }) ? "ping" : `after ${after}`),
  chunks: () => "chunks",
};
const base = { node: nodeId("b"), match: 1, round: 5, silent: 1 };
const stream: Progress = { ...base, type: "stream", sent: [2] };
const on = { sendsPings: true };

test("a round takes one message, with pings or without", () => {
  expect([on, {}].map((options) => askForRound(options, outbox, stream, 6).messages)).toEqual([["ping"], ["after 2"]]);
});

test.each([
  { follower: {}, pings: [] },
  { follower: { silent: 2 }, pings: ["ping"] },
  { follower: { round: 4 }, pings: ["ping"] },
])("a heartbeat has a ping only if an answer is missing: %j", ({ follower, pings }) => {
  const progress = { ...stream, ...follower };
  expect(heartbeatFor(on, outbox, progress, 5).messages).toEqual(["after 2", ...pings]);
  expect(heartbeatFor({}, outbox, progress, 5).messages).toEqual(["after 2"]);
});

test.each<Progress>([stream, { ...base, type: "probe", after: 2 }])(
  "a refused ping does not disturb a $type",
  (progress) => {
    const next = [2, PONG.after].map((after) => nextProbe(outbox.held, progress, { after, index: 1, indexEpoch: 1 }));
    expect(next).toEqual([1, null]);
  },
);
