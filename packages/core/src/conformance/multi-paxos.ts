/** Multi-Paxos as a subject of the conformance suite: clusters, requests and messages of every kind. */

import * as fc from "fast-check";
import { append, emptyLog } from "../log/index.ts";
import { multiPaxos, multiPaxosConfig } from "../multi-paxos/index.ts";
import type {
  Entry,
  Members,
  Message,
  MultiPaxos,
  MultiPaxosOptions,
  Proposal,
  Request,
} from "../multi-paxos/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The members of a cluster, each with its configuration. */
export function multiPaxosMembers(
  names: readonly string[],
  options: Omit<MultiPaxosOptions, "self" | "nodes"> = {},
): readonly Member<MultiPaxos>[] {
  const nodes = names.map(nodeId);
  return nodes.map((id) => ({ id, config: multiPaxosConfig({ ...options, self: id, nodes }) }));
}

/** Limits so low that short runs reach them. */
const LOW = { entriesPerMessageMax: 2, inflightMax: 2, uncommittedMax: 3, silentHeartbeats: 1 };

/** A node that joins the cluster of b and c. */
const JOINING: Member<MultiPaxos> = {
  id: nodeId("a"),
  config: multiPaxosConfig({ ...LOW, self: nodeId("a"), nodes: [] }),
};

const clusters: fc.Arbitrary<readonly Member<MultiPaxos>[]> = fc.oneof(
  fc.constant(multiPaxosMembers(["a"])),
  { arbitrary: fc.constant(multiPaxosMembers(["a", "b"], { ...LOW, silentHeartbeats: 3 })), weight: 3 },
  { arbitrary: fc.constant([...multiPaxosMembers(["b", "c"], LOW), JOINING]), weight: 2 },
  // Not in alphabetical order.
  {
    arbitrary: fc.constant(multiPaxosMembers(["c", "a", "b"], { ...LOW, polls: true, fillsLeftovers: true })),
    weight: 3,
  },
  fc.constant(multiPaxosMembers(["a", "b", "c"])),
  fc.constant(multiPaxosMembers(["a", "b", "c", "d", "e"], { polls: true })),
);

function requests(nodes: readonly NodeId[]): fc.Arbitrary<Request> {
  const to = fc.constantFrom(...nodes);
  return fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("broadcast" as const), commands: values }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("read" as const), id: value }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 1 },
    { arbitrary: members(nodes).map((next) => ({ type: "reconfigure" as const, ...next })), weight: 6 },
  );
}

/** Members of the next epoch, also impossible ones. */
function members(nodes: readonly NodeId[]): fc.Arbitrary<Members> {
  return fc.oneof(
    { arbitrary: fc.subarray([...nodes]).map((some) => ({ nodes: some, learners: [] })), weight: 2 },
    fc.subarray([...nodes]).map((some) => ({
      nodes: some,
      learners: nodes.filter((node) => !some.includes(node)),
    })),
    fc.record({ nodes: fc.subarray([...nodes]), learners: fc.subarray([...nodes]) }),
  );
}

function proposalAt(ballot: fc.Arbitrary<number>): fc.Arbitrary<Proposal> {
  return fc.oneof(
    fc.tuple(ballot, members([nodeId("a"), nodeId("b")])).map(([of, next]) => ({
      type: "configuration" as const,
      ballot: of,
      ...next,
    })),
    fc.record({ type: fc.constant("noop" as const), ballot }),
    fc.record({ type: fc.constant("command" as const), ballot, command: value }),
  );
}
const entry: fc.Arbitrary<Entry> = fc.oneof(proposalAt(number), fc.constant({ type: "hole" as const }));

