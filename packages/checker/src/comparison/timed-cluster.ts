/**
 * A cluster in which time passes: a message takes 1, a disk nothing. Everything that happens at one node at one time is on its
 * disk after one flush. Nothing is random, so the same protocol always has the same run.
 */

import { isTotalOrderOutput } from "@quorate/core";
import type { Effect, Input, NodeId, Plain, Signature, State, Step, TotalOrderView } from "@quorate/core";
import { smallest } from "../extremes.ts";
import type { ComparisonOptions, Standing } from "./comparison-spec.ts";

/** The time between two heartbeats, in message delays. */
export const HEARTBEAT = 10;
/** By how much a node's pause is shorter than its timeout. The difference between two nodes is enough to become the leader. */
const PAUSE_SHORTER = 25;
/** How often in a row a node may answer a flush with more to write. */
const FLUSHES_MAX = 100;

/** How long a node waits for others before it acts. `isRival`: it already leads or tries to. */
export type TimeoutOf = (node: NodeId, isRival: boolean) => number;

/** Something about the leadership, at a time. */
export type Happening = { readonly at: number; readonly says: string };

/** A cluster as the scenarios see it, whatever its protocol. */
export interface ComparedCluster {
  readonly now: number;
  readonly messages: number;
  readonly flushes: number;
  readonly happenings: readonly Happening[];
  /** Whether no message is on its way. */
  readonly isIdle: boolean;
  readonly running: readonly NodeId[];
  /** The running nodes that lead. */
  readonly leaders: readonly NodeId[];
  /** How many running nodes have delivered the command. */
  delivered(command: string): number;
  /** Gives a command to the first running node that takes it, leaders first. Returns whether there is one. */
  submit(command: string): boolean;
  crash(node: NodeId): void;
  start(node: NodeId): void;
  /** Loses all messages on their way from `from` to `to`. */
  lose(from: NodeId, to: NodeId): void;
  /** From now on, messages from and to this node are lost. Null: from and to none. */
  cutOff(node: NodeId | null): void;
  /** Lets time pass until `isOver`, which is asked whenever something has happened. False if that takes longer than `max`. */
  run(isOver: () => boolean, max: number): boolean;
}

type Event<S extends Signature> = { readonly at: number; readonly node: NodeId } & (
  | { readonly type: "arrival"; readonly from: NodeId; readonly message: S["message"] }
  | { readonly type: "timeout"; readonly timer: S["timer"] }
  | { readonly type: "operator" }
);

type Node<S extends Signature> = {
  readonly id: NodeId;
  readonly config: S["config"];
  disk: S["durable"];
  /** Null while the node is down. */
  state: State<S> | null;
  /** Effects that wait for the next flush. */
  waiting: readonly Effect<TotalOrderView<S>>[];
  delivered: ReadonlySet<Plain>;
  /** As last reported. */
  standing: Standing | null;
};

export class TimedCluster<S extends Signature> implements ComparedCluster {
  now = 0;
  messages = 0;
  flushes = 0;
  readonly happenings: Happening[] = [];
  readonly #options: ComparisonOptions<S>;
  readonly #timeoutOf: TimeoutOf;
  readonly #nodes: readonly Node<S>[];
  /** In the order in which they were caused. */
  #events: readonly Event<S>[] = [];
  #cutOff: NodeId | null = null;
  #refused = false;

