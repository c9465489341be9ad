import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { totalOrderFromConsensus } from "../../equivalence/index.ts";
import { fixedLeader } from "../../fixed-leader/index.ts";
import { multiPaxos } from "../../multi-paxos/index.ts";
import { paxos } from "../../paxos/index.ts";
import type { Plain } from "../../plain/plain.ts";
import type { Effect, NodeId, Protocol, Signature, State, Step } from "../../protocol.ts";
import { nodeId } from "../../protocol.ts";
import { raft } from "../../raft/index.ts";
import type { Raft } from "../../raft/index.ts";
import type { Deliver, TotalOrder, TotalOrderProtocol } from "../../total-order/index.ts";
import { viewstampedReplication } from "../../viewstamped-replication/index.ts";
import { zab } from "../../zab/index.ts";
import type { Member } from "../cluster.ts";
import type { Check } from "../conformance.ts";
import { roundsMembers } from "../equivalence.ts";
import { fixedLeaderMembers } from "../fixed-leader.ts";
import { multiPaxosMembers } from "../multi-paxos.ts";
import { paxosMembers } from "../paxos.ts";
import { raftMembers } from "../raft.ts";
import { vrMembers } from "../viewstamped-replication.ts";
import { zabMembers } from "../zab.ts";
import { totalOrderConformance } from "./conformance.ts";

/** The checks in clusters of one and of three nodes. */
function checksOf<S extends Signature>(
  protocol: TotalOrderProtocol<S>,
  members: (names: readonly string[]) => readonly Member<S>[],
): readonly Check[] {
  return totalOrderConformance({ protocol, clusters: fc.constantFrom(members(["a"]), members(["a", "b", "c"])) });
}

describe.each([
  ["The fixed leader", checksOf(fixedLeader, fixedLeaderMembers)],
  ["Multi-Paxos", checksOf(multiPaxos, multiPaxosMembers)],
  ["Raft", checksOf(raft, (names) => raftMembers(names))],
  ["Viewstamped Replication", checksOf(viewstampedReplication, vrMembers)],
  ["Zab", checksOf(zab, zabMembers)],
  ["Rounds of Paxos", checksOf(totalOrderFromConsensus(paxos), (names) => roundsMembers(paxosMembers(names)))],
])("%s keeps the promises of total order broadcast", (_, checks) => {
  for (const { name, says, check } of checks) test(`${name}: ${says}`, () => check({ numRuns: 50 }));
});

/** Each node delivers a command as soon as it gets it. So the other conformance tests pass, but the nodes' orders differ. */
interface Flood extends TotalOrder {
  readonly config: readonly NodeId[];
  readonly durable: null;
  readonly volatile: { readonly delivered: readonly number[] };
  readonly message: { readonly type: "command"; readonly command: number };
  readonly timer: never;
}

const flood: Protocol<Flood> = {
  name: "flood",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { delivered: [] } }, effects: [] }),
  step(nodes, state, input) {
    if (input.type === "receive") return delivering(state, input.message.command);
    if (input.type !== "request" || input.request.type !== "broadcast") return { state, effects: [] };
    const sends = input.request.commands.flatMap((command) =>
      nodes.map(
        (to) => ({ type: "send", to, after: "now", message: { type: "command", command: Number(command) } }) as const,
      ),
    );
    return { state, effects: sends };
  },
};

function delivering(state: State<Flood>, command: number): Step<Flood> {
  if (state.volatile.delivered.includes(command)) return { state, effects: [] };
  const delivered = [...state.volatile.delivered, command];
  const output: Deliver = { type: "deliver", index: delivered.length, command };
  return { state: { ...state, volatile: { delivered } }, effects: [{ type: "output", output }] };
}

const nodes = ["a", "b"].map(nodeId);
const pair = nodes.map((id) => ({ id, config: nodes }));

/** What the check with that name says of the protocol in this cluster. */
async function failureOf<S extends Signature>(
  protocol: TotalOrderProtocol<S>,
  members: readonly Member<S>[],
  check: string,
  { seed = 1994, numRuns = 100 }: { readonly seed?: number; readonly numRuns?: number } = {},
): Promise<string> {
  const checks = totalOrderConformance({ protocol, clusters: fc.constant(members) });
  try {
    await checks.find(({ name }) => name === check)?.check({ seed, numRuns, endOnFailure: true });
    return "none";
  } catch (error) {
    return /Got error: (.*)/.exec(String(error))?.[1] ?? String(error);
  }
}

