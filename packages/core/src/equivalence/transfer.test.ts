/** A node that was away, with the options `underWay` and `claimsIfCurrent`. */

import { describe, expect, test } from "vitest";
import { HEARTBEAT, a, alive, b, c, compact, configOf, decided, from } from "../conformance/rounds-scenario.ts";
import { after, messagesOf, rounds, started } from "../conformance/rounds-scenario.ts";
import type { Told } from "../conformance/rounds-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { Input, NodeId } from "../protocol.ts";
import { firstPosition, roundsConfig } from "./index.ts";
import type { ReportLoss, Rounds } from "./index.ts";

type Any = Input<Rounds<Told, ReportLoss>>;

const OPTIONS = {
  messagesPerRoundMax: 1,
  silentHeartbeats: 4,
  goneAfterHeartbeats: 2,
  resendAfterHeartbeats: 3,
  underWay: { inflightMax: 2, chunksInflightMax: 3 },
  claimsIfCurrent: true,
};

/** A function that gives inputs to a node, and returns what it sends for them. */
const node = (self: NodeId, ...first: readonly Any[]) => nodeWith({}, self, ...first);

function nodeWith(options: object, self: NodeId, ...first: readonly Any[]) {
  const config = roundsConfig({ ...configOf(self), ...OPTIONS, ...options });
  let { state } = rounds.start(config, rounds.initial(config));
  const take = (...inputs: readonly Any[]) =>
    inputs.flatMap((input) => {
      const step = rounds.step(config, state, input as Input<Rounds<Told>>);
      ({ state } = step);
      return step.effects.flatMap((effect) => {
        if (effect.type !== "send") return [];
        const { to, message } = effect;
        if (message.type === "decisions") return [`round ${message.round}`];
        if (message.type === "snapshot") return [`chunk ${JSON.stringify(message.chunk)}`];
        if (message.type === "consensus") return JSON.stringify(message).includes("coordinate") ? ["coordinate"] : [];
        return message.type === "behind" ? [`ask ${to} ${message.snapshot?.chunks ?? "for all"}`] : [];
      });
    });
  take(...first);
  return take;
}

const times = (count: number, ...inputs: readonly Any[]) => Array.from({ length: count }, () => inputs).flat();
const LOSS: Any = { type: "request", request: { type: "reportLoss", node: b } };
const SIX_ROUNDS = [1, 2, 3, 4, 5, 6].map((round) => decided(round, messagesOf(a, round, "x")));
const inRound = (round: number) => from(b, { type: "behind", round, index: round - 1, snapshot: null });
const having = (chunks: number, index = 5) =>
  from(b, { type: "behind", round: 1, index: 0, snapshot: { index, chunks } });
const chunks = (names: string) => names.split("").map((name) => `chunk "${name}"`);

describe("the node that answers", () => {
  test("sends one round first, and then keeps two under way", () => {
    const take = node(a, ...SIX_ROUNDS);
    expect([1, 2, 3, 5, 6].map((round) => take(inRound(round)))).toEqual([
      ["round 1"],
      ["round 2", "round 3"],
      ["round 4"],
      ["round 5", "round 6"],
      [],
    ]);
  });

  test("does the same with chunks", () => {
    const take = node(a, ...SIX_ROUNDS, compact(5, ..."pqrstu".split("")));
    expect([0, 1, 2, 5, 6].map((count) => take(having(count)))).toEqual(["p", "qrs", "t", "u", ""].map(chunks));
    expect(take(LOSS)).toEqual(chunks("u"));
  });

  test("does not read all later rounds for an answer that is limited by its size", () => {
    const decisions = Array.from({ length: 1_000 }, (_, at) => decided(at + 1, messagesOf(a, at + 1, "x")));
    // The heartbeat moves the decisions to the durable log.
    const { durable, volatile } = after(started(a), a, ...decisions, HEARTBEAT).state;
    let reads = 0;
    const counting: ProxyHandler<object> = {
      get(target, field): unknown {
        reads++;
        const value: unknown = Reflect.get(target, field);
        return typeof value === "object" && value !== null ? new Proxy(value, counting) : value;
      },
    };
    const log = new Proxy<typeof durable.log>(durable.log, counting);
    const config = { ...configOf(a), messagesPerRoundMax: Number.MAX_SAFE_INTEGER, bytesPerRoundMax: 80 };
    const { effects } = rounds.step(config, { durable: { ...durable, log }, volatile }, inRound(1));
    expect(reads).toBeGreaterThan(0);
    expect(reads).toBeLessThan(decisions.length / 2);
    expect(effects).toMatchObject([{ to: b, message: { type: "decisions", round: 1, next: 2 } }]);
  });

  describe.for([
    { of: "rounds", before: [inRound(1)], asked: inRound(2), again: ["round 2"], first: ["round 1"] },
    {
      of: "chunks",
      before: [compact(5, "p", "q", "r"), having(0)],
      asked: having(1),
      again: chunks("q"),
      first: chunks("p"),
    },
  ])("with $of under way", ({ before, asked, again, first }) => {
    const sending = () => node(a, ...SIX_ROUNDS, ...before, asked);

    test("ignores a repeated question until they count as lost", () => {
      const take = sending();
      expect(take(...times(11, HEARTBEAT, from(b, alive(1)), asked))).toEqual([]);
      expect(take(HEARTBEAT, asked)).toEqual(again);
    });

    test("repeats the first after a reported loss", () => {
      expect(sending()(LOSS)).toEqual(again);
    });

    test("begins again for a node that has lost what it had", () => {
      expect(sending()(inRound(1))).toEqual(first);
    });
  });

  test("sends a snapshot only after the rounds that are under way", () => {
    const take = node(a, ...SIX_ROUNDS, inRound(1), inRound(2), compact(5, "p"));
    expect([take(inRound(3)), take(inRound(4))]).toEqual([[], chunks("p")]);
  });

  test("begins a later snapshot once, however many chunks of the earlier one arrive", () => {
    const take = node(a, ...SIX_ROUNDS, compact(5, "p", "q", "r", "s"), having(0), having(1), compact(6, "y", "z"));
    expect(take(having(2), having(3), having(1, 6))).toEqual(chunks("yz"));
  });
});

