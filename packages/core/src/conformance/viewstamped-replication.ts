/** Viewstamped Replication as a subject of the conformance suite: clusters, requests and messages of every kind. */

import * as fc from "fast-check";
import { append, emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { viewstampedReplication, vrConfig } from "../viewstamped-replication/index.ts";
import type { Entry, Message, Request, ViewstampedReplication, VrOptions } from "../viewstamped-replication/index.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The members of a cluster, each with its configuration. Those in `lost` have lost their first disk. */
export function vrMembers(
  names: readonly string[],
  options: Omit<VrOptions, "self" | "nodes" | "disk"> = {},
  lost: readonly string[] = [],
): readonly Member<ViewstampedReplication>[] {
  const nodes = names.map(nodeId);
  return nodes.map((id) => {
    return { id, config: vrConfig({ ...options, self: id, nodes, disk: lost.includes(id) ? 1 : 0 }) };
  });
}

/** Limits so low that short runs reach them. */
const LOW = { entriesPerMessageMax: 2, inflightMax: 2, uncommittedMax: 3, silentHeartbeats: 2 };

const clusters: fc.Arbitrary<readonly Member<ViewstampedReplication>[]> = fc.oneof(
  fc.constant(vrMembers(["a"])),
  { arbitrary: fc.constant(vrMembers(["a", "b"], { ...LOW, silentHeartbeats: 3 })), weight: 3 },
  // Not in alphabetical order.
  { arbitrary: fc.constant(vrMembers(["c", "a", "b"], { ...LOW, polls: true, partsInflightMax: 2 })), weight: 3 },
  { arbitrary: fc.constant(vrMembers(["a", "b", "c"], {}, ["c"])), weight: 2 },
  fc.constant(vrMembers(["a", "b", "c", "d", "e"], { polls: true })),
);

function requests(nodes: readonly NodeId[]): fc.Arbitrary<Request> {
  const to = fc.constantFrom(...nodes);
  return fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("broadcast" as const), commands: values }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("read" as const), id: value }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 1 },
    {
      arbitrary: fc.record({
        type: fc.constant("reconfigure" as const),
        nodes: fc.oneof(
          fc.subarray([...nodes]),
          to.map((node) => [node]),
        ),
      }),
      weight: 6,
    },
  );
}

const entry: fc.Arbitrary<Entry> = fc.oneof(
  { arbitrary: fc.record({ type: fc.constant("command" as const), view: number, command: value }), weight: 8 },
  fc.record({ type: fc.constant("configuration" as const), view: number, nodes: fc.subarray([nodeId("a")]) }),
);
/** Entries, mostly in an order that a log can have. */
const entries: fc.Arbitrary<readonly Entry[]> = fc.oneof(
  fc.array(entry, { maxLength: 3 }),
  fc.array(entry, { maxLength: 3 }).map((list) => [...list].sort((a, b) => a.view - b.view)),
);

function messages(nodes: readonly NodeId[]): fc.Arbitrary<Message> {
  const members = nodes.slice(0, -1);
  const cluster = fc.oneof({ arbitrary: fc.constant(""), weight: 12 }, { arbitrary: fc.constant("other"), weight: 1 });
  const header = { cluster, view: number };
  const only = <T extends Message["type"]>(type: T) => ({ ...header, type: fc.constant(type) });
  const end = { opNumber: number, opView: number };
  // The names include that of an outsider.
  const disks = fc.array(fc.nat(2), { minLength: nodes.length - 1, maxLength: nodes.length - 1 });
  return fc.oneof(
    fc.record({
      ...only("prepare"),
      after: number,
      commands: values,
      commitNumber: number,
    }),
    fc.record({ ...only("prepareOk"), opNumber: number, round: number }),
    fc.record({
      ...only("commit"),
      opNumber: number,
      commitNumber: number,
      round: number,
      isHeartbeat: fc.boolean(),
      isLost: fc.boolean(),
    }),
    fc.record(only("poll")),
    fc.record(only("agree")),
    fc.record(only("startViewChange")),
    fc.record({ ...only("doViewChange"), ...end, lastNormal: number, disks }),
    fc.record({ ...only("startView"), ...end, commitNumber: number }),
    fc.record({ ...only("getState"), after: number, snapshot: number, chunks: number }),
    fc.record({ ...only("newState"), after: number, entries, opNumber: number, commitNumber: number }),
    fc.record({
      ...only("newSnapshot"),
      index: number,
      indexView: number,
      group: fc.record({ epoch: number, start: number, nodes: fc.subarray([...members]) }),
      chunk: number,
      count: number,
      data: value,
      isLast: fc.boolean(),
    }),
    fc.record({ ...only("recovery"), disk: number }),
    fc.record({ ...only("recoveryResponse"), disk: number, disks }),
    fc.record(only("startEpoch")),
    fc.record({ ...only("readIndex"), id: value }),
    fc.record({ ...only("readIndexReply"), id: value, index: number }),
  );
}

/**
 * With a transport that only accepts the nodes of these clusters, since a message of a later epoch may come from a new node. In clusters
 * of two, the first node starts with the disk of an earlier life, so that it has to send its snapshot.
 */
const behindTransport: typeof viewstampedReplication = {
  ...viewstampedReplication,
  initial(config) {
    const durable = viewstampedReplication.initial(config);
    if (config.nodes.length !== 2 || config.self !== config.nodes[0]) return durable;
    const [group = { epoch: 0, start: 0, nodes: config.nodes }] = durable.groups;
    const snapshot = { index: 2, view: 1, group, chunks: ["x", "y"] };
    const log = append(emptyLog<Entry>(snapshot.index), [{ type: "command", view: 1, command: "z" }]);
    return { ...durable, view: 1, lastNormal: 1, commitNumber: 2, log, snapshot };
  },
  step(config, state, input) {
    const isStranger = input.type === "receive" && !["a", "b", "c", "d", "e"].includes(input.from);
    return isStranger ? { state, effects: [] } : viewstampedReplication.step(config, state, input);
  },
};

export const vrSubject: Subject<ViewstampedReplication> = { protocol: behindTransport, clusters, requests, messages };
