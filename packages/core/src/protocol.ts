/**
 * A protocol is a pure function from a state and an input to a state and effects.
 *
 * The checker calls `step` in every order that a fault model allows; the node calls it in one order. Both follow the same four
 * rules. A protocol may rely on these, and on nothing else:
 *
 * 1. A restart gets only the `durable` part of the state, as it was last written to disk.
 * 2. A `send` marked `after: "durable"` leaves only once the durable state from which it was computed is on disk. The same
 *    applies to every output. A `send` marked `after: "now"` may leave earlier.
 * 3. A timer that was set fires once, at some later time, unless it is cleared, set again, or the node restarts.
 * 4. When a durable state that a step returned is on disk, and the effects that waited for it have left, the protocol receives
 *    the input `persisted`. It does not if the node restarts first, or if the disk writes a later state at the same time.
 */

import type { Plain } from "./plain/plain.ts";

/** The name of a node, unique in its cluster. Names are compared by their UTF-16 code units. */
export type NodeId = string & { readonly brand: "NodeId" };

export function nodeId(name: string): NodeId {
  return name as NodeId;
}

/**
 * The types of one protocol under one name, so that everything about a protocol has a single type parameter. `timer` is the
 * union of its timers' names, `request` the requests of clients and operators, and `output` what a node reports outside the
 * protocol: decisions, deliveries, replies.
 */
export interface Signature {
  readonly config: unknown;
  readonly durable: Plain;
  readonly volatile: Plain;
  readonly message: Plain & { readonly type: string };
  readonly timer: string;
  readonly request: Plain & { readonly type: string };
  readonly output: Plain & { readonly type: string };
}

/** A node's whole state. A restart keeps `durable` and loses `volatile`. */
export type State<S extends Signature> = {
  readonly durable: S["durable"];
  readonly volatile: S["volatile"];
};

/** A message arrives. The sender's name comes from the transport, not from the message. */
export type Receive<S extends Signature> = {
  readonly type: "receive";
  readonly from: NodeId;
  readonly message: S["message"];
};

/** A timer that was set, and not cleared since, fires. */
export type Timeout<S extends Signature> = { readonly type: "timeout"; readonly timer: S["timer"] };

/** A client or an operator makes a request to this node. */
export type Request<S extends Signature> = { readonly type: "request"; readonly request: S["request"] };

/**
 * The disk now contains `durable`, which the start or an earlier step of this life returned, though not always the latest one.
 * A protocol that counts its own disk as it counts its peers', such as a leader that counts itself towards a quorum, does so
 * here. A protocol that only uses `after: "durable"` returns the state unchanged.
 *
 * The surroundings guarantee:
 * - It comes whenever `durable` is a different reference than before: than in the state given to the step, or than the argument
 *   of the start. The start's argument is on disk already and is not reported again.
 * - With synchronous persistence, it comes right after the step, before anything else happens to the node. The result is a step
 *   like any other, and may be followed by another `persisted`.
 * - If the disk lags behind memory, it comes later, and other inputs may come before. These inputs come in the order of the
 *   steps. One may stand for several: if steps share a flush, only the last one's durable state is reported.
 * - All sends and outputs that waited for `durable` have left before, and so have those of every earlier step. Nothing else
 *   happens to the node in between, so no answer to them arrives first.
 * - After a crash, states of the life before are not reported, even if they did reach the disk: the start receives the disk's
 *   content.
 *
 * `durable` equals the returned state, but need not be the same reference: compare states by content.
 */
export type Persisted<S extends Signature> = { readonly type: "persisted"; readonly durable: S["durable"] };

export type Input<S extends Signature> = Receive<S> | Timeout<S> | Request<S> | Persisted<S>;

/** Send `message` to the node `to`, at once or when the state from which it was computed is durable. */
export type Send<S extends Signature> = {
  readonly type: "send";
  readonly to: NodeId;
  readonly message: S["message"];
  readonly after: "now" | "durable";
};

/** Start `timer`, or restart it if it runs. The shell decides its length. */
export type SetTimer<S extends Signature> = { readonly type: "setTimer"; readonly timer: S["timer"] };

/** Stop `timer` if it runs. */
export type ClearTimer<S extends Signature> = { readonly type: "clearTimer"; readonly timer: S["timer"] };

/** Report something outside the protocol; always after the state from which it was computed is durable. */
export type Output<S extends Signature> = { readonly type: "output"; readonly output: S["output"] };

/** Everything that a step can request from its surroundings. */
export type Effect<S extends Signature> = Send<S> | SetTimer<S> | ClearTimer<S> | Output<S>;

/**
 * The result of a step. A step that changes nothing returns the same state object that it received, and no effects. A step that
 * changes nothing durable returns the same `durable` object, so that nothing is written.
 */
export type Step<S extends Signature> = {
  readonly state: State<S>;
  readonly effects: readonly Effect<S>[];
};

/**
 * A protocol. All three functions are deterministic and total, and don't change their arguments.
 *
 * They throw only if an invariant of the node's own state does not hold, which no input can cause while the code is right.
 * Input of the right form but with wrong content is rejected by the protocol's rules. The caller checks the form.
 */
export interface Protocol<S extends Signature> {
  readonly name: string;
  /** The disk's content for a node that has never run. */
  initial(config: S["config"]): S["durable"];
  /** A node's first step when it starts or restarts, with its disk's content. */
  start(config: S["config"], durable: S["durable"]): Step<S>;
  /** A running node's step on one input. */
  step(config: S["config"], state: State<S>, input: Input<S>): Step<S>;
}