describe("the node that asks", () => {
  const [ofA, ofC] = [from(a, alive(7, 6)), from(c, alive(7, 6))];
  const snapshot = { index: 5, round: 5, position: firstPosition([a]) };
  const chunk = (sender: NodeId, at: number) =>
    from(sender, { type: "snapshot", snapshot, at, count: 3, chunk: at, next: 6, latest: 7, entries: [] });
  const round = from(a, { type: "decisions", round: 1, next: 2, latest: 7, entries: [] });

  test.for([
    { after: "a chunk", answers: [chunk(a, 0)], question: "ask a 1", waits: 6 },
    { after: "a snapshot", answers: [chunk(a, 0), chunk(a, 1), chunk(a, 2)], question: "ask a for all", waits: 2 },
    { after: "a round", answers: [round], question: "ask a for all", waits: 2 },
  ])("asks the same node again after $after, and gives it up in the end", ({ answers, question, waits }) => {
    const take = node(b, ofA, ofC, ...answers);
    expect(take(...times(3 * waits - 1, HEARTBEAT, ofC, ofA))).toEqual(
      Array.from({ length: waits - 1 }, () => question),
    );
    expect(take(HEARTBEAT, ofA, ofC)).toEqual(["ask c for all"]);
  });

  test("goes on asking the only node that is ahead", () => {
    expect(node(b, ofA)(...times(3, HEARTBEAT, from(c, alive(1)), ofA))).toEqual(["ask a for all"]);
    expect(node(b, ofA, ofC)(...times(4, HEARTBEAT, ofA))).toEqual(["ask a for all"]);
  });

  test("takes a first chunk that it has asked for before a restart", () => {
    expect(node(b)(chunk(a, 0))).toEqual(["ask a 1"]);
  });

  test.for([1, 2])("gives up a node much sooner that is gone after %i heartbeats", (goneAfterHeartbeats) => {
    const take = nodeWith({ goneAfterHeartbeats, claimsIfCurrent: false }, b, ofA, ofC, chunk(a, 0));
    expect(take(...times(3, HEARTBEAT, ofC))).toEqual(["ask a 1", "ask c for all"]);
  });

  test("keeps its chunks while it hears no node at all", () => {
    const take = node(b, ofA, ofC, chunk(a, 0), ...times(50, HEARTBEAT));
    expect(take(ofC, ofA, chunk(a, 1))).toEqual(["ask a 2"]);
  });

  test("takes the snapshot whose first chunk comes first, and nothing of another", () => {
    const take = node(b, ofA);
    expect(take(...times(3, HEARTBEAT, ofC, ofA))).toEqual(["ask c for all"]);
    expect(take(chunk(a, 0), chunk(c, 0), chunk(c, 1))).toEqual(["ask a 1"]);
    expect(node(b, ofA, round)(chunk(c, 0))).toEqual([]);
  });
});

test("a node claims the coordinator's role only if it hears a majority that is not ahead", () => {
  const take = node(b);
  expect(take(...times(9, HEARTBEAT))).toEqual([]);
  expect(take(from(a, alive(2, 1)), ...times(9, from(c, alive(2, 1)), HEARTBEAT))).not.toContain("coordinate");
  expect(take(from(c, alive(1)), HEARTBEAT)).toEqual(["coordinate"]);
});

test("a minority that is ahead does not prevent that", () => {
  const nodes = [a, b, c, nodeId("d"), nodeId("e")];
  const heartbeats = nodes.slice(2).map((peer) => from(peer, peer === c ? alive(2, 1) : alive(1)));
  expect(nodeWith({ nodes }, b)(...times(4, ...heartbeats, HEARTBEAT))).toContain("coordinate");
});

test("wrong options are refused", () => {
  const underWay = { inflightMax: 1, chunksInflightMax: 0 };
  expect(() => roundsConfig({ ...configOf(a), underWay })).toThrow("chunksInflightMax is 0");
  expect(() => roundsConfig({ ...configOf(a), claimsIfCurrent: true })).toThrow("needs goneAfterHeartbeats");
});
