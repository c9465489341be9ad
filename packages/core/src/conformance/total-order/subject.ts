/** A total order protocol as its random runs need it. */

import type * as fc from "fast-check";
import type { Log } from "../../log/index.ts";
import type { Plain } from "../../plain/plain.ts";
import type { Input, NodeId, Protocol, Signature, State, Step } from "../../protocol.ts";
import type { RequestBeyond, TotalOrderRequest } from "../../total-order/index.ts";
import type { Envelope, Member, Node } from "../cluster.ts";

/**
 * How a timer fires in random runs, besides how often.
 *
 * - heartbeat: also before messages flow, as leaders send heartbeats before any other timer fires
 * - clock: at all nodes at once, so that their clocks agree
 * - patient: rarely at a node that can reach a leader, since little would be committed otherwise
 * - plain: at any node
 */
export type TimerUse = { readonly weight: number; readonly kind: "heartbeat" | "clock" | "patient" | "plain" };

/** The parts of a state that all protocols with a leader and a log have. */
export interface LogView<S extends Signature> {
  /** The term, view or epoch, with which a leader's entries are marked. */
  readonly epoch: (durable: S["durable"]) => number;
  readonly log: (durable: S["durable"]) => Log<Plain>;
  /** The epoch of the entry at `index`, which can be the last one before the log. */
  readonly epochAt: (durable: S["durable"], index: number) => number;
  readonly isLeader: (state: State<S>) => boolean;
  /** The index up to which this node knows the order to be decided. */
  readonly commitIndex: (state: State<S>) => number;
  /** The index up to which each other node has the log, as far as this leader knows. Empty for other nodes. */
  readonly matches: (state: State<S>) => readonly { readonly node: NodeId; readonly match: number }[];
  /** Whether the leader with that state may commit what these nodes have on their disks. */
  readonly isQuorum: (config: S["config"], state: State<S>, nodes: readonly NodeId[]) => boolean;
}

/** Checks a run for what only this protocol promises. Its functions throw an error that begins with the name of a property. */
export interface Watcher<S extends Signature> {
  /** The highest commit index so far, if this checks all properties of the log itself. */
  readonly commitIndex?: () => number;
  /** A message is about to arrive. `which` chooses what else to try on its receiver. */
  onArrival?(envelope: Envelope<S>, which: number): void;
  /** Further events that a test counts, besides leaders, messages and outputs. */
  sightsIn?(before: State<S>, step: Step<S>): readonly string[];
  onStart?(config: S["config"], step: Step<S>): void;
  /** `timers` are those that ran before the step, without the one that fired. */
  onStep?(config: S["config"], before: State<S>, input: Input<S>, step: Step<S>, timers: readonly S["timer"][]): void;
}

export interface OrderSubject<S extends Signature> {
  readonly protocol: Protocol<S>;
  readonly timers: { readonly [T in S["timer"]]: TimerUse };
  readonly view: LogView<S>;
  /** Whether a restart may lose delivered commands, so that `deliveredStays` is not checked. */
  readonly mayLoseDelivered?: boolean;
  /** A common request in the protocol's own type: the identity. */
  request(request: TotalOrderRequest): S["request"];
  /** The requests that only this protocol has, with their frequencies. Broadcasts have 12. */
  ownRequests(nodes: readonly NodeId[]): readonly fc.WeightedArbitrary<RequestBeyond<S>>[];
  /** The input with which a node tries to become the leader. */
  readonly elect: Input<S>;
  /** @param protocol the one that runs, which may be this one with a fault */
  watch(nodes: () => readonly Node<S>[], protocol: Protocol<S>): Watcher<S>;
}

/** A subject with its cluster. */
export type Case<S extends Signature> = {
  readonly subject: OrderSubject<S>;
  readonly members: readonly Member<S>[];
};

/** @throws Error that begins with the name of the property */
export function demand(condition: boolean, property: string, otherwise: string): asserts condition {
  if (!condition) throw new Error(`${property} does not hold: ${otherwise}.`);
}
