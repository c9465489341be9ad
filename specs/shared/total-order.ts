/**
 * Total order broadcast as defined in textbooks, for any protocol with the interface of packages/core/src/total-order:
 * validity, integrity, agreement and total order, after Hadzilacos and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts
 * and Related Problems" (1994). Commands can be any plain data, and are compared by content.
 */

import { isEqual, observerOf } from "@quorate/checker";
import type { NodeEvent, Observer } from "@quorate/checker";
import { isTotalOrderOutput } from "@quorate/core";
import type { Broadcast, Plain, Signature, Tagged, TotalOrderOutput } from "@quorate/core";
import { byEncoding, isAmong } from "./consensus.ts";

/** A command with its index. */
type Delivery = { readonly index: number; readonly command: Plain };

/** A node's deliveries since its last start, after the last restored snapshot. `restored` is that snapshot's index, or 0. */
type NodeDeliveries = { readonly restored: number; readonly delivered: readonly Delivery[] };

/** The events that are visible outside. */
export type TotalOrderHistory = {
  /** The commands that were broadcast and not refused, with repetitions, ordered by encoding. */
  readonly broadcast: readonly Plain[];
  /** All deliveries without duplicates, ordered by index. */
  readonly order: readonly Delivery[];
  /** By name; only nodes that have delivered or restored anything since their last start. */
  readonly nodes: { readonly [node: string]: NodeDeliveries };
};

/** The name of the history that the properties below use. */
export interface WithTotalOrder {
  readonly history: { readonly totalOrder: TotalOrderHistory };
}

/**
 * Observes broadcasts, deliveries, restored snapshots and crashes.
 *
 * @param broadcast the commands broadcast before the start
 */
export function totalOrderObserver<S extends Signature>(
  broadcast: readonly Plain[] = [],
): Observer<S, TotalOrderHistory> {
  return observerOf<S, TotalOrderHistory, Visible | null>({
    initial: { broadcast: [...broadcast].sort(byEncoding), order: [], nodes: {} },
    read: visibleIn,
    add(history, visible) {
      if (visible === null) return history;
      if (visible.type === "crash") return withoutNode(history, visible.node);
      const { node, commands, outputs } = visible;
      return outputs.reduce((so, output) => withOutput(so, node, output), withBroadcast(history, commands));
    },
  });
}

/** What is visible of an event: a crash, or the commands that a node has accepted and its outputs. */
type Visible =
  | { readonly type: "crash"; readonly node: string }
  | {
      readonly type: "step";
      readonly node: string;
      readonly commands: readonly Plain[];
      readonly outputs: readonly TotalOrderOutput[];
    };

function visibleIn<S extends Signature>(event: NodeEvent<S>): Visible | null {
  const { node } = event;
  if (event.type === "crash") return { type: "crash", node };
  const all: TotalOrderOutput[] = [];
  for (const effect of event.effects) {
    if (effect.type === "output" && isTotalOrderOutput(effect.output)) all.push(effect.output);
  }
  const asked = broadcastIn(event);
  if (asked === null) return all.length === 0 ? null : { type: "step", node, commands: [], outputs: all };
  // A request that is refused at once has no effect, and is not recorded.
  const outputs = all.filter((output) => output.type !== "refused" || !isEqual(output.request, asked));
  return { type: "step", node, commands: outputs.length < all.length ? [] : asked.commands, outputs };
}

