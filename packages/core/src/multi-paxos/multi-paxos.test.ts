/** Additions of Multi-Paxos to the paper: restarts, reads, compaction, and planned changes of leaders. */

import { describe, expect, test } from "vitest";
import {
  a,
  accept,
  accepted,
  after,
  b,
  broadcast,
  c,
  command,
  configOf,
  delivered,
  disk,
  from,
  leading,
  message,
  outputs,
  promise,
  refusals,
  request,
  sent,
  started,
  timeout,
} from "../conformance/multi-paxos-scenario.ts";
import { nodeId } from "../protocol.ts";
import { multiPaxos } from "./index.ts";

const leader = (config = configOf(a)) => after(config, leading(config), from(c, 1, promise(0, [])));
const reply = (round: number, held = 0) => ({ type: "heartbeatReply", held, round }) as const;

test("a restarted node delivers again what its disk has as chosen", () => {
  const snapshot = { index: 1, chunks: ["s"] };
  const { effects } = started(configOf(b), disk(1, [command(1, "y"), command(1, "z")], { snapshot, chosen: 2 }));
  expect(effects).toEqual([
    { type: "setTimer", timer: "election" },
    { type: "output", output: { type: "restore", index: 1, chunks: ["s"] } },
    { type: "output", output: { type: "deliver", index: 2, command: "y" } },
  ]);
});

describe("a read", () => {
  const read = request({ type: "read", id: "r" });
  const readable = (index: number) => [{ type: "readable", id: "r", index }];

  test("is answered when a majority still has the leader's ballot", () => {
    const asked = after(configOf(a), leader(), broadcast("x"), from(b, 1, accepted(0, 1)), read);
    const heartbeat = message(1, { type: "heartbeat", chosen: 1, round: 1 });
    expect(sent(asked.effects)).toEqual([b, c].map((to) => [to, heartbeat]));
    expect(outputs(asked.effects)).toEqual([]);
    expect(outputs(after(configOf(a), asked, from(c, 1, reply(1))).effects)).toEqual(readable(1));
  });

  test("waits until everything that phase 1 has found is chosen", () => {
    const own = started(configOf(a), disk(2, [command(2, "x")]));
    const begun = after(configOf(a), own, timeout("election"), from(b, 4, promise(0, [])));
    const asked = after(configOf(a), begun, read);
    expect(asked.effects).toEqual([]);
    const chosen = after(configOf(a), asked, from(b, 4, accepted(0, 1)));
    expect(sent(chosen.effects)).toContainEqual([b, message(4, { type: "heartbeat", chosen: 1, round: 1 })]);
  });

  test("of another node gets its index from the leader, and waits for the slots up to it", () => {
    const config = configOf(b);
    const follower = after(config, started(config), from(a, 1, accept(0, [command(1, "x")])));
    const asked = after(config, follower, read);
    expect(sent(asked.effects)).toEqual([[a, message(1, { type: "readIndex", id: "r" })]]);
    const told = after(config, asked, from(a, 1, { type: "readIndexReply", id: "r", index: 1 }));
    expect(outputs(told.effects)).toEqual([]);
    const { effects } = after(config, told, from(a, 1, { type: "learn", chosen: 1 }));
    expect(outputs(effects)).toEqual([{ type: "deliver", index: 1, command: "x" }, ...readable(1)]);
  });

  test("is refused when its leader is replaced", () => {
    const asked = after(configOf(a), leader(), read);
    expect(refusals(after(configOf(a), asked, from(b, 2, { type: "prepare", after: 0 })))).toEqual(["leadershipLost"]);
  });
});

