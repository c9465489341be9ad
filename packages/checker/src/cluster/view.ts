/** A cluster's state for its properties. Each part is read separately, and the reads are recorded. */

import type { Plain, Signature } from "@quorate/core";
import { lateList, namedGetters, namedOnce } from "../engine/named.ts";
import { ProjectionRead, SlotRead } from "../engine/reads.ts";
import type { Tuples } from "../engine/tuples.ts";
import type { Recorder } from "../engine/recorder.ts";
import { isProjection } from "../projection.ts";
import type { Hasher } from "../values/hash.ts";
import { ProjectedNodes } from "./projected-nodes.ts";
import type { Projection, ProjectionUse } from "./projected-nodes.ts";
import { bagList, GivenValues, perEvaluation } from "../engine/views.ts";
import type { ViewContext } from "../engine/views.ts";
import { didYouMean } from "@quorate/core/words";
import { insist } from "../values/purity.ts";
import type { ClusterState, Envelope, NodeView } from "./cluster.ts";
import type { ClusterSystem } from "./system.ts";

type View = ClusterState<Signature, { readonly [name: string]: Plain }>;

/** The values that all functions share: by node its local states, and by observer its histories. */
export interface GivenParts {
  readonly nodes: readonly GivenValues<NodeView<Signature>>[];
  readonly histories: readonly GivenValues<unknown>[];
  readonly projected: ProjectedNodes;
}

export function givenParts(system: ClusterSystem, recorder: Recorder, hasher: Hasher): GivenParts {
  return {
    nodes: system.nodeNames.map(
      (_, node) =>
        new GivenValues(recorder, (local) => namedOnce("a node", recorder.give(system.nodeViews.view(node, local)))),
    ),
    histories: system.observers.map(
      ({ table }) => new GivenValues(recorder, (history) => recorder.give(table.value(history))),
    ),
    projected: new ProjectedNodes(system.nodeViews, recorder, hasher),
  };
}

/** The state at the cursor, for one function. */
export function clusterView(system: ClusterSystem, tuples: Tuples, given: GivenParts, context: ViewContext): View {
  const { cursor, recorder } = context;
  const nodeReads = system.nodeNames.map((_, slot) => new SlotRead(cursor, slot));
  const nodeAt = (node: number): NodeView<Signature> =>
    (given.nodes[node] as GivenValues<NodeView<Signature>>).value(recorder.take(nodeReads[node] as SlotRead));
  // The same reads each time: then all evaluations use the same few objects, which are in the processor's cache.
  const projections = new WeakMap<ProjectionUse, readonly ProjectionRead[]>();
  const readsOf = (read: Projection): readonly ProjectionRead[] => {
    const use = given.projected.useOf(read);
    const known = projections.get(use);
    if (known !== undefined) return known;
    const reads = nodeReads.map((_, node) => {
      const project = (local: number): number => given.projected.resultOf(use, node, local);
      return new ProjectionRead(cursor, node, project, use.resultsOf(node), () => use.origin.isLasting);
    });
    projections.set(use, reads);
    return reads;
  };
  const projected = (read: Projection): readonly unknown[] =>
    readsOf(read).map((result, node) => recorder.places.at(node, given.projected.results.value(recorder.take(result))));
  const nodes = perEvaluation(recorder, () =>
    lateList({
      name: "nodes",
      read: () => nodeReads.map((_, node) => nodeAt(node)),
      explain: (field) =>
        system.nodeNames.some((name) => name === field) ? `It is a list: use node("${field}").` : null,
      project: (read) => (isProjection<NodeView<Signature>>(read) && !context.readsWhole() ? projected(read) : null),
    }),
  );
  const messages = perEvaluation(recorder, () => messagesOf(system, tuples, context));
  const history: { readonly [name: string]: Plain } = Object.defineProperties(
    {},
    Object.fromEntries(
      system.observers.map(({ name }, index) => {
        const read = new SlotRead(cursor, system.historyAt + index);
        const histories = given.histories[index] as GivenValues<unknown>;
        return [name, { enumerable: true, get: () => histories.value(recorder.take(read)) }];
      }),
    ),
  );
  const partitioned = new ProjectionRead(cursor, system.conditionsAt, (id) =>
    system.conditions.table.value(id).side === null ? 0 : 1,
  );
  const synchronous = new ProjectionRead(cursor, system.conditionsAt, (id) =>
    (system.conditions.table.value(id).timeLeft ?? null) === null ? 0 : 1,
  );
  return namedGetters("the state", {
    get nodes() {
      return nodes();
    },
    node: (id) => {
      const node = system.outcomes.nodeIndex(id);
      if (node >= 0) return nodeAt(node);
      const names = system.nodeNames;
      return insist(
        new RangeError(`There is no node ${id}; the nodes are ${names.join(", ")}.${didYouMean(String(id), names)}`),
      );
    },
    get messages() {
      return messages();
    },
    history: namedGetters("history", history),
    get partitioned() {
      return recorder.take(partitioned) === 1;
    },
    get synchronous() {
      return recorder.take(synchronous) === 1;
    },
  });
}

function messagesOf(system: ClusterSystem, tuples: Tuples, context: ViewContext): readonly Envelope<Signature>[] {
  const { outcomes, links, linksAt, slots } = system;
  const { cursor, recorder } = context;
  if (links === null) {
    const { envelopes } = outcomes;
    return bagList(context, {
      name: "messages",
      at: slots,
      tuples,
      belongs: () => true,
      value: (element) => namedOnce("a message", recorder.give(envelopes.value(element))),
      encoding: (element) => envelopes.encoding(element),
    });
  }
  const reads = Array.from({ length: links.count }, (_, link) => new SlotRead(cursor, linksAt + link));
  return lateList({
    name: "messages",
    read: () =>
      reads
        .flatMap((read, link) => links.table(link).value(recorder.take(read)))
        .map((envelope) => namedOnce("a message", recorder.give(envelope))),
  });
}
