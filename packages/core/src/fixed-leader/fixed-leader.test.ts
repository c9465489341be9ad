/** The fixed leader step by step, in the order of its README. */

import { describe, expect, test } from "vitest";
import { append, emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { epochAfterFailover, epochAfterHandover, fixedLeader, fixedLeaderConfig, knownLeader } from "./index.ts";
import type {
  Config,
  Durable,
  Entry,
  FixedLeaderEffect,
  FixedLeaderInput,
  FixedLeaderState,
  FixedLeaderStep,
  Message,
  MessageBody,
  Request,
} from "./index.ts";

const [a, b, c] = ["a", "b", "c"].map(nodeId) as [NodeId, NodeId, NodeId];
const nodes = [a, b, c];
const FAILED_OVER = epochAfterFailover(1);

const configOf = (self: NodeId): Config => fixedLeaderConfig({ self, nodes });
const noop = (epoch: number): Entry => ({ type: "noop", epoch });
const command = (epoch: number, value: string): Entry => ({ type: "command", epoch, command: value });
const disk = (entries: readonly Entry[], others: Partial<Durable> = {}): Durable => ({
  ...fixedLeader.initial(configOf(a)),
  epoch: entries.at(-1)?.epoch ?? 0,
  ...others,
  log: append(emptyLog<Entry>(others.snapshot?.index ?? 0), entries),
});

/** The last step of several, with a disk that writes at once. */
function after(config: Config, first: FixedLeaderStep, ...inputs: readonly FixedLeaderInput[]): FixedLeaderStep {
  let step = first;
  for (const input of inputs) {
    let { durable } = step.state;
    step = fixedLeader.step(config, step.state, input);
    while (step.state.durable !== durable) {
      ({ durable } = step.state);
      const told = fixedLeader.step(config, step.state, { type: "persisted", durable });
      step = { state: told.state, effects: [...step.effects, ...told.effects] };
    }
  }
  return step;
}

/** A node that has started from `durable`, and was told that its disk has what the start has changed. */
function started(self: NodeId, durable: Durable = fixedLeader.initial(configOf(self))): FixedLeaderStep {
  const step = fixedLeader.start(configOf(self), durable);
  if (step.state.durable === durable) return step;
  return after(configOf(self), step, { type: "persisted", durable: step.state.durable });
}

const message = (epoch: number, body: MessageBody): Message => ({ cluster: "", epoch, ...body });
const from = (node: NodeId, epoch: number, body: MessageBody): FixedLeaderInput => ({
  type: "receive",
  from: node,
  message: message(epoch, body),
});
const request = (asked: Request): FixedLeaderInput => ({ type: "request", request: asked });
const broadcast = (...commands: readonly string[]): FixedLeaderInput => request({ type: "broadcast", commands });
const agreed = (node: NodeId, epoch: number, index: number): FixedLeaderInput =>
  from(node, epoch, { type: "answer", round: 0, result: { type: "agreed", index } });
const entries = (after: number, afterEpoch: number, list: readonly Entry[], commitIndex = 0): MessageBody => ({
  type: "append",
  after,
  afterEpoch,
  entries: list,
  commitIndex,
  round: 0,
});

const sent = (effects: readonly FixedLeaderEffect[]): readonly (readonly [NodeId, Message])[] =>
  effects.flatMap((effect) => (effect.type === "send" ? [[effect.to, effect.message] as const] : []));
const outputs = (effects: readonly FixedLeaderEffect[]): readonly unknown[] =>
  effects.flatMap((effect) => (effect.type === "output" ? [effect.output] : []));
const refusal = (step: FixedLeaderStep): unknown =>
  outputs(step.effects).map((output) => Reflect.get(Object(output), "reason"));

describe("a configuration", () => {
  test("names each node once, and has positive limits", () => {
    expect(() => fixedLeaderConfig({ self: a, nodes: [a, b, a] })).toThrow("Node a is named twice.");
    expect(() => fixedLeaderConfig({ self: c, nodes: [a, b] })).toThrow("Node c is not among the nodes: a, b.");
    expect(() => fixedLeaderConfig({ self: a, nodes, inflightMax: 0 })).toThrow("inflightMax is 0");
  });
});

describe("the order", () => {
  const leader = (): FixedLeaderStep => after(configOf(a), started(a), agreed(b, 1, 1), agreed(c, 1, 1));

  test("begins with the first node by name, once its disk has the epoch", () => {
    const first = fixedLeader.start(configOf(a), fixedLeader.initial(configOf(a)));
    expect(first).toMatchObject({
      state: { durable: { epoch: 1 }, volatile: { role: { type: "starting" } } },
      effects: [],
    });
    const { effects } = started(a);
    expect(sent(effects)).toEqual([b, c].map((to) => [to, message(1, entries(0, 0, [noop(1)]))]));
    expect(started(b)).toMatchObject({ state: { volatile: { role: { type: "follower" } } }, effects: [] });
  });

  test("is that of the leader, which sends commands before its own disk has them", () => {
    const { effects } = fixedLeader.step(configOf(a), leader().state, broadcast("x"));
    expect(effects).toEqual(
      [b, c].map((to) => ({
        type: "send",
        to,
        message: message(1, entries(1, 1, [command(1, "x")], 1)),
        after: "now",
      })),
    );
  });

  test("is decided by a majority that includes the leader's own disk", () => {
    const slow = fixedLeader.step(configOf(a), leader().state, broadcast("x"));
    const answered = fixedLeader.step(configOf(a), slow.state, agreed(b, 1, 2));
    expect(outputs(answered.effects)).toEqual([]);
    const persisted = { type: "persisted", durable: answered.state.durable } as const;
    expect(outputs(fixedLeader.step(configOf(a), answered.state, persisted).effects)).toEqual([
      { type: "deliver", index: 2, command: "x" },
    ]);
  });

  test("is delivered by followers, which answer once it is on disk", () => {
    const { effects } = after(configOf(b), started(b), from(a, 1, entries(0, 0, [noop(1), command(1, "x")], 2)));
    expect(outputs(effects)).toEqual([{ type: "deliver", index: 2, command: "x" }]);
    expect(effects.at(-1)).toEqual({
      type: "send",
      to: a,
      message: message(1, { type: "answer", round: 0, result: { type: "agreed", index: 2 } }),
      after: "durable",
    });
  });

  test("is not changed by a snapshot that a follower's log contains: later entries may be acknowledged", () => {
    const held = started(b, disk([noop(1), command(1, "x"), command(1, "y")]));
    const chunk = { type: "install", index: 2, indexEpoch: 1, first: 0, chunks: ["s"], count: 1, round: 0 } as const;
    const { state, effects } = after(configOf(b), held, from(a, 1, chunk));
    expect(state.durable.log).toBe(held.state.durable.log);
    expect(outputs(effects)).toEqual([{ type: "deliver", index: 2, command: "x" }]);
  });

  test("is sent as a snapshot to a follower that lacks compacted entries", () => {
    const snapshot = { index: 3, epoch: 1, chunks: ["s1", "s2"] };
    const compacted = started(a, disk([command(1, "x")], { epoch: 1, leader: a, snapshot }));
    const behind = { type: "behind", after: 4, index: 1, indexEpoch: 1 } as const;
    const { effects } = after(configOf(a), compacted, from(b, 2, { type: "answer", round: 0, result: behind }));
    const chunk = { index: 3, indexEpoch: 1, first: 0, chunks: ["s1"], count: 2, round: 0 } as const;
    expect(sent(effects)).toEqual([[b, message(2, { type: "install", ...chunk })]]);
  });

  test("is refused by others, which name the leader", () => {
    const follower = after(configOf(b), started(b), from(a, 1, entries(0, 0, [noop(1)])));
    expect(outputs(after(configOf(b), follower, broadcast("x")).effects)).toMatchObject([
      { type: "refused", reason: "notLeader", leader: a },
    ]);
  });
});

describe("a planned handover", () => {
  const caughtUp = (): FixedLeaderStep => after(configOf(a), started(a), agreed(b, 1, 1));
  const toB = request({ type: "transferLeadership", to: b });

  test("is a resignation on disk, and then a message", () => {
    const { state, effects } = fixedLeader.step(configOf(a), caughtUp().state, toB);
    expect(state.durable).toMatchObject({ epoch: 2, leader: b, appointer: a });
    expect(effects).toContainEqual({ type: "send", to: b, message: message(2, { type: "appoint" }), after: "durable" });
    expect(refusal(after(configOf(a), { state, effects }, broadcast("x")))).toEqual(["notLeader"]);
  });

  test("waits until the new leader has the whole log, and is given up after a while", () => {
    const waiting = after(configOf(a), caughtUp(), broadcast("x"), toB);
    expect(waiting.state.durable.epoch).toBe(1);
    expect(refusal(after(configOf(a), waiting, broadcast("y")))).toEqual(["transferring"]);
    expect(refusal(after(configOf(a), waiting, toB))).toEqual(["transferring"]);
    expect(after(configOf(a), waiting, agreed(b, 1, 2)).state.durable.leader).toBe(b);
    const given = after(configOf(a), waiting, { type: "timeout", timer: "transfer" }, broadcast("y"));
    expect(refusal(given)).toEqual([]);
  });

  test("makes the receiver the leader of the next epoch", () => {
    const heir = after(configOf(b), started(b), from(a, 1, entries(0, 0, [noop(1)])), from(a, 2, { type: "appoint" }));
    expect(heir.state.volatile.role.type).toBe("leader");
    expect(sent(heir.effects)).toEqual([a, c].map((to) => [to, message(2, entries(1, 1, [noop(2)]))]));
    const other = after(configOf(b), started(b), from(a, 1, entries(0, 0, [noop(1)])), from(c, 2, { type: "appoint" }));
    expect(other.state.volatile.role.type).toBe("follower");
  });

  test.each<[string, NodeId]>([
    ["targetIsLeader", a],
    ["targetNotMember", nodeId("d")],
  ])("is refused: %s", (reason, to) => {
    expect(refusal(after(configOf(a), caughtUp(), request({ type: "transferLeadership", to })))).toEqual([reason]);
  });

  test("is refused where the next epoch belongs to a failover", () => {
    const last = FAILED_OVER - 1;
    expect(epochAfterHandover(last)).toBeNull();
    const leader = started(a, disk([noop(1)], { epoch: last - 1 }));
    expect(refusal(after(configOf(a), leader, toB))).toEqual(["handoversUsedUp"]);
    expect(started(a, disk([noop(1)], { epoch: last })).state.volatile.role.type).toBe("follower");
  });
});

describe("an unplanned failover", () => {
  const asked = (durable: Durable): FixedLeaderStep =>
    after(configOf(b), started(b, durable), request({ type: "failover" }));
  const fenced = (node: NodeId, index: number, indexEpoch: number): FixedLeaderInput =>
    from(node, FAILED_OVER, { type: "fenced", index, indexEpoch });

  test("fences the other nodes", () => {
    const { state, effects } = asked(disk([noop(1)]));
    expect(state.durable).toMatchObject({ epoch: FAILED_OVER, leader: null, appointer: b });
    expect(sent(effects)).toEqual([a, c].map((to) => [to, message(FAILED_OVER, { type: "fence" })]));
    const promised = after(configOf(c), started(c, disk([noop(1)])), from(b, FAILED_OVER, { type: "fence" }));
    expect(sent(promised.effects)).toEqual([[b, message(FAILED_OVER, { type: "fenced", index: 1, indexEpoch: 1 })]]);
    const late = after(configOf(c), promised, from(a, 1, entries(1, 1, [command(1, "x")])));
    expect(late.state).toBe(promised.state);
    expect(sent(late.effects)).toEqual([[a, message(FAILED_OVER, { type: "superseded" })]]);
  });

  test("appoints the node with the most advanced log, this one if several have it", () => {
    const behind = after(configOf(b), asked(disk([noop(1)])), fenced(c, 2, 1));
    expect(behind.state.durable).toMatchObject({ leader: c, appointer: b });
    expect(sent(behind.effects)).toEqual([[c, message(FAILED_OVER, { type: "appoint" })]]);
    const equal = after(configOf(b), asked(disk([noop(1)])), fenced(a, 1, 1));
    expect(equal.state.volatile.role.type).toBe("leader");
    const laterEpoch = after(configOf(b), asked(disk([noop(1), noop(2)])), fenced(c, 9, 1));
    expect(laterEpoch.state.volatile.role.type).toBe("leader");
  });

  test("is repeated with each heartbeat, also after a restart", () => {
    const behind = after(configOf(b), asked(disk([noop(1)])), fenced(c, 2, 1));
    const appoint = [[c, message(FAILED_OVER, { type: "appoint" })]];
    expect(sent(after(configOf(b), behind, { type: "timeout", timer: "heartbeat" }).effects)).toEqual(appoint);
    expect(sent(started(b, behind.state.durable).effects)).toEqual(appoint);
  });

  test("is refused by the leader", () => {
    expect(refusal(after(configOf(a), started(a), request({ type: "failover" })))).toEqual(["leaderAsked"]);
  });
});

describe("the leader", () => {
  const leaderOf = (self: NodeId, { state }: { readonly state: FixedLeaderState }) =>
    knownLeader(configOf(self), state);

  test("continues in a new epoch after a restart", () => {
    const again = started(a, disk([noop(1), command(1, "x")], { leader: a }));
    expect(again.state.durable).toMatchObject({ epoch: 2, leader: a });
    expect(sent(again.effects)).toEqual([b, c].map((to) => [to, message(2, entries(2, 1, [noop(2)]))]));
  });

  test("keeps only so many reads of its followers while it has no majority", () => {
    const config = { ...configOf(a), uncommittedMax: 2 };
    const reads = [1, 2, 3].map((id) => from(b, 1, { type: "readIndex", id }));
    const waiting = (step: FixedLeaderStep) => after(config, step, ...reads).state.volatile.role;
    expect(waiting(started(a))).toMatchObject({ reads: { waiting: [{ id: 1 }, { id: 2 }, { id: 3 }] } });
    const heartbeats = Array.from({ length: 10 }, () => ({ type: "timeout", timer: "heartbeat" }) as const);
    const alone = after(config, started(a), ...heartbeats);
    expect(waiting(alone)).toMatchObject({ reads: { waiting: [{ id: 1 }, { id: 2 }] } });
  });

  test("counts as lost once it is silent, or has no majority", () => {
    const follower = after(configOf(b), started(b), from(a, 1, entries(0, 0, [noop(1)])));
    expect(leaderOf(b, follower)).toBe(a);
    expect(leaderOf(b, after(configOf(b), follower, { type: "timeout", timer: "silence" }))).toBeNull();
    const heartbeats = Array.from({ length: 10 }, () => ({ type: "timeout", timer: "heartbeat" }) as const);
    expect(leaderOf(a, started(a))).toBe(a);
    const alone = after(configOf(a), started(a), ...heartbeats);
    expect(leaderOf(a, alone)).toBeNull();
    expect(leaderOf(a, after(configOf(a), alone, agreed(b, 1, 1)))).toBe(a);
  });
});
