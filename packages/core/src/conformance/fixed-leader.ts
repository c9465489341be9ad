/** The fixed leader as a subject of the conformance suite: clusters, requests and messages of every kind. */

import * as fc from "fast-check";
import { epochAfterFailover, fixedLeader, fixedLeaderConfig } from "../fixed-leader/index.ts";
import type { Answer, Entry, FixedLeader, FixedLeaderOptions, Message, Request } from "../fixed-leader/index.ts";
import { append, emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The members of a cluster, each with its configuration. */
export function fixedLeaderMembers(
  names: readonly string[],
  options: Omit<FixedLeaderOptions, "self" | "nodes"> = {},
): readonly Member<FixedLeader>[] {
  const nodes = names.map(nodeId);
  return nodes.map((id) => ({ id, config: fixedLeaderConfig({ ...options, self: id, nodes }) }));
}

/** Limits so low that short runs reach them. */
const LOW = { entriesPerMessageMax: 2, inflightMax: 2, uncommittedMax: 3, silentHeartbeats: 1 };

const clusters: fc.Arbitrary<readonly Member<FixedLeader>[]> = fc.oneof(
  fc.constant(fixedLeaderMembers(["a"])),
  { arbitrary: fc.constant(fixedLeaderMembers(["a", "b"], LOW)), weight: 3 },
  // Not in alphabetical order.
  { arbitrary: fc.constant(fixedLeaderMembers(["c", "a", "b"], { ...LOW, chunksInflightMax: 2 })), weight: 3 },
  fc.constant(fixedLeaderMembers(["a", "b", "c"])),
  fc.constant(fixedLeaderMembers(["a", "b", "c", "d", "e"])),
);

/** The same with epochs after a failover. */
const epoch = fc.oneof(
  { arbitrary: number, weight: 3 },
  fc.nat(2).map((more) => epochAfterFailover(0) + more),
);

function requests(nodes: readonly NodeId[]): fc.Arbitrary<Request> {
  const to = fc.constantFrom(...nodes);
  return fc.oneof(
    {
      arbitrary: fc.record({
        type: fc.constant("broadcast" as const),
        commands: values,
      }),
      weight: 4,
    },
    { arbitrary: fc.record({ type: fc.constant("read" as const), id: value }), weight: 6 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 3 },
    { arbitrary: fc.constant({ type: "failover" as const }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 1 },
  );
}

const entry: fc.Arbitrary<Entry> = fc.oneof(
  fc.record({ type: fc.constant("noop" as const), epoch }),
  fc.record({ type: fc.constant("command" as const), epoch, command: value }),
);
/** Entries, mostly in an order that a log can have. */
const entries: fc.Arbitrary<readonly Entry[]> = fc.oneof(
  fc.array(entry, { maxLength: 3 }),
  fc.array(entry, { maxLength: 3 }).map((list) => [...list].sort((a, b) => a.epoch - b.epoch)),
);

const result: fc.Arbitrary<Answer["result"]> = fc.oneof(
  fc.record({ type: fc.constant("agreed" as const), index: number }),
  fc.record({ type: fc.constant("behind" as const), after: number, index: number, indexEpoch: epoch }),
  fc.record({ type: fc.constant("wanted" as const), index: number, chunk: number, isLost: fc.boolean() }),
);

function messages(): fc.Arbitrary<Message> {
  const cluster = fc.oneof({ arbitrary: fc.constant(""), weight: 12 }, { arbitrary: fc.constant("other"), weight: 1 });
  const header = { cluster, epoch };
  const end = { index: number, indexEpoch: epoch };
  return fc.oneof(
    fc.record({
      ...header,
      type: fc.constant("append" as const),
      after: number,
      afterEpoch: epoch,
      entries,
      commitIndex: number,
      round: number,
    }),
    fc.record({
      ...header,
      type: fc.constant("install" as const),
      ...end,
      first: fc.oneof(fc.constant(0), number),
      chunks: values,
      count: number,
      round: number,
    }),
    fc.record({ ...header, type: fc.constant("answer" as const), round: number, result }),
    fc.record({ ...header, type: fc.constant("fence" as const) }),
    fc.record({ ...header, type: fc.constant("fenced" as const), ...end }),
    fc.record({ ...header, type: fc.constant("appoint" as const) }),
    fc.record({ ...header, type: fc.constant("superseded" as const) }),
    fc.record({ ...header, type: fc.constant("readIndex" as const), id: value }),
    fc.record({ ...header, type: fc.constant("readIndexReply" as const), id: value, index: number }),
  );
}

/** In clusters of two, the leader starts with the disk of an earlier life, so that it has to send its snapshot. */
const withHistory: typeof fixedLeader = {
  ...fixedLeader,
  initial(config) {
    const durable = fixedLeader.initial(config);
    if (config.nodes.length !== 2 || durable.leader !== config.self) return durable;
    const snapshot = { index: 2, epoch: 1, chunks: ["x", "y"] };
    const log = append(emptyLog<Entry>(snapshot.index), [{ type: "noop", epoch: 1 }]);
    return { ...durable, epoch: 1, log, snapshot };
  },
};

export const fixedLeaderSubject: Subject<FixedLeader> = { protocol: withHistory, clusters, requests, messages };