test("nodes that deliver in different orders are found", async () => {
  expect(await failureOf(flood, pair, "totalOrder")).toMatch(
    /^stateMachineSafety does not hold: . delivers another command/,
  );
});

test("a protocol that delivers nothing is found", async () => {
  const silent: Protocol<Flood> = { ...flood, step: (_, state) => ({ state, effects: [] }) };
  expect(await failureOf(silent, pair, "totalOrder")).toBe("none");
  expect(await failureOf(silent, pair, "progress")).toMatch(/^progress does not hold: new commands don't reach a, b/);
});

const three = raftMembers(["a", "b", "c"]);

/** Raft whose broadcasts have other commands than its clients'. */
const raftWith = (change: (commands: readonly Plain[]) => readonly Plain[]): Protocol<Raft> => ({
  ...raft,
  step(config, state, input) {
    if (input.type !== "request" || input.request.type !== "broadcast") return raft.step(config, state, input);
    const request = { ...input.request, commands: change(input.request.commands) };
    return raft.step(config, state, { type: "request", request });
  },
});

/** Raft that answers reads in another way. */
const raftReading = (answer: (id: Plain, state: State<Raft>) => Step<Raft>["effects"]): Protocol<Raft> => ({
  ...raft,
  step(config, state, input) {
    if (input.type !== "request" || input.request.type !== "read") return raft.step(config, state, input);
    return { state, effects: answer(input.request.id, state) };
  },
});

test.each([
  [
    "a command that is delivered twice",
    raftWith((commands) => [...commands, ...commands]),
    /^integrity .* second time/,
  ],
  ["commands in another order", raftWith((commands) => commands.toReversed()), /^validity .* after a later one/],
  ["a lost command", raftWith((commands) => commands.slice(0, 1)), /^progress .* new commands don't reach a, b, c/],
  ["reads without an answer", raftReading(() => []), /^progress .* no new read is answered/],
  [
    "a read that is answered without asking the others",
    raftReading((id, { volatile: { commitIndex: index } }) => [
      { type: "output", output: { type: "readable", id, index } },
    ]),
    /^linearizableReads does not hold/,
  ],
])("%s: is found", async (_, protocol, failure) => {
  expect(await failureOf(protocol, three, "progress")).toMatch(failure);
});

test("a forgotten vote is found", async () => {
  const forgetful: Protocol<Raft> = {
    ...raft,
    start: (config, durable) => raft.start(config, { ...durable, votedFor: null }),
  };
  expect(await failureOf(forgetful, three, "totalOrder", { seed: 20, numRuns: 5_000 })).toMatch(
    /^stateMachineSafety does not hold/,
  );
});

test("a leader may tell the others by the next heartbeat what is decided", async () => {
  const late: Protocol<Raft> = {
    ...raft,
    step(config, before, input) {
      const { state, effects } = raft.step(config, before, input);
      const isNews = (effect: Effect<Raft>): boolean =>
        effect.type === "send" && effect.message.type === "appendEntries" && effect.message.entries.length === 0;
      return { state, effects: input.type === "timeout" ? effects : effects.filter((effect) => !isNews(effect)) };
    },
  };
  expect(await failureOf(late, three, "progress")).toBe("none");
});

test("only what a node has delivered is compacted", async () => {
  const strict: Protocol<Raft> = {
    ...raft,
    step(config, state, input) {
      const step = raft.step(config, state, input);
      for (const effect of step.effects) {
        const isWrong =
          effect.type === "output" && effect.output.type === "refused" && effect.output.request.type === "compact";
        if (isWrong && effect.output.reason === "notDelivered") throw new Error("This was not delivered.");
      }
      return step;
    },
  };
  expect(await failureOf(strict, three, "totalOrder")).toBe("none");
});

test("requests that are made anyway may be among a protocol's own", async () => {
  const requests = (): fc.Arbitrary<Raft["request"]> => fc.constant({ type: "broadcast", commands: ["x"] });
  for (const { check } of totalOrderConformance({ protocol: raft, clusters: fc.constant(three), requests })) {
    await expect(check({ numRuns: 5 })).resolves.toBeUndefined();
  }
});