function messages(nodes: readonly NodeId[]): fc.Arbitrary<Message> {
  const cluster = fc.oneof({ arbitrary: fc.constant(""), weight: 12 }, { arbitrary: fc.constant("other"), weight: 1 });
  const header = { cluster, ballot: number };
  const only = <T extends Message["type"]>(type: T) => ({ ...header, type: fc.constant(type) });
  // Proposals have the ballot of their message, or nothing but the first check would be tried.
  const accept = number.chain((ballot) => {
    const proposals = fc.array(proposalAt(fc.oneof({ arbitrary: fc.constant(ballot), weight: 8 }, number)), {
      maxLength: 3,
    });
    return fc.record({ ...only("accept"), ballot: fc.constant(ballot), after: number, proposals, chosen: number });
  });
  return fc.oneof(
    fc.record(only("poll")),
    fc.record(only("agree")),
    fc.record({ ...only("prepare"), after: number }),
    fc.record({
      ...only("promise"),
      after: number,
      entries: fc.array(entry, { maxLength: 3 }),
      last: number,
      chosen: number,
    }),
    accept,
    fc.record({ ...only("accepted"), after: number, last: number }),
    fc.record({ ...only("learn"), chosen: number }),
    fc.record({ ...only("heartbeat"), chosen: number, round: number }),
    fc.record({ ...only("heartbeatReply"), held: number, round: number }),
    fc.record({ ...only("install"), index: number, chunk: number, count: number, data: value }),
    fc.record({ ...only("wanted"), index: number, chunk: number }),
    fc.record(only("takeOver")),
    fc.record(only("superseded")),
    fc.record(only("startEpoch")),
    fc.record({ ...only("getChosen"), after: number, snapshot: number, chunks: number }),
    fc.record({ ...only("chosenSlots"), after: number, entries: fc.array(proposalAt(number), { maxLength: 3 }) }),
    fc.record({
      ...only("chosenSnapshot"),
      index: number,
      // The names include that of an outsider.
      group: fc
        .tuple(number, number, members(nodes.slice(0, -1)))
        .map(([epoch, start, of]) => ({ epoch, start, ...of })),
      chunk: number,
      count: number,
      data: value,
      isLast: fc.boolean(),
    }),
    fc.record({ ...only("readIndex"), id: value }),
    fc.record({ ...only("readIndexReply"), id: value, index: number }),
  );
}

/** The disks of two nodes after an earlier life: the first one has a snapshot, which the second one needs. */
function earlierLife({ self, nodes }: MultiPaxos["config"]): MultiPaxos["durable"] {
  const snapshot = { index: 2, chunks: ["x", "y"] };
  const fresh = { promised: 0, chosen: 0, log: emptyLog<Entry>(), snapshot: null };
  if (nodes.includes(JOINING.id)) {
    if (self !== nodes[0]) return fresh;
    return { promised: 1, chosen: 2, log: append(emptyLog<Entry>(2), [{ type: "noop", ballot: 1 }]), snapshot };
  }
  // They have added a learner, which only the first one knows yet.
  const change: Entry = { type: "configuration", ballot: 1, nodes, learners: [JOINING.id] };
  if (self === nodes[0]) return { promised: 2 ** 32, chosen: 3, log: append(emptyLog<Entry>(2), [change]), snapshot };
  const commands = ["x", "y"].map((command): Entry => ({ type: "command", ballot: 1, command }));
  return { ...fresh, promised: 1, log: append(emptyLog<Entry>(), [...commands, change]) };
}

/**
 * With a transport that only accepts the nodes of these clusters, since a message of a later epoch may come from a new node. Clusters of
 * two have had an earlier life.
 */
const behindTransport: typeof multiPaxos = {
  ...multiPaxos,
  initial(config) {
    return config.nodes.length === 2 ? earlierLife(config) : multiPaxos.initial(config);
  },
  step(config, state, input) {
    const isStranger = input.type === "receive" && !["a", "b", "c", "d", "e"].includes(input.from);
    return isStranger ? { state, effects: [] } : multiPaxos.step(config, state, input);
  },
};

export const multiPaxosSubject: Subject<MultiPaxos> = { protocol: behindTransport, clusters, requests, messages };
