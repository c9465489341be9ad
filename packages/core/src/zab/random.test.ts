/**
 * Random runs of whole clusters, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, histories are compacted, and leaders are replaced.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { Case } from "../conformance/total-order/subject.ts";
import { zabMembers } from "../conformance/zab.ts";
import { zabOrder as subject } from "../conformance/zab-order.ts";
import { truncateAfter } from "../log/index.ts";
import type { Protocol } from "../protocol.ts";
import { leaderOf, zab } from "./index.ts";
import type { Config, Message, Output, Zab, ZabEffect, ZabInput, ZabState, ZabStep } from "./index.ts";

const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  uncommittedMax: 15,
  silentHeartbeats: 4,
  chunksInflightMax: 2,
};

const three: Case<Zab> = { subject, members: zabMembers(["a", "b", "c"], SMALL) };
const clusters: readonly (readonly [string, Case<Zab>])[] = [
  ["one node", { subject, members: zabMembers(["a"]) }],
  ["two nodes", { subject, members: zabMembers(["a", "b"], SMALL) }],
  ["three nodes with small limits", three],
  [
    "three nodes that resend late, ping, and repeat their epoch",
    {
      subject,
      members: zabMembers(["a", "b", "c"], {
        ...SMALL,
        resendAfterHeartbeats: 8,
        sendsPings: true,
        repeatsEpoch: true,
      }),
    },
  ],
  [
    "three nodes that resend late",
    { subject, members: zabMembers(["a", "b", "c"], { ...SMALL, resendAfterHeartbeats: 8 }) },
  ],
  ["five nodes", { subject, members: zabMembers(["a", "b", "c", "d", "e"]) }],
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
const REACHED: Readonly<Record<string, number>> = {
  leaders: 3,
  commands: 30,
  restore: 0.3,
  readable: 3,
  takeOver: 0.3,
  snap: 0.5,
};

type Stepping = (config: Config, state: ZabState, input: ZabInput) => ZabStep;

/** The protocol with a fault in its steps. */
function faulty(step: Stepping): Protocol<Zab> {
  return { ...zab, step };
}

/** The protocol with a change of one type of message on its way. */
function changed<T extends Message["type"]>(
  type: T,
  change: (message: Extract<Message, { readonly type: T }>) => Message,
): Protocol<Zab> {
  const isOne = (message: Message): message is Extract<Message, { readonly type: T }> => message.type === type;
  return faulty((config, state, input) => {
    const isChanged = input.type === "receive" && isOne(input.message);
    return zab.step(config, state, isChanged ? { ...input, message: change(input.message) } : input);
  });
}

/** The protocol with other outputs in place of each one. */
function telling(change: (output: Output) => readonly Output[]): Protocol<Zab> {
  return faulty((config, before, input) => {
    const { state, effects } = zab.step(config, before, input);
    const told = effects.flatMap((effect): readonly ZabEffect[] => {
      if (effect.type !== "output") return [effect];
      return change(effect.output).map((output) => ({ type: "output", output }));
    });
    return { state, effects: told };
  });
}

/** One fault for each property, to show that it can fail. Typical bugs are mutants of the specs. */
const faults: readonly (readonly [string, Protocol<Zab>])[] = [
  ["validity", telling((output) => [output.type === "deliver" ? { ...output, command: -1 } : output])],
  ["integrity", telling((output) => (output.type === "restore" ? [output, output] : [output]))],
  [
    "electionSafety",
    { ...zab, start: (config, durable) => zab.start(config, { ...durable, acceptedEpoch: 0, currentEpoch: 0 }) },
  ],
  ["leaderCompleteness", changed("ackEpoch", (message) => ({ ...message, currentEpoch: 0, index: 0, indexEpoch: 0 }))],
  [
    "logMatching",
    changed("propose", (message) => ({
      ...message,
      entries: message.entries.map((entry) => ({ ...entry, command: 0 })),
    })),
  ],
  ["committedIsDurable", changed("ackLeader", (message) => ({ ...message, index: message.index + 1 }))],
  [
    "acknowledgedStays",
    {
      ...zab,
      start: (config, durable) =>
        zab.start(config, { ...durable, log: truncateAfter(durable.log, durable.log.before) }),
    },
  ],
  ["stateMachineSafety", changed("snap", (message) => ({ ...message, chunks: message.chunks.map(() => 0) }))],
  [
    "leaderAppendOnly",
    faulty((config, before, input) => {
      const step = zab.step(config, before, input);
      const { durable, volatile } = step.state;
      if (input.type !== "timeout" || volatile.role.type !== "leader") return step;
      const log = truncateAfter(durable.log, Math.max(volatile.commitIndex, durable.log.before));
      return { ...step, state: { durable: { ...durable, log }, volatile } };
    }),
  ],
  [
    "monotonicity",
    faulty((config, before, input) => {
      const step = zab.step(config, before, input);
      if (input.type !== "timeout" || step.state.volatile.commitIndex < 5) return step;
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, commitIndex: 4 } } };
    }),
  ],
  [
    "epochOrder",
    faulty((config, before, input) => {
      const step = zab.step(config, before, input);
      if (input.type !== "receive" || input.message.type !== "newEpoch") return step;
      return { ...step, state: { ...step.state, durable: { ...step.state.durable, currentEpoch: 0 } } };
    }),
  ],
  [
    "timersRun",
    faulty((config, state, input) => {
      const step = zab.step(config, state, input);
      if (input.type !== "timeout" || input.timer !== "heartbeat") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  [
    "withinLimits",
    faulty((config, state, input) => {
      return zab.step({ ...config, entriesPerMessageMax: config.entriesPerMessageMax + 1 }, state, input);
    }),
  ],
  [
    "linearizableReads",
    faulty((config, state, input) => {
      const isRead = input.type === "request" && input.request.type === "read";
      if (!isRead || leaderOf(state) === null) return zab.step(config, state, input);
      const index = state.volatile.commitIndex;
      return { state, effects: [{ type: "output", output: { type: "readable", id: input.request.id, index } }] };
    }),
  ],
];

test.each(faults)("a violation of %s is found", async (property, protocol) => {
  const options = { runs: 400, lengthMax: 400, isRecovered: false };
  expect(await violationsWith(three, protocol, property, options)).toContain(property);
});
