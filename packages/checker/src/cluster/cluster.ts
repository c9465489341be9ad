/** `cluster` combines protocols, a network, faults and clients into one state machine. */

import { nodeId } from "@quorate/core";
import type { Effect, NodeId, Plain, Protocol, Receive, Request, Signature, State, Timeout } from "@quorate/core";
import type { Properties } from "../properties.ts";
import type { Strength } from "../liveness/tasks.ts";
import { checkNodes } from "./check-nodes.ts";
import { checkCrashes } from "./check-crashes.ts";
import { checkNamedNodes } from "./check-named-nodes.ts";
import { checkOptions } from "./check-options.ts";
import { checkSynchrony } from "./check-synchrony.ts";
import { checkPrefix } from "./prefix.ts";
import type { PrefixStep } from "./prefix.ts";
import { checkValencyOfCluster } from "../valency/claim.ts";
import type { Symmetry } from "../symmetry/declaration.ts";

/** One node: its protocol and its configuration. */
export interface ClusterNode<S extends Signature> {
  readonly protocol: Protocol<S>;
  readonly config: S["config"];
  /** What the disk may contain at the start, by default what the protocol says. Each combination is an initial state. */
  readonly disks?: readonly S["durable"][];
}

/** How often something may happen in a run: `"unlimited"`, or at most so many times in the whole cluster. */
export type Budget = number | "unlimited";

/**
 * The behaviour of links, as in lectures on system models.
 *
 * - reliable: each message arrives once
 * - fair-loss: messages are lost and repeated, but one that is sent again and again arrives in the end
 * - arbitrary: messages are also forged, in the name of any node
 */
export type Links = "reliable" | "fair-loss" | "arbitrary";

/** The links between nodes. Every message can be delayed without bound. */
export interface Network {
  /** By default `"reliable"`. Gives the defaults of `duplication`, `loss` and `fairness.deliver`. */
  readonly links?: Links;
  /** `"none"`: messages overtake each other. `"fifo"`: each link from one node to another keeps their order. */
  readonly order: "none" | "fifo";
  /** How often a message may be delivered and stay in flight, to arrive once more. */
  readonly duplication: Budget;
  /** How often a message may be lost. */
  readonly loss: Budget;
  /**
   * Whether each delivery takes its message out of the network, as on fifo links. By default, without order, a message stays in flight
   * if its receiver ignores it, or with unlimited duplication. That has far fewer states and misses none that matters for safety. But a
   * message that came too early then arrives again, so a protocol may seem to make progress that does not. Unless this is given, a
   * short second search looks for that.
   */
  readonly consumes?: boolean;
  /** Pairs of nodes without a link between them, in the whole run: all messages from one to the other are lost. */
  readonly cut?: readonly (readonly [string, string])[];
}

/**
 * Partial synchrony, after Dwork, Lynch and Stockmeyer, "Consensus in the Presence of Partial Synchrony" (1988): faults and delays
 * happen up to some moment. From then on messages arrive before any time passes, and timers fire in the order of their times.
 */
export interface Synchrony<S extends Signature> {
  /** The lengths of timers, in any unit. A timer without a length does not fire any more. */
  readonly timers: { readonly [T in S["timer"]]?: number };
  /** Other lengths at single nodes, as in `{ bob: { election: 4 } }`. */
  readonly timersAt?: { readonly [node: string]: { readonly [T in S["timer"]]?: number } | undefined };
  /**
   * Whether timers that are due at the same moment may fire before the messages in flight arrive, as in a split vote. By default those
   * messages come first.
   */
  readonly simultaneous?: boolean;
  /**
   * When it begins. By default at any moment, `"sometime"`. `"recovery"`: only while no node is down that may restart.
   * `"start"`: the cluster is synchronous in the whole run. Its network then has no faults, but nodes may still crash.
   */
  readonly since?: "sometime" | "recovery" | "start";
  /**
   * How long timers have been running by then, also at the start: nodes need not have started together. `"equal"`: all begin at that
   * moment, which is weaker, see docs/ARCHITECTURE.md.
   */
  readonly phases?: "any" | "equal";
}

/** Faults other than those of the network. All default to 0. */
export interface Faults {
  /** Nodes that stop and never restart. */
  readonly crashStop?: Budget;
  /** Nodes that stop, lose their volatile state, and may restart from their disk. */
  readonly crashRecovery?: Budget;
  /** The nodes that may stop or crash, within both budgets. By default all. */
  readonly mayCrash?: readonly string[];
  /**
   * Whether a node may also stop or crash after a write has reached its disk, and before the outputs and messages that waited for it have
   * left. It needs a `persistence` other than `"synchronous"`.
   */
  readonly duringFlush?: boolean;
  /**
   * Whether a node may also stop or crash before its messages have left, as in the middle of a broadcast. While it is down, any of its
   * messages in flight may be lost; with fifo order, the last ones of each link.
   */
  readonly duringSend?: boolean;
  /**
   * Nodes that don't follow their protocol: each sends any message to any node at any time, see cluster/forged-messages.ts. It can't
   * pretend to be another node. Properties see it as a node that is down.
   */
  readonly byzantine?: readonly string[];
  /** Partitions of the cluster into two sides that can't exchange messages until the partition heals. */
  readonly partitions?: Budget;
}

