/**
 * Total order broadcast for its clients: every node delivers the same commands in the same order.
 *
 * Fixed leader, Multi-Paxos, Raft, Viewstamped Replication and Zab all have this interface, besides features of their own. Code
 * that uses only the interface works with all of them: properties, the replicated state machine, the node. The terms are those
 * of Hadzilacos and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts" (1994); every implementation adds reads and
 * compaction.
 */

import type { Plain } from "../plain/plain.ts";
import type { Input, NodeId, Protocol, Signature, Step } from "../protocol.ts";

/** Deliver `commands` at every node, one after the other and in this order. They are all accepted or all refused. */
export type Broadcast = { readonly type: "broadcast"; readonly commands: readonly Plain[] };

/**
 * Report when this node has everything that was delivered anywhere before this request. `id` is chosen by the client, is
 * returned with the answer, and must never have been used before: the answer to an earlier read with the same id may still be
 * on its way, and does not include later deliveries. A lost read is not answered; the client repeats it with a new id.
 */
export type Read = { readonly type: "read"; readonly id: Plain };

/**
 * Store `chunks` in place of everything delivered up to and including `index`, which this node has delivered. They contain the
 * result of these commands, in one or more pieces that each fit into a message. The protocol never interprets them.
 */
export type Compact = { readonly type: "compact"; readonly index: number; readonly chunks: readonly Plain[] };

export type TotalOrderRequest = Broadcast | Read | Compact;

/**
 * The next command in the order. Indexes increase strictly within a life of a node, and are the same at every node; the
 * protocol uses those in between. A new life begins after the last snapshot.
 */
export type Deliver = { readonly type: "deliver"; readonly index: number; readonly command: Plain };

/** A snapshot from some node's `compact`, which replaces all deliveries up to and including `index`. */
export type Restore = { readonly type: "restore"; readonly index: number; readonly chunks: readonly Plain[] };

/**
 * This node may now answer the read `id` from everything that it has delivered. That includes all deliveries anywhere before
 * the read was requested, and all of them have an index of at most `index`.
 */
export type Readable = { readonly type: "readable"; readonly id: Plain; readonly index: number };

/**
 * The request will not be carried out, for the given reason. `leader` is the node to ask instead, if known. A refused broadcast
 * is delivered nowhere; one that was not refused may still be lost.
 */
export type Refused<R extends Tagged = Tagged> = {
  readonly type: "refused";
  readonly request: R;
  readonly reason: string;
  readonly leader: NodeId | null;
};

export type TotalOrderOutput = Deliver | Restore | Readable | Refused;

/** The common part of requests and outputs. */
export type Tagged = Plain & { readonly type: string };

/** The types of a total order broadcast protocol, with its requests and outputs beyond the common ones. */
export interface TotalOrder<MoreRequests extends Tagged = never, MoreOutputs extends Tagged = never> extends Signature {
  readonly request: TotalOrderRequest | MoreRequests;
  readonly output: TotalOrderOutput | MoreOutputs;
}

/** The requests of S beyond the common ones. */
export type RequestBeyond<S extends Signature> = Exclude<S["request"], { readonly type: TotalOrderRequest["type"] }>;

/** The outputs of S beyond the common ones. */
export type OutputBeyond<S extends Signature> = Exclude<S["output"], { readonly type: TotalOrderOutput["type"] }>;

/** The part of S that follows from its being a total order broadcast protocol. */
export interface TotalOrderView<S extends Signature> extends Signature {
  readonly config: S["config"];
  readonly durable: S["durable"];
  readonly volatile: S["volatile"];
  readonly message: S["message"];
  readonly timer: S["timer"];
  readonly request: TotalOrderRequest | S["request"];
  readonly output: TotalOrderOutput | OutputBeyond<S>;
}

/**
 * A protocol with the common interface: it accepts every `TotalOrderRequest`, and its outputs with the type of a
 * `TotalOrderOutput` are such. Any protocol with matching types can be used directly; all others are type errors.
 */
export type TotalOrderProtocol<S extends Signature> = {
  readonly start: (config: S["config"], durable: S["durable"]) => Step<TotalOrderView<S>>;
  // Written out, since TypeScript does not see that a state from `start` is a `State<S>` while S is unknown.
  readonly step: (
    config: S["config"],
    state: { readonly durable: S["durable"]; readonly volatile: S["volatile"] },
    input: Input<TotalOrderView<S>>,
  ) => Step<TotalOrderView<S>>;
} & Protocol<S>;

const OUTPUT_TYPES: { readonly [T in TotalOrderOutput["type"]]: true } = {
  deliver: true,
  restore: true,
  readable: true,
  refused: true,
};

/** Whether an output is one of the common ones. */
export function isTotalOrderOutput(output: Tagged): output is TotalOrderOutput {
  return Object.hasOwn(OUTPUT_TYPES, output.type);
}