  constructor(options: ComparisonOptions<S>, nodes: readonly NodeId[], timeoutOf: TimeoutOf) {
    this.#options = options;
    this.#timeoutOf = timeoutOf;
    this.#nodes = nodes.map((id) => {
      const config = options.config(id, nodes);
      const disk = options.protocol.initial(config);
      return { id, config, disk, state: null, waiting: [], delivered: new Set(), standing: null };
    });
    for (const id of nodes) this.start(id);
  }

  get isIdle(): boolean {
    return this.#events.every(({ type }) => type !== "arrival");
  }

  get running(): readonly NodeId[] {
    return this.#nodes.filter(({ state }) => state !== null).map(({ id }) => id);
  }

  get leaders(): readonly NodeId[] {
    const leading = this.#nodes.filter((node) => this.#standingOf(node)?.isLeader);
    return leading.map(({ id }) => id);
  }

  delivered(command: string): number {
    return this.#nodes.filter(({ state, delivered }) => state !== null && delivered.has(command)).length;
  }

  submit(command: string): boolean {
    const running = this.#nodes.filter(({ state }) => state !== null);
    const { leaders } = this;
    const others = running.filter(({ id }) => !leaders.includes(id));
    for (const node of [...running.filter(({ id }) => leaders.includes(id)), ...others]) {
      this.#refused = false;
      this.#input(node, { type: "request", request: { type: "broadcast", commands: [command] } });
      this.#flush();
      if (!this.#refused) return true;
    }
    return false;
  }

  crash(id: NodeId): void {
    const node = this.#node(id);
    Object.assign(node, { state: null, waiting: [], delivered: new Set(), standing: null });
    this.#events = this.#events.filter((event) => event.node !== id || event.type === "arrival");
    this.#callOperator();
  }

  start(id: NodeId): void {
    const node = this.#node(id);
    this.#take(node, this.#options.protocol.start(node.config, node.disk));
    this.#flush();
  }

  lose(from: NodeId, to: NodeId): void {
    this.#events = this.#events.filter((event) => event.type !== "arrival" || event.from !== from || event.node !== to);
  }

  cutOff(node: NodeId | null): void {
    this.#cutOff = node;
  }

  run(isOver: () => boolean, max: number): boolean {
    const end = this.now + max;
    while (!isOver()) {
      const next = smallest(this.#events.map(({ at }) => at));
      if (next > end) return false;
      this.now = next;
      const due = this.#events.filter(({ at }) => at === next);
      this.#events = this.#events.filter(({ at }) => at !== next);
      for (const event of due) this.#happen(event);
      this.#flush();
    }
    return true;
  }

  #node(id: NodeId): Node<S> {
    const node = this.#nodes.find((other) => other.id === id);
    if (node === undefined) throw new RangeError(`There is no node ${id}.`);
    return node;
  }

  #standingOf({ config, state }: Node<S>): Standing | null {
    return state === null ? null : this.#options.standing(state, config);
  }

  #happen(event: Event<S>): void {
    const node = this.#node(event.node);
    switch (event.type) {
      case "arrival":
        return this.#input(node, { type: "receive", from: event.from, message: event.message });
      case "timeout":
        return this.#input(node, { type: "timeout", timer: event.timer });
      case "operator": {
        const { failover } = this.#options;
        if (failover === undefined || this.leaders.length > 0) return;
        this.happenings.push({ at: this.now, says: `an operator asks ${node.id} to replace the leader` });
        this.#input(node, { type: "request", request: failover });
        return this.#callOperator(node.id);
      }
    }
  }

  /** The operator looks after the cluster as a node would: after some time without a leader. */
  #callOperator(asked: NodeId | null = null): void {
    if (this.#options.failover === undefined || this.leaders.length > 0) return;
    const running = this.#nodes.filter(({ id, state }) => state !== null && (asked === null || id === asked));
    const calls = running.map(({ id }) => {
      return { type: "operator", node: id, at: this.now + this.#timeoutOf(id, asked !== null) } as const;
    });
    const others = this.#events.filter(
      (event) => event.type !== "operator" || !running.some(({ id }) => id === event.node),
    );
    this.#events = [...others, ...calls];
  }

  #input(node: Node<S>, input: Input<TotalOrderView<S>>): void {
    if (node.state === null) return;
    this.#take(node, this.#options.protocol.step(node.config, node.state, input));
  }

  #take(node: Node<S>, { state: { durable, volatile }, effects }: Step<TotalOrderView<S>>): void {
    const state: State<S> = { durable, volatile };
    node.state = state;
    const isWritten = state.durable === node.disk;
    for (const effect of effects) {
      const waits = effect.type === "output" || (effect.type === "send" && effect.after === "durable");
      if (waits && !isWritten) node.waiting = [...node.waiting, effect];
      else this.#release(node, effect);
    }
  }

  /** Writes what is new on each node's disk, and releases what has waited for it. */
  #flush(): void {
    for (let round = 0; round < FLUSHES_MAX; round++) {
      const dirty = this.#nodes.filter(({ disk, state }) => state !== null && state.durable !== disk);
      if (dirty.length === 0) return this.#report();
      for (const node of dirty) {
        if (node.state === null) continue;
        const { durable } = node.state;
        const { waiting } = node;
        Object.assign(node, { disk: durable, waiting: [] });
        this.flushes++;
        for (const effect of waiting) this.#release(node, effect);
        this.#input(node, { type: "persisted", durable });
      }
    }
    throw new Error(`A node answers ${FLUSHES_MAX} flushes in a row with more to write.`);
  }

  /** Records which nodes lead or try to, if that has changed. What was true for no time is left out. */
  #report(): void {
    for (const node of this.#nodes) {
      const known = node.standing;
      node.standing = this.#standingOf(node);
      if (node.state === null || node.standing?.says === known?.says) continue;
      const says = node.standing?.says ?? (known?.isLeader === true ? "steps down" : "follows");
      this.happenings.push({ at: this.now, says: `${node.id} ${says}` });
    }
  }

  #release(node: Node<S>, effect: Effect<TotalOrderView<S>>): void {
    switch (effect.type) {
      case "send":
        return this.#send(node.id, effect.to, effect.message);
      case "setTimer": {
        const at = this.now + this.#lengthOf(node, effect.timer);
        this.#stop(node.id, effect.timer);
        this.#events = [...this.#events, { type: "timeout", node: node.id, timer: effect.timer, at }];
        return;
      }
      case "clearTimer":
        return this.#stop(node.id, effect.timer);
      case "output": {
        const { output } = effect;
        if (!isTotalOrderOutput(output)) return;
        if (output.type === "refused") this.#refused = true;
        if (output.type === "deliver") node.delivered = new Set([...node.delivered, output.command]);
        return;
      }
    }
  }

  #lengthOf(node: Node<S>, timer: S["timer"]): number {
    const timeout = this.#timeoutOf(node.id, this.#standingOf(node) !== null);
    switch (this.#options.timers[timer]) {
      case "heartbeat":
        return HEARTBEAT;
      case "timeout":
        return timeout;
      case "pause":
        return timeout - PAUSE_SHORTER;
      default:
        // Without a length, time would never pass again.
        throw new RangeError(
          `It sets the timer ${timer}, for which timers has neither "heartbeat", "timeout" nor "pause".`,
        );
    }
  }

  /** A node's messages to itself take no time and cost nothing. */
  #send(from: NodeId, to: NodeId, message: S["message"]): void {
    if (from !== to) this.messages++;
    if (this.#cutOff !== null && (from === this.#cutOff) !== (to === this.#cutOff)) return;
    const at = from === to ? this.now : this.now + 1;
    this.#events = [...this.#events, { type: "arrival", node: to, from, message, at }];
  }

  #stop(node: NodeId, timer: S["timer"]): void {
    this.#events = this.#events.filter(
      (event) => event.type !== "timeout" || event.node !== node || event.timer !== timer,
    );
  }
}