describe("compaction", () => {
  const compact = (index: number, ...chunks: readonly string[]) => request({ type: "compact", index, chunks });

  test("replaces delivered slots", () => {
    const ordered = after(configOf(a), leader(), broadcast("x", "y"), from(b, 1, accepted(0, 2)), broadcast("z"));
    const { state } = after(configOf(a), ordered, compact(2, "s"));
    const snapshot = { index: 2, chunks: ["s"] };
    expect(state.durable).toEqual(disk(1, [command(1, "z")], { snapshot }));
    const refused = [compact(3, "s"), compact(2, "s"), compact(NaN, "s")];
    const reasons = refused.map((input) => refusals(after(configOf(a), { state, effects: [] }, input)));
    expect(reasons).toEqual([["notDelivered"], ["alreadyCompacted"], ["notDelivered"]]);
    expect(refusals(after(configOf(a), ordered, compact(2)))).toEqual(["emptySnapshot"]);
  });

  test("sends an acceptor that lacks these slots the snapshot, chunk by chunk, and then later proposals", () => {
    const config = configOf(a);
    const ordered = after(config, leading(), broadcast("x"), from(b, 1, accepted(0, 1)), compact(1, "s", "t"));
    const install = (chunk: number, data: string) => message(1, { type: "install", index: 1, chunk, count: 2, data });
    const first = after(config, ordered, from(c, 1, promise(0, [])));
    expect(sent(first.effects)).toEqual([[c, install(0, "s")]]);
    const second = after(config, first, broadcast("y"), from(c, 1, { type: "wanted", index: 1, chunk: 1 }));
    expect(sent(second.effects)).toEqual([[c, install(1, "t")]]);
    const restarted = after(config, second, from(c, 1, { type: "wanted", index: 1, chunk: 0 }));
    expect(sent(restarted.effects)).toEqual([[c, install(0, "s")]]);
    const whole = after(config, second, from(c, 1, { type: "wanted", index: 1, chunk: 2 }));
    expect(sent(whole.effects)).toEqual([[c, message(1, accept(1, [command(1, "y")], 1))]]);
  });

  test("sends a lost chunk again", () => {
    const config = configOf(a);
    const ordered = after(config, leading(), broadcast("x"), from(b, 1, accepted(0, 1)), compact(1, "s"));
    const asked = after(config, ordered, from(c, 1, promise(0, [])), timeout("heartbeat"), from(c, 1, reply(1)));
    expect(sent(asked.effects)).toEqual([
      [c, message(1, { type: "install", index: 1, chunk: 0, count: 1, data: "s" })],
    ]);
  });

  test("does so right after a reported loss, also if earlier chunks are acknowledged before that", () => {
    const config = configOf(a, { resendAfterHeartbeats: 64, chunksInflightMax: 2 });
    const ordered = after(
      config,
      leading(config),
      broadcast("x"),
      from(b, 1, accepted(0, 1)),
      compact(1, "s", "t", "u"),
    );
    const lost = after(config, ordered, from(c, 1, promise(0, [])), request({ type: "reportLoss", node: c }));
    const again = after(config, lost, from(c, 1, { type: "wanted", index: 1, chunk: 1 }), from(c, 1, reply(1)));
    expect(sent(again.effects).map(([, of]) => of)).toMatchObject([{ chunk: 1 }, { chunk: 2 }]);
    expect(sent(after(config, again, timeout("heartbeat"), from(c, 1, reply(2))).effects)).toEqual([]);
  });

  test.each([
    { owner: a, ballot: 1, restored: [{ chunks: ["s", "t"] }] },
    { owner: b, ballot: 2, restored: [] },
  ])("keeps chunks during polls, for the same ballot only: $ballot", ({ owner, ballot, restored }) => {
    const config = configOf(c, { polls: true });
    const install = { type: "install", index: 2, count: 2 } as const;
    const half = after(config, started(config), from(a, 1, { ...install, chunk: 0, data: "s" }));
    const polling = after(config, half, timeout("silence"), timeout("election"), timeout("election"));
    expect(polling.state.volatile.role.type).toBe("polling");
    const { effects } = after(config, polling, from(owner, ballot, { ...install, chunk: 1, data: "t" }));
    expect(outputs(effects)).toMatchObject(restored);
  });

  test("keeps what the receiver of a snapshot has accepted for later slots", () => {
    const config = configOf(c);
    const behind = after(config, started(config), from(a, 1, accept(2, [command(1, "z")])));
    const chunk = (number: number, data: string) =>
      from(a, 1, { type: "install", index: 2, chunk: number, count: 2, data });
    const half = after(config, behind, chunk(0, "s"));
    expect(sent(half.effects)).toEqual([[a, message(1, { type: "wanted", index: 2, chunk: 1 })]]);
    const whole = after(config, half, chunk(1, "t"));
    expect(outputs(whole.effects)).toEqual([{ type: "restore", index: 2, chunks: ["s", "t"] }]);
    expect(whole.state.durable).toEqual(disk(1, [command(1, "z")], { snapshot: { index: 2, chunks: ["s", "t"] } }));
    expect(sent(after(config, whole, chunk(0, "s")).effects)).toEqual(sent(whole.effects));
    expect(delivered(after(config, whole, from(a, 1, { type: "learn", chosen: 3 })).effects)).toEqual([[3, "z"]]);
  });
});

describe("a planned change of leaders", () => {
  const transfer = (to: typeof a) => request({ type: "transferLeadership", to });

  test("waits until the next leader has everything, and refuses commands meanwhile", () => {
    const busy = after(configOf(a), leader(), broadcast("x"), transfer(c));
    expect(busy.effects).toEqual([{ type: "setTimer", timer: "transfer" }]);
    expect(refusals(after(configOf(a), busy, broadcast("y")))).toEqual(["transferring"]);
    expect(refusals(after(configOf(a), busy, transfer(b)))).toEqual(["transferring"]);
    const ready = after(configOf(a), busy, from(c, 1, accepted(0, 1)));
    expect(sent(ready.effects)).toContainEqual([c, message(1, { type: "takeOver" })]);
    const next = after(configOf(c), started(configOf(c), disk(1, [])), from(a, 1, { type: "takeOver" }));
    expect(sent(next.effects)).toEqual([a, b].map((to) => [to, message(3, { type: "prepare", after: 0 })]));
  });

  test("is given up after a while", () => {
    const { state } = after(configOf(a), leader(), broadcast("x"), transfer(c), timeout("transfer"));
    expect(refusals(multiPaxos.step(configOf(a), state, broadcast("y")))).toEqual([]);
  });

  test("is refused without a target, or by a node that does not lead", () => {
    const stranger = nodeId("d");
    expect(refusals(after(configOf(a), leader(), transfer(a)))).toEqual(["targetIsLeader"]);
    expect(refusals(after(configOf(a), leader(), transfer(stranger)))).toEqual(["targetNotMember"]);
    expect(refusals(after(configOf(b), started(configOf(b)), transfer(c)))).toEqual(["notLeader"]);
  });
});
