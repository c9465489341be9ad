/**
 * Random runs of whole clusters, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, logs are compacted, and operators move the role of the leader.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { fixedLeaderMembers } from "../conformance/fixed-leader.ts";
import { fixedLeaderOrder as subject } from "../conformance/fixed-leader-order.ts";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { Case } from "../conformance/total-order/subject.ts";
import { truncateAfter } from "../log/index.ts";
import type { Protocol } from "../protocol.ts";
import { fixedLeader } from "./index.ts";
import type {
  FixedLeader,
  FixedLeaderEffect,
  FixedLeaderInput,
  FixedLeaderState,
  FixedLeaderStep,
  Message,
  Output,
} from "./index.ts";

const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  uncommittedMax: 15,
  silentHeartbeats: 2,
  chunksInflightMax: 2,
};

const three: Case<FixedLeader> = { subject, members: fixedLeaderMembers(["a", "b", "c"], SMALL) };
const clusters: readonly (readonly [string, Case<FixedLeader>])[] = [
  ["one node", { subject, members: fixedLeaderMembers(["a"]) }],
  ["two nodes", { subject, members: fixedLeaderMembers(["a", "b"], SMALL) }],
  ["three nodes with small limits", three],
  [
    "three nodes that resend late and ping",
    {
      subject,
      members: fixedLeaderMembers(["a", "b", "c"], { ...SMALL, resendAfterHeartbeats: 8, sendsPings: true, lagMax: 2 }),
    },
  ],
  ["five nodes", { subject, members: fixedLeaderMembers(["a", "b", "c", "d", "e"]) }],
];

describe.each(clusters)("%s", (_name, cluster) => {
  test("keep the properties, and deliver again once the faults end", async () => {
    await demandProperties(cluster, { ...triesIn(env, 15), lengthMax: 300 });
  });
});

test("the runs get somewhere", async () => {
  expect(await rareSights(three, REACHED, { runs: 10, lengthMax: 1000 })).toEqual([]);
});

/** Events that the runs have to include, with the required average for each run. */
const REACHED: Readonly<Record<string, number>> = { leaders: 2, commands: 30, restore: 0.3, readable: 3, appoint: 0.5 };

/** The protocol with a fault in the inputs or the results of its steps. */
function faulty(
  into: (input: FixedLeaderInput, state: FixedLeaderState) => FixedLeaderInput,
  outOf: (step: FixedLeaderStep, input: FixedLeaderInput, state: FixedLeaderState) => FixedLeaderStep = (step) => step,
): Protocol<FixedLeader> {
  return {
    ...fixedLeader,
    step: (config, state, input) => outOf(fixedLeader.step(config, state, into(input, state)), input, state),
  };
}

/** The protocol with a change of one type of message on its way. */
function changed<T extends Message["type"]>(
  type: T,
  change: (message: Extract<Message, { readonly type: T }>) => Message,
): Protocol<FixedLeader> {
  const isOne = (message: Message): message is Extract<Message, { readonly type: T }> => message.type === type;
  return faulty((input) => {
    return input.type === "receive" && isOne(input.message) ? { ...input, message: change(input.message) } : input;
  });
}

const asItIs = (input: FixedLeaderInput): FixedLeaderInput => input;

/** The protocol with other outputs in place of each one. */
function telling(change: (output: Output) => readonly Output[]): Protocol<FixedLeader> {
  return faulty(asItIs, ({ state, effects }) => ({
    state,
    effects: effects.flatMap((effect): readonly FixedLeaderEffect[] => {
      if (effect.type !== "output") return [effect];
      return change(effect.output).map((output) => ({ type: "output", output }));
    }),
  }));
}

/** One fault for each property, to show that it can fail. Typical bugs are mutants of the specs. */
const faults: readonly (readonly [string, Protocol<FixedLeader>])[] = [
  ["validity", telling((output) => [output.type === "deliver" ? { ...output, command: -1 } : output])],
  ["integrity", telling((output) => (output.type === "restore" ? [output, output] : [output]))],
  [
    "electionSafety",
    { ...fixedLeader, start: (config, durable) => fixedLeader.start(config, { ...durable, epoch: 0 }) },
  ],
  ["leaderCompleteness", changed("fenced", (message) => ({ ...message, index: 2 ** 40, indexEpoch: message.epoch }))],
  [
    "logMatching",
    changed("append", (message) => ({
      ...message,
      entries: message.entries.map(({ epoch }) => ({ type: "command", epoch, command: 0 }) as const),
    })),
  ],
  ["committedIsDurable", changed("append", (message) => ({ ...message, commitIndex: 2 ** 40 }))],
  ["stateMachineSafety", changed("install", (message) => ({ ...message, chunks: message.chunks.map(() => 0) }))],
  [
    "leaderAppendOnly",
    faulty(asItIs, (step, input) => {
      const { durable, volatile } = step.state;
      if (input.type !== "timeout" || volatile.role.type !== "leader") return step;
      const log = truncateAfter(durable.log, Math.max(volatile.commitIndex, durable.log.before));
      return { ...step, state: { durable: { ...durable, log }, volatile } };
    }),
  ],
  [
    "monotonicity",
    faulty(asItIs, (step, input) => {
      if (input.type !== "timeout" || step.state.volatile.commitIndex < 5) return step;
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, commitIndex: 4 } } };
    }),
  ],
  [
    "timersRun",
    faulty(asItIs, (step, input) => {
      if (input.type !== "timeout" || input.timer !== "heartbeat") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  [
    "withinLimits",
    {
      ...fixedLeader,
      step: (config, state, input) => {
        return fixedLeader.step({ ...config, entriesPerMessageMax: config.entriesPerMessageMax + 1 }, state, input);
      },
    },
  ],
  [
    "linearizableReads",
    faulty(asItIs, (step, input, state) => {
      const isRead = input.type === "request" && input.request.type === "read";
      if (!isRead || state.volatile.role.type !== "leader") return step;
      const index = state.volatile.commitIndex;
      return { state, effects: [{ type: "output", output: { type: "readable", id: input.request.id, index } }] };
    }),
  ],
];

test.each(faults)("a violation of %s is found", async (property, protocol) => {
  const options = { runs: 400, lengthMax: 400, isRecovered: false };
  expect(await violationsWith(three, protocol, property, options)).toContain(property);
});
