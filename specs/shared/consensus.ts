/**
 * Consensus as defined in textbooks, for any protocol with `propose` requests and `decide` outputs: agreement, validity,
 * integrity, and that decisions never change. Values can be any plain data, and are compared by content.
 */

import { encode, isEqual, observerOf } from "@quorate/checker";
import type { NodeEvent, Observer } from "@quorate/checker";
import type { NodeId, Plain, Signature } from "@quorate/core";

/** A protocol with the interface of consensus. */
export interface ConsensusSignature extends Signature {
  readonly request: { readonly type: "propose"; readonly value: Plain };
  readonly output: { readonly type: "decide"; readonly value: Plain };
}

/** The events that are visible outside. */
export type ConsensusHistory = {
  /** The values proposed. */
  readonly proposed: readonly Plain[];
  /** The last decision of each node, also from before a crash. */
  readonly decided: { readonly [node: string]: Plain };
  /** Nodes that have decided since their last start. */
  readonly deciding: readonly NodeId[];
  /** Nodes that have decided twice without a crash in between. */
  readonly repeated: readonly NodeId[];
  /** Nodes that have decided a different value than before. */
  readonly unstable: readonly NodeId[];
};

/** The name of the history that the properties below use. */
export interface WithConsensus {
  readonly history: { readonly consensus: ConsensusHistory };
}

/**
 * Observes proposals and decisions.
 *
 * @param proposed the values proposed before the start
 */
export function consensusObserver<S extends ConsensusSignature>(
  proposed: readonly Plain[] = [],
): Observer<S, ConsensusHistory> {
  return observerOf<S, ConsensusHistory, readonly Visible[]>({
    initial: { proposed, decided: {}, deciding: [], repeated: [], unstable: [] },
    read: visibleIn,
    add: (history, found) => found.reduce(withVisible, history),
  });
}

/** The nodes that have crashed. An observer of its own, since no invariant needs it. */
export const crashObserver: Observer<ConsensusSignature, readonly NodeId[]> = observerOf({
  initial: [],
  read: (event) => (event.type === "crash" ? event.node : null),
  add: (crashed, node) => (node === null ? crashed : including(crashed, node)),
});

/** Invariants. */
export const consensusAlways = {
  /** All decisions are equal. */
  agreement: ({ history }: WithConsensus): boolean => {
    const [first, ...others] = Object.values(history.consensus.decided);
    return others.every((value) => isEqual(value, first));
  },
  /** Every decided value was proposed. */
  validity: ({ history }: WithConsensus): boolean =>
    Object.values(history.consensus.decided).every((value) => isAmong(history.consensus.proposed, value)),
  /** No node decides twice without a crash in between. */
  integrity: ({ history }: WithConsensus): boolean => history.consensus.repeated.length === 0,
  /** A node never changes its decision, even after crashes. */
  decisionsStable: ({ history }: WithConsensus): boolean => history.consensus.unstable.length === 0,
};

/** A part of an event that is visible outside. */
type Visible =
  | { readonly type: "crash"; readonly node: NodeId }
  | { readonly type: "propose"; readonly value: Plain }
  | { readonly type: "decide"; readonly node: NodeId; readonly value: Plain };

function visibleIn<S extends ConsensusSignature>(event: NodeEvent<S>): readonly Visible[] {
  const { node } = event;
  if (event.type === "crash") return [{ type: "crash", node }];
  const visible: Visible[] = [];
  if (event.type === "input" && event.input.type === "request") {
    visible.push({ type: "propose", value: event.input.request.value });
  }
  for (const effect of event.effects) {
    if (effect.type === "output") visible.push({ type: "decide", node, value: effect.output.value });
  }
  return visible;
}

function withVisible(history: ConsensusHistory, visible: Visible): ConsensusHistory {
  switch (visible.type) {
    case "crash":
      return { ...history, deciding: history.deciding.filter((node) => node !== visible.node) };
    case "propose":
      return { ...history, proposed: including(history.proposed, visible.value) };
    case "decide":
      return withDecision(history, visible.node, visible.value);
  }
}

function withDecision(history: ConsensusHistory, node: NodeId, value: Plain): ConsensusHistory {
  const { decided, deciding, repeated, unstable } = history;
  return {
    ...history,
    decided: { ...decided, [node]: value },
    deciding: including(deciding, node),
    repeated: deciding.includes(node) ? including(repeated, node) : repeated,
    unstable: Object.hasOwn(decided, node) && !isEqual(decided[node], value) ? including(unstable, node) : unstable,
  };
}

/** `items` with `item`, without duplicates and sorted, so that the order of events does not matter. */
function including<T extends Plain>(items: readonly T[], item: T): readonly T[] {
  return isAmong(items, item) ? items : [...items, item].sort(byEncoding);
}

/** Whether one of `items` equals `item`. */
export function isAmong(items: readonly Plain[], item: Plain): boolean {
  return items.some((other) => isEqual(other, item));
}

/** An order of plain values that only depends on their content, not on the order of fields. */
export function byEncoding(a: Plain, b: Plain): number {
  const [one, other] = [encode(a), encode(b)];
  return one === other ? 0 : one < other ? -1 : 1;
}
