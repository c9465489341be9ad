/**
 * Random runs of whole clusters, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, logs are compacted, and primaries are replaced.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { Case } from "../conformance/total-order/subject.ts";
import { vrMembers } from "../conformance/viewstamped-replication.ts";
import { vrOrder as subject } from "../conformance/viewstamped-replication-order.ts";
import { truncateAfter } from "../log/index.ts";
import type { Protocol } from "../protocol.ts";
import { leaderOf, viewstampedReplication } from "./index.ts";
import type { Message, ViewstampedReplication } from "./index.ts";

const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  uncommittedMax: 15,
  silentHeartbeats: 4,
  chunksInflightMax: 2,
};

const three: Case<ViewstampedReplication> = { subject, members: vrMembers(["a", "b", "c"], SMALL) };
const clusters: readonly (readonly [string, Case<ViewstampedReplication>])[] = [
  ["one node", { subject, members: vrMembers(["a"]) }],
  ["two nodes", { subject, members: vrMembers(["a", "b"], SMALL) }],
  ["three nodes with small limits", three],
  ["three nodes that ask first", { subject, members: vrMembers(["a", "b", "c"], { ...SMALL, polls: true }) }],
  [
    "three nodes with several parts of a log under way",
    { subject, members: vrMembers(["a", "b", "c"], { ...SMALL, entriesPerMessageMax: 1, partsInflightMax: 3 }) },
  ],
  ["five nodes", { subject, members: vrMembers(["a", "b", "c", "d", "e"]) }],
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
  leaders: 4,
  commands: 50,
  newState: 5,
  newSnapshot: 1,
  restore: 1,
  readable: 3,
};

/** The protocol with a fault in the arguments or the results of its steps. */
function faulty(change: typeof viewstampedReplication.step): Protocol<ViewstampedReplication> {
  return { ...viewstampedReplication, step: change };
}

/** The protocol with a change of one type of message on its way. */
function changed<T extends Message["type"]>(
  type: T,
  change: (message: Extract<Message, { readonly type: T }>) => Message,
): Protocol<ViewstampedReplication> {
  const isOne = (message: Message): message is Extract<Message, { readonly type: T }> => message.type === type;
  return faulty((config, state, input) => {
    const isChanged = input.type === "receive" && isOne(input.message);
    return viewstampedReplication.step(config, state, isChanged ? { ...input, message: change(input.message) } : input);
  });
}

/** One fault for each property, to show that it can fail. Typical bugs are mutants of the specs. */
const faults: readonly (readonly [string, Protocol<ViewstampedReplication>])[] = [
  [
    "electionSafety",
    {
      ...viewstampedReplication,
      start: (config, durable) => viewstampedReplication.start(config, { ...durable, view: 0, lastNormal: 0 }),
    },
  ],
  ["logMatching", changed("prepare", (message) => ({ ...message, commands: message.commands.map(() => 0) }))],
  ["leaderCompleteness", changed("doViewChange", (message) => ({ ...message, lastNormal: 0, opNumber: 0, opView: 0 }))],
  ["committedIsDurable", changed("prepare", (message) => ({ ...message, commitNumber: 2 ** 40 }))],
  ["stateMachineSafety", changed("newSnapshot", (message) => ({ ...message, data: 0 }))],
  [
    "leaderAppendOnly",
    faulty((config, state, input) => {
      const step = viewstampedReplication.step(config, state, input);
      const { durable, volatile } = step.state;
      if (input.type !== "timeout" || leaderOf(step.state) === null) return step;
      const log = truncateAfter(durable.log, Math.max(volatile.commitNumber, durable.log.before));
      return { ...step, state: { durable: { ...durable, log }, volatile } };
    }),
  ],
  [
    "monotonicity",
    faulty((config, state, input) => {
      const step = viewstampedReplication.step(config, state, input);
      if (input.type !== "timeout" || step.state.volatile.commitNumber < 5) return step;
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, commitNumber: 4 } } };
    }),
  ],
  [
    "timersRun",
    faulty((config, state, input) => {
      const step = viewstampedReplication.step(config, state, input);
      if (input.type !== "timeout" || input.timer !== "heartbeat") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  [
    "withinLimits",
    faulty((config, state, input) => {
      const wider = { ...config, entriesPerMessageMax: config.entriesPerMessageMax + 1 };
      return viewstampedReplication.step(wider, state, input);
    }),
  ],
  [
    "linearizableReads",
    faulty((config, state, input) => {
      const isRead = input.type === "request" && input.request.type === "read";
      if (!isRead || leaderOf(state) === null) return viewstampedReplication.step(config, state, input);
      const index = state.volatile.commitNumber;
      return { state, effects: [{ type: "output", output: { type: "readable", id: input.request.id, index } }] };
    }),
  ],
];

test.each(faults)("a violation of %s is found", async (property, protocol) => {
  const options = { runs: 400, lengthMax: 400, isRecovered: false };
  expect(await violationsWith(three, protocol, property, options)).toContain(property);
});
