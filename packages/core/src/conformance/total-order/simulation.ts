/** A cluster with random events, in which all properties of a total order protocol are checked. */

import type { Input, NodeId, Signature, State, Step } from "../../protocol.ts";
import { Cluster } from "../cluster.ts";
import type { Calls, Envelope, Node } from "../cluster.ts";
import { choose, perform } from "../schedule.ts";
import { Acknowledged } from "./acknowledged.ts";
import { Clients } from "./clients.ts";
import { keepsCommitted } from "./committed.ts";
import { Delivered } from "./delivered.ts";
import type { Asked, CommonAsked, OrderEvent } from "./events.ts";
import { LogProperties } from "./log-properties.ts";
import { demand } from "./subject.ts";
import type { Case, OrderSubject, TimerUse, Watcher } from "./subject.ts";

/** While a leader is reachable, one in so many patient timers fires. */
const IMPATIENCE = 12;
/** The maximal number of times that each node is made the leader until every node has delivered. */
const ROUNDS_MAX = 24;
/** Far more messages than a small cluster needs to come to rest. */
const MESSAGES_MAX = 5_000;

export class Simulation<S extends Signature> {
  /** How often each message has arrived, and each output was made. */
  readonly sights: Map<string, number> = new Map<string, number>();
  /** The messages that a partition has stopped. */
  readonly lost: Envelope<S>[] = [];
  readonly #subject: OrderSubject<S>;
  /** Null if the watcher checks these properties itself. */
  readonly #properties: LogProperties<S> | null;
  readonly #watcher: Watcher<S>;
  readonly #clients: Clients<S>;
  readonly #cluster: Cluster<S>;
  /** One side of the partition; empty if there is none. */
  #side: readonly NodeId[] = [];

  constructor({ subject, members }: Case<S>) {
    // The first nodes start before the cluster is there.
    const nodes = (): readonly Node<S>[] => this.#cluster?.nodes ?? [];
    this.#subject = subject;
    this.#watcher = subject.watch(nodes, subject.protocol);
    this.#properties = this.#watcher.commitIndex === undefined ? new LogProperties(subject.view, nodes) : null;
    this.#clients = new Clients(() => this.commitIndex);
    this.#cluster = new Cluster(this.#watched(members.map(({ id, config }) => [id, config] as const)), members);
  }

  get cluster(): Cluster<S> {
    return this.#cluster;
  }

  /** The highest index that any node has committed. */
  get commitIndex(): number {
    return this.#watcher.commitIndex?.() ?? this.#properties?.commitIndex ?? 0;
  }

  /** The number of commands that any node has delivered. */
  get ordered(): number {
    return this.#clients.ordered;
  }