/**
 * Which events must happen in the end, for the properties `eventually` and `leadsTo`. A message that changes nothing is not
 * owed, nor is a timeout that does not. Losses, duplicates, crashes and partitions need never happen.
 */
export interface Fairness {
  /**
   * The delivery of each message. By default `"weak"`: if a message stays in flight, it is delivered. With `"strong"`, a message
   * that is sent again and again is delivered, however often it is lost; this is the default for links with fair loss. On arbitrary
   * links and without `synchrony` it is `"none"`.
   */
  readonly deliver?: Strength;
  /** Each node's writes to its disk. By default `"weak"`. */
  readonly persist?: Strength;
  /** Each client's next request. By default `"weak"`. */
  readonly request?: Strength;
  /** Each timer of each node. By default `"weak"`: a timer that keeps running fires, however often it is set again. */
  readonly timeout?: Strength;
  /** The end of a partition. By default `"none"`: it may last for ever. */
  readonly heal?: Strength;
  /** The restart of each node that crashed and may restart. By default `"none"`: it may stay down for ever. */
  readonly restart?: Strength;
}

/** When a step's durable state reaches the disk: at once, later, or later together with other steps. */
export type Persistence = "synchronous" | "asynchronous" | "group-commit";

/** A client sends its requests in order, each at any time after the one before, and each to one of the nodes in `to`. */
export interface Client<S extends Signature> {
  readonly to: readonly NodeId[];
  readonly requests: readonly S["request"][];
}

/** A message in flight. */
export interface Envelope<S extends Signature> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: S["message"];
}

/** A running node after an event: the effects that took effect, its memory, and its disk. */
interface Ran<S extends Signature> {
  readonly node: NodeId;
  readonly effects: readonly Effect<S>[];
  readonly state: State<S>;
  readonly disk: S["durable"];
}

/** An input from outside the node. `persisted` is not one: it is part of the write to the disk. */
export type OutsideInput<S extends Signature> = Receive<S> | Timeout<S> | Request<S>;

/**
 * An event at one node: its start, an input, a write to the disk, or a crash. What the node does on `persisted` is part of the
 * `persist` event; with synchronous persistence, it is part of the start or the input.
 */
export type NodeEvent<S extends Signature> =
  | ({ readonly type: "start" } & Ran<S>)
  | ({ readonly type: "persist" } & Ran<S>)
  | ({ readonly type: "input"; readonly input: OutsideInput<S> } & Ran<S>)
  | { readonly type: "crash"; readonly node: NodeId; readonly disk: S["durable"] };

/**
 * An observer keeps a history outside the nodes: a state that is updated by each event. It sees an effect that waits for the
 * disk when the effect is released.
 */
export interface Observer<S extends Signature, H extends Plain> {
  readonly initial: H;
  observe(history: H, event: NodeEvent<S>): H;
}

/** A node, as properties see it. */
export interface NodeView<S extends Signature> {
  readonly id: NodeId;
  readonly up: boolean;
  /** The state in memory, or null while the node is down. */
  readonly state: State<S> | null;
  /** The state that a restart would begin with. */
  readonly disk: S["durable"];
  /** The running timers. */
  readonly timers: readonly S["timer"][];
}

/** A state of the cluster, as properties see it. */
export interface ClusterState<
  S extends Signature,
  H extends { readonly [name: string]: Plain } = { readonly [name: string]: Plain },
> {
  readonly nodes: readonly NodeView<S>[];
  /**
   * One node by name. If nodes have different types, name this one's, as in `node<Server>("ada")`: nothing checks that it is the right
   * one.
   */
  node<T extends S = S>(id: string): NodeView<NoInfer<T>>;
  /** For states that a test makes up: a function without type parameters would not fit the first signature alone. */
  node<_T extends S = S>(id: string): NodeView<S>;
  /**
   * The messages in flight. Without order, a message that its receiver ignores stays in flight for ever; use a `quiescent`
   * property for what must hold once everything is delivered. They are sorted by their canonical encodings; with fifo links by
   * sender and by receiver, in the order of `nodes`, and then as they were sent.
   */
  readonly messages: readonly Envelope<S>[];
  /** The observers' histories, by name. */
  readonly history: H;
  /** Whether there is a partition now. */
  readonly partitioned: boolean;
  /** Whether the cluster is synchronous by now, see `Synchrony`. */
  readonly synchronous: boolean;
}

export interface ClusterOptions<S extends Signature, H extends { readonly [name: string]: Plain }> extends Properties<
  ClusterState<S, H>