/** Invariants. */
export const totalOrderAlways = {
  /** Every delivered command was broadcast, and not refused. */
  validity: ({ history }: WithTotalOrder): boolean => {
    const { broadcast, order } = history.totalOrder;
    return order.every(({ command }) => isAmong(broadcast, command));
  },

  /** No node delivers a command more often than it was broadcast. Deliveries after a restart are not repetitions. */
  integrity: ({ history }: WithTotalOrder): boolean => {
    const { broadcast, nodes } = history.totalOrder;
    return Object.values(nodes).every(({ delivered }) =>
      delivered.every(({ command }) => {
        const times = broadcast.filter((other) => isEqual(other, command)).length;
        return delivered.filter((other) => isEqual(other.command, command)).length <= Math.max(times, 1);
      }),
    );
  },

  /** Nodes, also after restarts, never deliver different commands at the same index. */
  agreement: ({ history }: WithTotalOrder): boolean => {
    const { order } = history.totalOrder;
    return order.every(({ index }, at) => at === 0 || order[at - 1]?.index !== index);
  },

  /** Every node delivers in the order of indexes, and skips no index that is delivered anywhere. */
  totalOrder: ({ history }: WithTotalOrder): boolean => {
    const { order, nodes } = history.totalOrder;
    return Object.values(nodes).every(({ restored, delivered }) => {
      const indexes = delivered.map(({ index }) => index);
      const isAscending = indexes.every((index, at) => index > (indexes[at - 1] ?? restored));
      const last = indexes.at(-1) ?? restored;
      const due = order.filter(({ index }) => index > restored && index <= last);
      return isAscending && due.every(({ index }) => indexes.includes(index));
    });
  },
};

function withBroadcast(history: TotalOrderHistory, commands: readonly Plain[]): TotalOrderHistory {
  if (commands.length === 0) return history;
  return { ...history, broadcast: [...history.broadcast, ...commands].sort(byEncoding) };
}

/** A refusal after the request: its commands will not be delivered, as if they had never been broadcast. */
function withoutBroadcast(history: TotalOrderHistory, commands: readonly Plain[]): TotalOrderHistory {
  const broadcast = commands.reduce<readonly Plain[]>((left, command) => {
    const at = left.findIndex((other) => isEqual(other, command));
    return at === -1 ? left : left.toSpliced(at, 1);
  }, history.broadcast);
  return { ...history, broadcast };
}

function withOutput(history: TotalOrderHistory, node: string, output: TotalOrderOutput): TotalOrderHistory {
  const { restored, delivered } = nodeIn(history, node);
  switch (output.type) {
    case "deliver": {
      const { index, command } = output;
      const nodes = { ...history.nodes, [node]: { restored, delivered: [...delivered, { index, command }] } };
      return { ...history, order: withDelivery(history.order, { index, command }), nodes };
    }
    case "restore": {
      const kept = delivered.filter(({ index }) => index > output.index);
      return { ...history, nodes: { ...history.nodes, [node]: { restored: output.index, delivered: kept } } };
    }
    case "refused":
      return isBroadcast(output.request) ? withoutBroadcast(history, output.request.commands) : history;
    case "readable":
      return history;
  }
}

function withDelivery(order: readonly Delivery[], added: Delivery): readonly Delivery[] {
  if (order.some((known) => isEqual(known, added))) return order;
  return [...order, added].sort((a, b) => a.index - b.index || byEncoding(a.command, b.command));
}

function nodeIn({ nodes }: TotalOrderHistory, node: string): NodeDeliveries {
  const known = Object.hasOwn(nodes, node) ? nodes[node] : undefined;
  return known ?? { restored: 0, delivered: [] };
}

/** After a crash, the node's deliveries start again. */
function withoutNode(history: TotalOrderHistory, node: string): TotalOrderHistory {
  if (!Object.hasOwn(history.nodes, node)) return history;
  return { ...history, nodes: Object.fromEntries(Object.entries(history.nodes).filter(([other]) => other !== node)) };
}

function broadcastIn<S extends Signature>(event: NodeEvent<S>): Broadcast | null {
  if (event.type !== "input" || event.input.type !== "request") return null;
  const request: Tagged = event.input.request;
  return isBroadcast(request) ? request : null;
}

/** In this interface, the type identifies a broadcast. */
function isBroadcast(request: Tagged): request is Broadcast {
  return request.type === "broadcast";
}