  /** @throws Error that begins with the name of a property, if one does not hold */
  act(event: OrderEvent<S>): void {
    switch (event.type) {
      case "flow":
        this.#flow(event.count, event.shuffle, event.bounce);
        break;
      case "fire":
        this.#fire(event.timer, event.which, event.count);
        break;
      case "partition":
        this.#side = event.side;
        break;
      case "heal":
        this.#side = [];
        break;
      case "ask":
        this.#ask(event.which, event.request);
        break;
      case "deliver":
      case "persist":
      case "flush":
      case "start":
      case "duplicate":
      case "lose":
      case "crash":
        perform(this.#cluster, event);
    }
    this.#cut();
    this.hear();
  }

  /**
   * From now on every message arrives and every node runs. One node after the other tries to lead, as long as there is no
   * leader that gets a command to all nodes.
   *
   * @throws Error if none does
   */
  recover(): void {
    this.#side = [];
    for (const { id } of this.#cluster.nodes) this.#cluster.start(id);
    this.settle();
    for (let round = 0; round < ROUNDS_MAX; round++) {
      for (const { id } of this.#cluster.nodes) {
        for (const [timer, { kind }] of this.#timers()) {
          if (kind !== "patient") for (const node of this.#cluster.nodes) this.fireAt(node.id, timer);
        }
        this.settle();
        const leader = this.#latestLeader();
        if (leader === undefined) {
          this.#cluster.input(id, this.#subject.elect);
          this.settle();
          continue;
        }
        const before = this.#clients.ordered;
        this.request(leader.id, { type: "broadcast", count: 1 });
        this.settle();
        const { ordered } = this.#clients;
        if (ordered > before && this.#cluster.nodes.every((node) => this.#clients.applied(node.id) === ordered)) return;
      }
    }
    demand(false, "progress", `no command reaches all nodes in ${ROUNDS_MAX} rounds without faults`);
  }

  /**
   * All disks write, and all messages arrive in order, until only timers are left or `isOver` is true.
   *
   * @returns the messages that arrived
   * @throws Error if the nodes never come to rest
   */
  settle(isOver: () => boolean = () => false): readonly Envelope<S>[] {
    const arrived: Envelope<S>[] = [];
    while (arrived.length < MESSAGES_MAX) {
      if (isOver()) return arrived;
      this.write();
      this.#cut();
      const [next] = this.#cluster.inFlight;
      if (next !== undefined) {
        this.#deliver(next);
        arrived.push(next);
      } else if (this.#cluster.nodes.every(({ life }) => life === null || life.unwritten.length === 0)) {
        this.hear();
        return arrived;
      }
    }
    throw new Error("comesToRest does not hold: the nodes send to each other without end.");
  }

  /** Checks the outputs that are new. */
  hear(): void {
    this.#clients.hear(this.#cluster.outputs);
  }

  /** All disks write. */
  write(): void {
    for (const { id, life } of this.#cluster.nodes) {
      if (life !== null && life.unwritten.length > 0) this.#cluster.persist(id, life.unwritten.length);
    }
  }

  #deliver(envelope: Envelope<S>): void {
    this.#cluster.remove(envelope);
    this.#cluster.deliver(envelope);
  }

  #timers(): readonly (readonly [S["timer"], TimerUse])[] {
    return Object.entries<TimerUse>(this.#subject.timers);
  }

  /** Fires a timer, if it runs. */
  fireAt(id: NodeId, timer: S["timer"]): void {
    const node = this.#cluster.nodes.find((other) => other.id === id);
    if (node?.life?.timers.includes(timer)) this.#cluster.input(id, { type: "timeout", timer });
  }

  #flow(count: number, shuffle: number, bounce: number): void {
    for (const [timer, { kind }] of this.#timers()) {
      if (kind === "heartbeat") for (const { id } of this.#cluster.nodes) this.fireAt(id, timer);
    }
    for (let delivered = 0; delivered < count; delivered++) {
      this.write();
      this.#cut();
      const next = choose(this.#cluster.inFlight, shuffle * (delivered + 1));
      if (next === undefined) return;
      this.#watcher.onArrival?.(next, count + delivered);
      this.#deliver(next);
      if (bounce > 0 && delivered % bounce === bounce - 1) this.#bounce(next.to);
    }
  }

  #fire(timer: S["timer"], which: number, count: number): void {
    const { kind } = this.#subject.timers[timer];
    const running = this.#cluster.nodes.filter(({ life }) => life?.timers.includes(timer));
    const isPatient = kind === "patient" && which % IMPATIENCE !== 0;
    const candidates = isPatient ? running.filter((node) => !this.#hasLeader(node)) : running;
    const first = candidates.length === 0 ? 0 : which % candidates.length;
    const firing = kind === "clock" ? running : candidates.slice(first, first + count);
    for (const { id } of firing) this.#cluster.input(id, { type: "timeout", timer });
  }

  /** Whether the node can reach a leader. */
  #hasLeader({ id }: { readonly id: NodeId }): boolean {
    return this.#leaders.some((leader) => !this.#isCut(leader.id, id));
  }

  /** Leaders crash by other events. If they also crashed this often, little would be committed. */
  #bounce(id: NodeId): void {
    if (this.#leaders.some((leader) => leader.id === id)) return;
    this.#cluster.persist(id, Infinity);
    this.#cluster.crash(id);
    this.#cluster.start(id);
  }

  get #leaders(): readonly Node<S>[] {
    return this.#cluster.nodes.filter(({ life }) => life !== null && this.#subject.view.isLeader(life.memory));
  }

  #latestLeader(): Node<S> | undefined {
    const epochOf = ({ life, disk }: Node<S>): number => this.#subject.view.epoch(life?.memory.durable ?? disk);
    return [...this.#leaders].sort((a, b) => epochOf(b) - epochOf(a))[0];
  }

  /** Loses messages that cross the partition. */
  #cut(): void {
    const crossing = this.#cluster.inFlight.filter(({ from, to }) => this.#isCut(from, to));
    for (const envelope of crossing) this.#cluster.remove(envelope);
    this.lost.push(...crossing);
  }

  #isCut(a: NodeId, b: NodeId): boolean {
    return this.#side.includes(a) !== this.#side.includes(b);
  }