> {
  /** The nodes by name, in the order in which their steps are tried. */
  readonly nodes: { readonly [name: string]: ClusterNode<S> };
  /** Events after the start of the nodes; the search begins after them. Observers see them, and properties only their result. */
  readonly prefix?: readonly PrefixStep<NoInfer<S>>[];
  readonly network?: Partial<Network>;
  readonly faults?: Faults;
  /**
   * Messages that byzantine nodes and arbitrary links may forge, besides those that the nodes send without faults. Their fields are
   * combined like those of the others.
   */
  readonly lies?: readonly NoInfer<S>["message"][];
  /**
   * How often timers may fire in the whole run: all of them together, or each by its name; timers without a number then never
   * fire. A running timer may fire at any time. Defaults to `"unlimited"`.
   */
  readonly timeouts?: Budget | { readonly [T in S["timer"]]?: Budget };
  /**
   * `"synchronous"`: each step's durable state is on disk before anything else happens. `"asynchronous"`: it reaches the disk
   * later, step by step in order; until then, sends and outputs that need it wait, and a crash loses it. `"group-commit"`: the
   * same, but one flush may write several steps, as disks do under load. In each case the protocol receives the input
   * `persisted` in the transition that writes to the disk, once for each flush, for its last step.
   */
  readonly persistence?: Persistence;
  /**
   * A constraint on the number of writes and effects that wait for the disk of one node. A slow disk needs it if a node can send without
   * end while it writes, as with unlimited duplication or timeouts. It has to allow for one write and all effects of a step, or the
   * search ends at that step.
   */
  readonly unwrittenMax?: number;
  readonly fairness?: Fairness;
  readonly synchrony?: Synchrony<S>;
  readonly clients?: { readonly [name: string]: Client<S> };
  readonly observers?: { readonly [N in keyof H]: Observer<S, H[N]> };
  /**
   * The changes that one transition may make to its node. Each property compares the node before and after, and is evaluated once for each
   * different pair, so these properties cost nothing in a large state space.
   */
  readonly nodeSteps?: {
    readonly [name: string]: (before: NodeView<S>, after: NodeView<S>) => boolean;
  };
  /**
   * States that do not satisfy it are checked, but neither counted as distinct nor explored. Without order, messages that their
   * receiver ignores stay in flight, so a constraint on the number of messages counts them too.
   */
  readonly constraint?: (state: ClusterState<S, H>) => boolean;
  /**
   * Whether a state without successors is an error. By default it is not, and never if `quiescent` properties describe how runs
   * end.
   */
  readonly deadlock?: "forbidden" | "allowed";
  /** Interchangeable names of nodes, clients and values, so that states that differ only in them can be explored as one. */
  readonly symmetry?: Symmetry;
}

/** A cluster without its type parameters, for the engine and the naive explorer. */
export interface Cluster {
  readonly kind: "cluster";
  readonly options: ClusterOptions<Signature, { readonly [name: string]: Plain }>;
  /** The messages that may be forged, if the checker has made this cluster from one for which it has found them. */
  readonly forged?: readonly Envelope<Signature>[];
}

/**
 * A cluster of nodes, which may run different protocols. TypeScript infers all types from the first node. Name them if they differ, as
 * in `cluster<Server | Client, Histories>({ ... })`, or if TypeScript finds none because options depend on a condition, as in
 * `cluster<Server>({ ..., ...(isLong ? { always: { ... } } : {}) })`.
 *
 * @throws TypeError if an option does not exist or has an invalid value
 */
export function cluster<
  S extends Signature,
  H extends { readonly [name: string]: Plain } = { readonly [name: string]: Plain },
>(options: ClusterOptions<S, H>): Cluster {
  checkOptions(options, "cluster(...)");
  const untyped = options as unknown as Cluster["options"];
  checkNodes(untyped);
  checkNamedNodes(untyped);
  checkPrefix(untyped, liarsOf(untyped).length > 0);
  checkCrashes(untyped, deliveryOf(untyped));
  checkSynchrony(untyped);
  checkValencyOfCluster(untyped);
  return { kind: "cluster", options: untyped };
}

/** The network's options, with defaults: reliable links without order. */
export function networkOf(options: Cluster["options"]): Network {
  const { links = "reliable", order = "none" } = options.network ?? {};
  const usual = links === "reliable" ? 0 : "unlimited";
  const { duplication = usual, loss = usual } = options.network ?? {};
  return { order, duplication, loss, consumes: order === "fifo" || options.network?.consumes === true };
}

/** How fair the delivery of messages is by default. */
export function deliveryOf({ network, synchrony }: Cluster["options"]): Strength {
  switch (network?.links ?? "reliable") {
    case "reliable":
      return "weak";
    case "fair-loss":
      return "strong";
    case "arbitrary":
      // Once it is synchronous, a message that never arrived would hold up all timers.
      return synchrony === undefined ? "none" : "weak";
  }
}

/** The nodes in whose names messages may be forged: byzantine ones by themselves, and all of them on arbitrary links. */
export function liarsOf({ nodes, network, faults }: Cluster["options"]): readonly NodeId[] {
  const liars = network?.links === "arbitrary" ? Object.keys(nodes) : (faults?.byzantine ?? []);
  return liars.map(nodeId);
}
