/** Zab as a subject of the conformance suite: clusters, requests and messages of every kind. */

import * as fc from "fast-check";
import { append, emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { zab, zabConfig } from "../zab/index.ts";
import type { Ack, Configuration, Entry, Message, Request, Zab, ZabOptions } from "../zab/index.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The members of a cluster, each with its configuration. */
export function zabMembers(
  names: readonly string[],
  options: Omit<ZabOptions, "self" | "nodes"> = {},
): readonly Member<Zab>[] {
  const nodes = names.map(nodeId);
  return nodes.map((id) => ({ id, config: zabConfig({ ...options, self: id, nodes }) }));
}

/** Limits so low that short runs reach them. */
const LOW = { entriesPerMessageMax: 2, inflightMax: 2, uncommittedMax: 3, silentHeartbeats: 2 };

const clusters: fc.Arbitrary<readonly Member<Zab>[]> = fc.oneof(
  fc.constant(zabMembers(["a"])),
  { arbitrary: fc.constant(zabMembers(["a", "b"], { ...LOW, silentHeartbeats: 3 })), weight: 4 },
  // Not in alphabetical order.
  { arbitrary: fc.constant(zabMembers(["c", "a", "b"], { ...LOW, chunksInflightMax: 2 })), weight: 2 },
  fc.constant(zabMembers(["a", "b", "c"])),
  fc.constant(zabMembers(["a", "b", "c", "d", "e"])),
);

function requests(nodes: readonly NodeId[]): fc.Arbitrary<Request> {
  const to = fc.constantFrom(...nodes);
  return fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("broadcast" as const), commands: values }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("read" as const), id: value }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 1 },
    {
      arbitrary: fc.record({
        type: fc.constant("reconfigure" as const),
        voters: fc.oneof(
          fc.subarray([...nodes]),
          to.map((node) => [node]),
        ),
        observers: fc.oneof({ arbitrary: fc.constant([]), weight: 2 }, fc.subarray([...nodes])),
      }),
      weight: 6,
    },
  );
}

/** The configurations of a change, and some that no leader proposes. */
const configuration: fc.Arbitrary<Configuration> = fc.record({
  voters: fc.subarray(["a", "b"].map(nodeId)),
  observers: fc.subarray(["c"].map(nodeId)),
  oldVoters: fc.subarray(["a", "c"].map(nodeId)),
});
const entry: fc.Arbitrary<Entry> = fc.oneof(
  { arbitrary: fc.record({ type: fc.constant("command" as const), epoch: number, command: value }), weight: 8 },
  fc.record({ type: fc.constant("configuration" as const), epoch: number, configuration }),
);
/** Transactions, mostly in an order that a history can have. */
const entries: fc.Arbitrary<readonly Entry[]> = fc.oneof(
  fc.array(entry, { maxLength: 3 }),
  fc.array(entry, { maxLength: 3 }).map((list) => [...list].sort((a, b) => a.epoch - b.epoch)),
);

const result: fc.Arbitrary<Ack["result"]> = fc.oneof(
  fc.record({ type: fc.constant("agreed" as const), index: number }),
  fc.record({ type: fc.constant("behind" as const), after: number, index: number, indexEpoch: number }),
  fc.record({ type: fc.constant("wanted" as const), index: number, chunk: number, isLost: fc.boolean() }),
);

function messages(): fc.Arbitrary<Message> {
  const cluster = fc.oneof({ arbitrary: fc.constant(""), weight: 12 }, { arbitrary: fc.constant("other"), weight: 1 });
  const only = <T extends Message["type"]>(type: T) => ({ cluster, epoch: number, type: fc.constant(type) });
  const history = { currentEpoch: number, index: number, indexEpoch: number };
  const transactions = { after: number, afterEpoch: number, entries, commitIndex: number, round: number };
  const first = fc.oneof(fc.constant(0), number);
  return fc.oneof(
    fc.record({ ...only("vote"), ...history }),
    fc.record(only("cEpoch")),
    fc.record(only("newEpoch")),
    fc.record({ ...only("ackEpoch"), ...history }),
    fc.record({ ...only("newLeader"), ...transactions, beginning: number }),
    fc.record({ ...only("ackLeader"), index: number, round: number }),
    fc.record(
      {
        ...only("snap"),
        index: number,
        indexEpoch: number,
        first,
        chunks: values,
        count: number,
        configuration,
        beginning: number,
        round: number,
      },
      {
        requiredKeys: [
          "cluster",
          "epoch",
          "type",
          "index",
          "indexEpoch",
          "first",
          "chunks",
          "count",
          "beginning",
          "round",
        ],
      },
    ),
    fc.record({ ...only("propose"), ...transactions }),
    fc.record({ ...only("ack"), round: number, result }),
    fc.record({ ...only("commit"), index: number }),
    fc.record(only("takeOver")),
    fc.record(only("superseded")),
    fc.record({ ...only("readIndex"), id: value }),
    fc.record({ ...only("readIndexReply"), id: value, index: number }),
  );
}

/**
 * With a transport that only accepts the nodes of these clusters, since a leader may be a node that this one does not know yet. In
 * clusters of two, the last node starts with the disk of an earlier life, so that it leads, and has to send its snapshot.
 */
const behindTransport: typeof zab = {
  ...zab,
  initial(config) {
    const durable = zab.initial(config);
    if (config.nodes.length !== 2 || config.self !== config.nodes[1]) return durable;
    const snapshot = { index: 2, epoch: 1, chunks: ["x", "y"] };
    const log = append(emptyLog<Entry>(snapshot.index), [{ type: "command", epoch: 1, command: "z" }]);
    return { acceptedEpoch: 1, currentEpoch: 1, log, snapshot };
  },
  step(config, state, input) {
    const isStranger = input.type === "receive" && !["a", "b", "c", "d", "e"].includes(input.from);
    return isStranger ? { state, effects: [] } : zab.step(config, state, input);
  },
};

export const zabSubject: Subject<Zab> = { protocol: behindTransport, clusters, requests, messages };