  #ask(which: number, request: Asked<S>): void {
    const running = this.#cluster.nodes.filter(({ life }) => life !== null);
    const leaders = this.#leaders;
    const node = choose(which % 4 === 0 || leaders.length === 0 ? running : leaders, which);
    if (node !== undefined) this.request(node.id, request);
  }

  /** Sends a request to a node. */
  request(id: NodeId, asked: Asked<S>): void {
    const request = isCommon(asked) ? this.#subject.request(this.#clients.fillIn(id, asked)) : asked;
    this.#cluster.input(id, { type: "request", request });
  }

  /** The protocol's functions, with checks of their results. A configuration identifies its node. */
  #watched(members: readonly (readonly [NodeId, S["config"]])[]): Calls<S> {
    const { protocol, view } = this.#subject;
    const acknowledged = new Acknowledged(view);
    const delivered = this.#subject.mayLoseDelivered === true ? null : new Delivered<S>();
    const idOf = (config: S["config"]): NodeId => {
      const [id] = members.find(([, own]) => own === config) ?? [];
      if (id === undefined) throw new Error("This configuration belongs to no node.");
      return id;
    };
    return {
      initial: (config) => protocol.initial(config),
      start: (config, durable) => {
        this.#count("starts");
        const step = protocol.start(config, durable);
        this.#properties?.start(idOf(config), config, durable, step.state);
        this.#watcher.onStart?.(config, step);
        delivered?.onLog(idOf(config), view.log(step.state.durable), this.#cluster?.outputs ?? []);
        this.#see(null, null, step);
        return step;
      },
      step: (config, state, input, timers) => {
        const step = protocol.step(config, state, input);
        this.#see(state, input, step);
        // The promises of this protocol alone come first, since it is closer to the cause of a failure.
        this.#watcher.onStep?.(config, state, input, step, timers);
        this.#properties?.step(idOf(config), config, state, step.state);
        demand(keepsCommitted(view, state, step.state), "committedStays", `${idOf(config)} changes a committed entry`);
        acknowledged.onStep(idOf(config), step.state, this.#cluster?.nodes ?? []);
        const log = view.log(step.state.durable);
        if (log !== view.log(state.durable)) delivered?.onLog(idOf(config), log, this.#cluster?.outputs ?? []);
        return step;
      },
    };
  }

  #see(before: State<S> | null, input: Input<S> | null, { state, effects }: Step<S>): void {
    const { isLeader } = this.#subject.view;
    if (input?.type === "receive") this.#count(input.message.type);
    const hasLed = before !== null && isLeader(before);
    if (!hasLed && isLeader(state)) this.#count("leaders");
    if (hasLed && !isLeader(state)) this.#count("leaders that stepped down");
    for (const sight of before === null ? [] : (this.#watcher.sightsIn?.(before, { state, effects }) ?? [])) {
      this.#count(sight);
    }
    for (const effect of effects) if (effect.type === "output") this.#count(effect.output.type);
  }

  #count(sight: string): void {
    this.sights.set(sight, (this.sights.get(sight) ?? 0) + 1);
  }
}

/** Whether a request has parts that `Clients` fills in. */
function isCommon<S extends Signature>(asked: Asked<S>): asked is CommonAsked {
  return asked.type === "broadcast" || asked.type === "read" || asked.type === "compact";
}
