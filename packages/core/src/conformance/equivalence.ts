/** The two functions of the equivalence as subjects of the conformance suite, around any other subject. */

import * as fc from "fast-check";
import type { ConsensusProtocol } from "../consensus/index.ts";
import { consensusFromTotalOrder, roundsConfig, totalOrderWithLossReports } from "../equivalence/index.ts";
import type {
  Content,
  Entry,
  FirstDelivery,
  FirstDeliveryMessage,
  Position,
  ReportLoss,
  Rounds,
  RoundsMessage,
  RoundsOptions,
} from "../equivalence/index.ts";
import { append, emptyLog } from "../log/index.ts";
import type { NodeId, Protocol, Signature } from "../protocol.ts";
import type { TotalOrderProtocol, TotalOrderRequest } from "../total-order/index.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The members of a cluster with total order broadcast, from those with consensus. */
export function roundsMembers<C extends Signature>(
  members: readonly Member<C>[],
  options: Omit<RoundsOptions<unknown>, "self" | "nodes" | "consensus"> = {},
): readonly Member<Rounds<C>>[] {
  const nodes = members.map(({ id }) => id);
  return members.map(({ id, config }) => ({
    id,
    config: roundsConfig({ ...options, self: id, nodes, consensus: config }),
  }));
}

/** The members of a cluster with consensus, from those with total order broadcast. */
export function firstDeliveryMembers<T extends Signature>(
  members: readonly Member<T>[],
): readonly Member<FirstDelivery<T>>[] {
  const nodes = members.map(({ id }) => id);
  return members.map(({ id, config }) => ({ id, config: { self: id, nodes, order: config } }));
}

/** Limits so low that short runs reach them. */
const LOW = { messagesPerRoundMax: 2, undeliveredMax: 3, silentHeartbeats: 1 };

const content: fc.Arbitrary<Content> = fc.oneof(
  fc.record({ type: fc.constant("command" as const), command: value }),
  fc.record({ type: fc.constant("read" as const), id: value }),
  fc.record({ type: fc.constant("coordinate" as const), replaces: fc.nat(2) }),
);

function requests(nodes: readonly NodeId[]): fc.Arbitrary<TotalOrderRequest | ReportLoss> {
  return fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("broadcast" as const), commands: values }), weight: 4 },
    { arbitrary: fc.record({ type: fc.constant("read" as const), id: value }), weight: 2 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 2 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: fc.constantFrom(...nodes) }), weight: 1 },
  );
}

function messages<C extends Signature>(
  nodes: readonly NodeId[],
  inner: fc.Arbitrary<C["message"]>,
): fc.Arbitrary<RoundsMessage<C>> {
  const from = fc.constantFrom(...nodes);
  const entries: fc.Arbitrary<readonly Entry[]> = fc.array(
    fc.record({ round: number, from, life: number, number, content }),
    { maxLength: 3 },
  );
  const position: fc.Arbitrary<Position> = fc.record({
    delivered: fc.array(fc.record({ node: from, life: number, number }), { maxLength: 2 }),
    coordinator: fc.record({ node: from, life: number, since: number }),
  });
  const more = { next: number, latest: number, entries };
  return fc.oneof(
    fc.record({ type: fc.constant("consensus" as const), round: number, message: inner }),
    fc.record({
      type: fc.constant("messages" as const),
      life: number,
      first: number,
      contents: fc.array(content, { maxLength: 3 }),
    }),
    fc.record({ type: fc.constant("alive" as const), round: number, index: number }),
    fc.record({
      type: fc.constant("behind" as const),
      round: number,
      index: number,
      snapshot: fc.option(fc.record({ index: number, chunks: number })),
    }),
    fc.record({ type: fc.constant("decisions" as const), round: number, ...more }),
    fc.record({
      type: fc.constant("snapshot" as const),
      snapshot: fc.record({ index: number, round: number, position }),
      at: number,
      count: number,
      chunk: value,
      ...more,
    }),
  );
}

/**
 * The disk after an earlier life, for all but the last node of a small cluster of three: that one lacks what the others have
 * compacted.
 */
function withHistory<C extends Signature>(protocol: Protocol<Rounds<C, ReportLoss>>): Protocol<Rounds<C, ReportLoss>> {
  return {
    ...protocol,
    initial(config) {
      const { self, nodes, messagesPerRoundMax } = config;
      const durable = protocol.initial(config);
      const [first, , last] = nodes;
      const isSmall = nodes.length === 3 && messagesPerRoundMax === LOW.messagesPerRoundMax;
      if (first === undefined || self === last || !isSmall) return durable;
      const entry: Entry = { round: 1, from: first, life: 1, number: 3, content: { type: "command", command: "z" } };
      const position = {
        delivered: [{ node: first, life: 1, number: 2 }],
        coordinator: { node: first, life: 1, since: 0 },
      };
      return {
        lives: 1,
        instance: { ...durable.instance, round: 2 },
        log: append(emptyLog<Entry>(2), [entry]),
        snapshot: { index: 2, round: 1, position, chunks: ["x", "y"] },
      };
    },
  };
}

/** Total order broadcast from the consensus of `subject`. */
export function roundsSubject<C extends Signature>(
  subject: Subject<C> & { readonly protocol: ConsensusProtocol<C> },
): Subject<Rounds<C, ReportLoss>> {
  return {
    protocol: withHistory(totalOrderWithLossReports(subject.protocol)),
    clusters: fc
      .tuple(subject.clusters, fc.constantFrom({}, LOW, LOW, LOW))
      .map(([members, options]) => roundsMembers(members, options)),
    requests,
    messages: (nodes) => messages<C>(nodes, subject.messages(nodes)),
  };
}

/** Consensus from the total order broadcast of `subject`. */
export function firstDeliverySubject<T extends Signature>(
  subject: Subject<T> & { readonly protocol: TotalOrderProtocol<T> },
): Subject<FirstDelivery<T>> {
  return {
    protocol: consensusFromTotalOrder<T>(subject.protocol),
    clusters: subject.clusters.map((members) => firstDeliveryMembers(members)),
    requests: () => fc.record({ type: fc.constant("propose" as const), value }),
    messages: (nodes): fc.Arbitrary<FirstDeliveryMessage<T>> =>
      fc.oneof(
        fc.record({ type: fc.constant("order" as const), message: subject.messages(nodes) }),
        fc.record({ type: fc.constant("proposal" as const), value }),
      ),
  };
}
