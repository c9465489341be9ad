/**
 * Random runs of whole clusters, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, logs are compacted, and leaders are replaced.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { multiPaxosMembers } from "../conformance/multi-paxos.ts";
import { multiPaxosOrder as subject } from "../conformance/multi-paxos-order.ts";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { Case } from "../conformance/total-order/subject.ts";
import { append, emptyLog, lastIndex, slice } from "../log/index.ts";
import type { Protocol } from "../protocol.ts";
import { leaderOf, multiPaxos } from "./index.ts";
import type { Entry, Message, MultiPaxos } from "./index.ts";
import { proposalAt } from "./slots.ts";

const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  uncommittedMax: 15,
  silentHeartbeats: 4,
  chunksInflightMax: 2,
};
const CAREFUL = { ...SMALL, polls: true, fillsLeftovers: true };

const three: Case<MultiPaxos> = { subject, members: multiPaxosMembers(["a", "b", "c"], SMALL) };
const clusters: readonly (readonly [string, Case<MultiPaxos>])[] = [
  ["one node", { subject, members: multiPaxosMembers(["a"]) }],
  ["two nodes", { subject, members: multiPaxosMembers(["a", "b"], SMALL) }],
  ["three nodes with small limits", three],
  ["three nodes that ask first and fill leftovers", { subject, members: multiPaxosMembers(["a", "b", "c"], CAREFUL) }],
  ["five nodes", { subject, members: multiPaxosMembers(["a", "b", "c", "d", "e"]) }],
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
const REACHED: Readonly<Record<string, number>> = { leaders: 4, commands: 50, install: 2, readable: 3, takeOver: 1 };

/** The protocol with a fault in the arguments or the results of its steps. */
function faulty(change: typeof multiPaxos.step): Protocol<MultiPaxos> {
  return { ...multiPaxos, step: change };
}

/** The protocol with a change of one type of message on its way. */
function changed<T extends Message["type"]>(
  type: T,
  change: (message: Extract<Message, { readonly type: T }>) => Message,
): Protocol<MultiPaxos> {
  const isOne = (message: Message): message is Extract<Message, { readonly type: T }> => message.type === type;
  return faulty((config, state, input) => {
    const isChanged = input.type === "receive" && isOne(input.message);
    return multiPaxos.step(config, state, isChanged ? { ...input, message: change(input.message) } : input);
  });
}

/** One fault for each property, to show that it can fail. Typical bugs are mutants of the specs. */
const faults: readonly (readonly [string, Protocol<MultiPaxos>])[] = [
  [
    "electionSafety",
    { ...multiPaxos, start: (config, durable) => multiPaxos.start(config, { ...durable, promised: 0 }) },
  ],
  [
    "oneProposal",
    changed("accept", (message) => ({
      ...message,
      proposals: message.proposals.map(({ ballot }) => ({ type: "command", ballot, command: 0 }) as const),
    })),
  ],
  ["choiceStays", changed("promise", (of) => ({ ...of, entries: of.entries.map(() => ({ type: "hole" }) as const) }))],
  ["chosenIsAccepted", changed("promise", (message) => ({ ...message, chosen: message.last }))],
  [
    "agreement",
    // Old proposals count as those of the present leader.
    faulty((config, state, input) => {
      const { durable, volatile } = state;
      if (input.type !== "receive" || input.message.type !== "learn") return multiPaxos.step(config, state, input);
      const { before } = durable.log;
      const entries = slice(durable.log, before + 1, lastIndex(durable.log));
      const log = append(
        emptyLog<Entry>(before),
        entries.map((entry) => proposalAt(durable.promised, entry)),
      );
      const step = multiPaxos.step(config, { durable: { ...durable, log }, volatile }, input);
      return { ...step, state: { ...step.state, durable } };
    }),
  ],
  ["stateMachineSafety", changed("install", (message) => ({ ...message, data: 0 }))],
  [
    "monotonicity",
    faulty((config, state, input) => {
      const step = multiPaxos.step(config, state, input);
      if (input.type !== "timeout" || step.state.volatile.delivered < 5) return step;
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, delivered: 4 } } };
    }),
  ],
  [
    "timersRun",
    faulty((config, state, input) => {
      const step = multiPaxos.step(config, state, input);
      if (input.type !== "timeout" || input.timer !== "heartbeat") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  [
    "withinLimits",
    faulty((config, state, input) => {
      return multiPaxos.step({ ...config, entriesPerMessageMax: config.entriesPerMessageMax + 1 }, state, input);
    }),
  ],
  [
    "linearizableReads",
    faulty((config, state, input) => {
      const isRead = input.type === "request" && input.request.type === "read";
      if (!isRead || leaderOf(state) === null) return multiPaxos.step(config, state, input);
      const index = state.volatile.delivered;
      return { state, effects: [{ type: "output", output: { type: "readable", id: input.request.id, index } }] };
    }),
  ],
];

test.each(faults)("a violation of %s is found", async (property, protocol) => {
  const options = { runs: 400, lengthMax: 400, isRecovered: false };
  expect(await violationsWith(three, protocol, property, options)).toContain(property);
});
