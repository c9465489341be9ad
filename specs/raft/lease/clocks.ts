/**
 * Clocks. A node's clock is its `tick` timer, which the checker can let expire at any time. This history records whether real
 * clocks could have had these ticks. The model's constraint excludes other states.
 */

import { observerOf } from "@quorate/checker";
import type { NodeEvent, Observer } from "@quorate/checker";
import type { NodeId, Signature } from "@quorate/core";

/**
 * The behaviour of clocks.
 *
 * - steady: all run at the same speed. Nodes tick in turn, in the order of their first ticks, which are their phases.
 * - jittery: every node ticks once, in any order, before one ticks again. While one clock counts k ticks, any other counts at
 *   least k - 2. With steady clocks it counts at least k - 1.
 * - free: any ticks are allowed. A clock that stands still belongs to a node that was paused without noticing.
 */
export type Clocks = "steady" | "jittery" | "free";

/** `pending` contains the running nodes that have to tick before others may tick again, `ticked` those that have ticked. */
export type ClockHistory = {
  readonly pending: readonly NodeId[];
  /** Ordered by tick for steady clocks, otherwise by name. */
  readonly ticked: readonly NodeId[];
  /** Whether all ticks so far were allowed. */
  readonly inTime: boolean;
};

/** Observes the ticks of `nodes`. Nodes that are down have none; a restart begins a full period. */
export function clockObserver<S extends Signature>(
  clocks: Clocks,
  nodes: readonly NodeId[],
): Observer<S, ClockHistory> {
  return observerOf<S, ClockHistory, ClockEvent | null>({
    initial: { pending: nodes, ticked: [], inTime: true },
    read: clockEventOf,
    add(history, event) {
      if (clocks === "free" || event === null) return history;
      switch (event.type) {
        case "start":
          return history.pending.includes(event.node) ? history : withTicked(clocks, history, event.node);
        case "crash":
          return {
            ...history,
            pending: without(history.pending, event.node),
            ticked: without(history.ticked, event.node),
          };
        case "tick":
          return tick(clocks, history, event.node);
      }
    },
  });
}

type ClockEvent = { readonly type: "start" | "crash" | "tick"; readonly node: NodeId };

function clockEventOf<S extends Signature>(event: NodeEvent<S>): ClockEvent | null {
  const { type, node } = event;
  if (type === "start" || type === "crash") return { type, node };
  const isTick = event.type === "input" && event.input.type === "timeout" && event.input.timer === "tick";
  return isTick ? { type: "tick", node } : null;
}

function tick(clocks: Clocks, history: ClockHistory, node: NodeId): ClockHistory {
  const { pending, ticked } = history;
  if (pending.includes(node)) return withTicked(clocks, { ...history, pending: without(pending, node) }, node);
  if (pending.length > 0 || (clocks === "steady" && ticked[0] !== node)) return { ...history, inTime: false };
  if (clocks === "steady") return withTicked(clocks, { ...history, ticked: without(ticked, node) }, node);
  return { ...history, pending: without(ticked, node), ticked: [node] };
}

function withTicked(clocks: Clocks, history: ClockHistory, node: NodeId): ClockHistory {
  const ticked = [...history.ticked, node];
  return { ...history, ticked: clocks === "steady" ? ticked : ticked.sort((a, b) => (a < b ? -1 : 1)) };
}

function without(nodes: readonly NodeId[], node: NodeId): readonly NodeId[] {
  return nodes.filter((other) => other !== node);
}
