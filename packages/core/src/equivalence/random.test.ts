/**
 * Random runs of whole clusters, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, and logs are compacted.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { consensusFailure, demandConsensus } from "../conformance/consensus/runs.ts";
import { firstDeliveryMembers, roundsMembers } from "../conformance/equivalence.ts";
import { paxosMembers } from "../conformance/paxos.ts";
import { raftMembers } from "../conformance/raft.ts";
import { triesIn } from "../conformance/random-runs.ts";
import { paxosRoundsOrder as subject } from "../conformance/rounds-order.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { Case } from "../conformance/total-order/subject.ts";
import { lastIndex } from "../log/index.ts";
import { paxos } from "../paxos/index.ts";
import type { Paxos } from "../paxos/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Input as InputOf, Protocol, Step as StepOf } from "../protocol.ts";
import { raft } from "../raft/index.ts";
import { consensusFromTotalOrder, totalOrderFromConsensus } from "./index.ts";
import type { ReportLoss, Rounds } from "./index.ts";

type PaxosRounds = Rounds<Paxos, ReportLoss>;

const SMALL = { messagesPerRoundMax: 3, undeliveredMax: 15, silentHeartbeats: 2 };
const WITH_GONE = { ...SMALL, resendAfterHeartbeats: 3, goneAfterHeartbeats: 1 };
const RESENDING_ALL = { ...WITH_GONE, resendsAll: true };
const AS_IN_THE_NODE = {
  ...RESENDING_ALL,
  silentHeartbeats: 3,
  goneAfterHeartbeats: 2,
  underWay: { inflightMax: 2, chunksInflightMax: 2 },
  claimsIfCurrent: true,
};

const three: Case<PaxosRounds> = { subject, members: roundsMembers(paxosMembers(["a", "b", "c"]), SMALL) };
const clusters: readonly (readonly [string, Case<PaxosRounds>])[] = [
  ["one node", { subject, members: roundsMembers(paxosMembers(["a"])) }],
  ["two nodes", { subject, members: roundsMembers(paxosMembers(["a", "b"]), SMALL) }],
  ["three nodes with small limits", three],
  [
    "three nodes that don't wait for one that is gone",
    { subject, members: roundsMembers(paxosMembers(["a", "b", "c"]), WITH_GONE) },
  ],
  [
    "three nodes that resend all their messages",
    { subject, members: roundsMembers(paxosMembers(["a", "b", "c"]), RESENDING_ALL) },
  ],
  [
    "three nodes with several answers under way",
    { subject, members: roundsMembers(paxosMembers(["a", "b", "c"]), AS_IN_THE_NODE) },
  ],
  ["five nodes", { subject, members: roundsMembers(paxosMembers(["a", "b", "c", "d", "e"])) }],
];

describe.each(clusters)("total order broadcast from Paxos, %s", (_name, cluster) => {
  test("keeps the properties, and delivers again once the faults end", async () => {
    await demandProperties(cluster, { ...triesIn(env, 15), lengthMax: 300 });
  });
});

test("the runs get somewhere", async () => {
  expect(await rareSights(three, REACHED, { runs: 10, lengthMax: 1000 })).toEqual([]);
});

/** Events that the runs have to include, with the required average for each run. */
const REACHED: Readonly<Record<string, number>> = {
  leaders: 2,
  commands: 30,
  restore: 0.3,
  readable: 3,
  "rounds that a node has missed": 1,
};

type Input = InputOf<PaxosRounds>;
type Step = StepOf<PaxosRounds>;

/** The protocol with a fault in the inputs or the results of its steps. */
function faulty(into: (input: Input) => Input, outOf: (step: Step, input: Input) => Step): Protocol<PaxosRounds> {
  const { protocol } = subject;
  return { ...protocol, step: (config, state, input) => outOf(protocol.step(config, state, into(input)), input) };
}

/** The protocol with other effects. */
function changing(change: (effect: Step["effects"][number], input: Input) => Step["effects"]): Protocol<PaxosRounds> {
  const outOf = ({ state, effects }: Step, input: Input): Step => ({
    state,
    effects: effects.flatMap((effect) => change(effect, input)),
  });
  return faulty((input) => input, outOf);
}

/** One fault for each property, to show that it can fail. Typical bugs are mutants of the specs. */
const faults: readonly (readonly [string, Protocol<PaxosRounds>])[] = [
  ["timersRun", changing((effect) => (effect.type === "clearTimer" ? [] : [effect]))],
  ["integrity", changing((effect) => (isDelivery(effect) ? [effect, effect] : [effect]))],
  ["progress", changing((effect) => (isDelivery(effect) ? [] : [effect]))],
  [
    "stateMachineSafety",
    faulty(
      (input) => {
        if (input.type !== "receive" || input.message.type !== "decisions") return input;
        const { message } = input;
        return { ...input, message: { ...message, entries: message.entries.slice(1) } };
      },
      (step) => step,
    ),
  ],
  [
    "linearizableReads",
    faulty(
      (input) => input,
      (step, input) => {
        if (input.type !== "request" || input.request.type !== "read") return step;
        const readable = { type: "readable", id: input.request.id, index: lastIndex(step.state.durable.log) } as const;
        return { state: step.state, effects: [...step.effects, { type: "output", output: readable }] };
      },
    ),
  ],
];

function isDelivery(effect: Step["effects"][number]): boolean {
  return effect.type === "output" && effect.output.type === "deliver";
}

test.each(faults)("a violation of %s is found", async (property, protocol) => {
  expect(await violationsWith(three, protocol, property, { runs: 400, lengthMax: 400 })).toContain(property);
});

const LATE = { type: "propose", value: "late" } as const;

test("consensus from Raft: nodes agree, and decide once the faults end", async () => {
  const of = { protocol: consensusFromTotalOrder(raft), members: firstDeliveryMembers(raftMembers(["a", "b", "c"])) };
  await demandConsensus(of, LATE, { ...triesIn(env, 50), lengthMax: 300 });
});

test("consensus from total order broadcast from Paxos: nodes agree, and decide once the faults end", async () => {
  const members = firstDeliveryMembers(roundsMembers(paxosMembers(["a", "b", "c"]), SMALL));
  const of = { protocol: consensusFromTotalOrder(totalOrderFromConsensus(paxos)), members };
  await demandConsensus(of, LATE, { ...triesIn(env, 50), lengthMax: 300 });
});

/** Raft, with a fault in what it delivers. */
const misdelivering = (change: (value: Plain, node: string) => readonly Plain[]): typeof raft => ({
  ...raft,
  step(config, state, input) {
    const { state: next, effects } = raft.step(config, state, input);
    const changed = effects.flatMap((effect) => {
      if (effect.type !== "output" || effect.output.type !== "deliver") return [effect];
      const { output } = effect;
      return change(output.command, config.self).map((command) => ({ ...effect, output: { ...output, command } }));
    });
    return { state: next, effects: changed };
  },
});

test.each([
  ["agreement", consensusFromTotalOrder(misdelivering((value, node) => [node === "b" ? "u" : value]))],
  ["validity", consensusFromTotalOrder(misdelivering(() => ["other"]))],
  ["termination", consensusFromTotalOrder(misdelivering(() => []))],
])("a violation of %s is found", async (property, protocol) => {
  const members = firstDeliveryMembers(raftMembers(["a", "b", "c"]));
  expect(await consensusFailure(protocol, members, LATE, { runs: 500, lengthMax: 300 })).toContain(
    `${property} does not hold`,
  );
});
