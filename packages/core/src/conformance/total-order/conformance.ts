/**
 * The promises of total order broadcast as checks that need only the common interface, so that they also work for protocols
 * outside this package. Those of this package have more thorough runs, see `runs.ts`, which know their logs and leaders.
 */

import * as fc from "fast-check";
import type { Input, NodeId, Signature } from "../../protocol.ts";
import type { TotalOrderProtocol, TotalOrderView } from "../../total-order/index.ts";
import { Cluster } from "../cluster.ts";
import type { Calls, Member, Node } from "../cluster.ts";
import type { Check, Subject } from "../conformance.ts";
import { arbitraryAction, arbitraryEvent, arbitrarySchedule, arbitraryWhich, choose, perform } from "../schedule.ts";
import type { Action } from "../schedule.ts";
import { assertProperty } from "../two-versions.ts";
import { Clients } from "./clients.ts";
import type { CommonAsked } from "./events.ts";
import { demand } from "./subject.ts";

/** A total order broadcast protocol with its clusters. A `Subject` of the conformance suite has this form too. */
export type TotalOrderSubject<S extends Signature> = Pick<Subject<S>, "clusters"> & {
  readonly protocol: TotalOrderProtocol<S>;
  /**
   * Requests besides the common ones, such as one for another leader. None may change the members, since every node of the cluster
   * is expected to deliver. Common ones have no effect: they are made here, with commands that can be told apart.
   */
  requests?(nodes: readonly NodeId[]): fc.Arbitrary<S["request"]>;
};

/**
 * An event, besides single actions, with which little would be delivered.
 *
 * - flow: all disks write, and up to `count` messages arrive, the oldest first, or in any order unless `shuffle` is 0. After each
 *   `bounce` of them, if that is not 0, the receiver crashes once it has answered, and restarts
 * - fire: the timers of `count` nodes fire before any message arrives
 * - ask: each node gets a request that `Clients` fills in, since perhaps only one accepts it
 */
type Event<S extends Signature> =
  | Action<S>
  | { readonly type: "flow"; readonly count: number; readonly shuffle: number; readonly bounce: number }
  | { readonly type: "fire"; readonly which: number; readonly count: number }
  | { readonly type: "ask"; readonly request: CommonAsked };

type Case<S extends Signature> = { readonly members: readonly Member<S>[]; readonly events: readonly Event<S>[] };

const EVENTS_MAX = 200;
/** How often each node has its turn until new commands must have reached all nodes, and how often its timers fire in each turn. */
const ROUNDS_MAX = 30;
const TIMES = 3;

/** The checks of total order broadcast, to run beside those of `conformance`. */
export function totalOrderConformance<S extends Signature>(subject: TotalOrderSubject<S>): readonly Check[] {
  const check =
    (isRecovered: boolean) =>
    (parameters: fc.Parameters<unknown> = {}) => {
      const property = fc.property(casesOf(subject), ({ members, events }) => {
        const run = new Run(subject.protocol, members);
        for (const event of events) run.act(event);
        if (isRecovered) run.recover();
      });
      return assertProperty(property, parameters);
    };
  return [
    {
      name: "totalOrder",
      says: "All nodes deliver the same commands in the same order, and reads see all that was delivered before.",
      check: check(false),
    },
    {
      name: "progress",
      says: "Once all nodes run and all messages arrive, commands reach every node, and reads are answered.",
      check: check(true),
    },
  ];
}

function casesOf<S extends Signature>(subject: TotalOrderSubject<S>): fc.Arbitrary<Case<S>> {
  const which = arbitraryWhich();
  const flow = fc.record({
    type: fc.constant("flow" as const),
    count: fc.integer({ min: 1, max: 40 }),
    shuffle: fc.oneof(fc.constant(0), which),
    bounce: fc.constantFrom(0, 0, 1, 2, 3),
  });
  const asked: fc.Arbitrary<CommonAsked> = fc.oneof(
    {
      arbitrary: fc.record({ type: fc.constant("broadcast" as const), count: fc.integer({ min: 1, max: 5 }) }),
      weight: 6,
    },
    { arbitrary: fc.constant({ type: "read" as const }), weight: 3 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), keep: fc.nat(5) }), weight: 1 },
  );
  const events: readonly fc.WeightedArbitrary<Event<S>>[] = [
    { arbitrary: flow, weight: 10 },
    { arbitrary: fc.record({ type: fc.constant("ask" as const), request: asked }), weight: 10 },
    {
      arbitrary: fc.record({ type: fc.constant("fire" as const), which, count: fc.integer({ min: 1, max: 3 }) }),
      weight: 3,
    },
  ];
  return subject.clusters.chain((members) => {
    const own = subject.requests?.(members.map(({ id }) => id));
    const action = own === undefined ? arbitraryEvent<S>() : arbitraryAction<S>(own);
    const event = fc.oneof(...events, { arbitrary: action, weight: 18 });
    return fc.record({ members: fc.constant(members), events: fc.noBias(arbitrarySchedule(event, EVENTS_MAX)) });
  });
}

const COMMON: { readonly [T in CommonAsked["type"]]: true } = { broadcast: true, read: true, compact: true };

/** A cluster and its clients. */
class Run<S extends Signature> {
  readonly #cluster: Cluster<TotalOrderView<S>>;
  readonly #clients: Clients<TotalOrderView<S>>;

  constructor(protocol: TotalOrderProtocol<S>, members: readonly Member<S>[]) {
    const calls: Calls<TotalOrderView<S>> = {
      initial: (config) => protocol.initial(config),
      start: (config, durable) => protocol.start(config, durable),
      step: (config, { durable, volatile }, input) => protocol.step(config, { durable, volatile }, input),
    };
    this.#clients = new Clients(() => this.#clients.delivered);
    this.#cluster = new Cluster<TotalOrderView<S>>(
      calls,
      members.map(({ id, config }) => ({ id, config })),
    );
  }

  /** @throws Error that begins with the name of a property, if one does not hold */
  act(event: Event<S>): void {
    switch (event.type) {
      case "flow":
        this.#flow(event);
        break;
      case "fire":
        this.#fire(event);
        break;
      case "ask":
        for (const { id } of this.#cluster.nodes) this.#ask(id, event.request);
        break;
      case "request":
        if (!Object.hasOwn(COMMON, event.request.type)) perform(this.#cluster, event);
        break;
      case "deliver":
      case "duplicate":
      case "lose":
      case "persist":
      case "flush":
      case "timeout":
      case "crash":
      case "start":
        perform(this.#cluster, event);
    }
    this.#clients.hear(this.#cluster.outputs);
  }

  /**
   * From now on every message arrives and every node runs. In turn, each node's timers fire several times, since a node that has
   * become the leader may tell the others only by the next timer. In between all nodes are asked, since perhaps only one accepts.
   */
  recover(): void {
    this.#settle();
    const ids = this.#cluster.nodes.map(({ id }) => id);
    const since = this.#clients.asked;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      for (const id of ids) {
        for (let time = 0; time < TIMES; time++) {
          for (const node of ids) {
            this.#ask(node, { type: "broadcast", count: 2 });
            this.#ask(node, { type: "read" });
          }
          this.#settle();
          this.#fireTimers(id, () => this.#settle());
          if (this.#clients.unserved(ids, since) === null) return;
        }
      }
    }
    demand(false, "progress", `${this.#clients.unserved(ids, since)} in ${ROUNDS_MAX} rounds without faults`);
  }

  /** Fires the timers that run now at a node, unless one of them stops another. */
  #fireTimers(id: NodeId, onFired: () => void = () => {}): void {
    const running = (): readonly S["timer"][] => this.#node(id)?.life?.timers ?? [];
    for (const timer of running()) {
      if (!running().includes(timer)) continue;
      this.#input(id, { type: "timeout", timer });
      onFired();
    }
  }

  #settle(): void {
    this.#cluster.settle();
    this.#clients.hear(this.#cluster.outputs);
  }

  #ask(id: NodeId, asked: CommonAsked): void {
    const request = this.#clients.fillIn(id, asked);
    // Protocols may rely on this: only what a node has delivered is compacted.
    if (request.type === "compact" && !this.#clients.hasDelivered(id, this.#node(id)?.starts ?? 0, request.index))
      return;
    this.#input(id, { type: "request", request });
  }

  #node(id: NodeId): Node<TotalOrderView<S>> | undefined {
    return this.#cluster.nodes.find((node) => node.id === id);
  }

  #input(id: NodeId, input: Input<TotalOrderView<S>>): void {
    this.#cluster.input(id, input);
  }

  #fire({ which, count }: Extract<Event<S>, { readonly type: "fire" }>): void {
    const { nodes } = this.#cluster;
    const first = which % nodes.length;
    for (const { id } of [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, count)) this.#fireTimers(id);
  }

  #flow({ count, shuffle, bounce }: Extract<Event<S>, { readonly type: "flow" }>): void {
    for (let delivered = 0; delivered <= count; delivered++) {
      for (const { id } of this.#cluster.nodes) this.#cluster.persist(id, Infinity);
      const next = choose(this.#cluster.inFlight, shuffle * (delivered + 1));
      if (next === undefined || delivered === count) return;
      this.#cluster.remove(next);
      this.#cluster.deliver(next);
      if (bounce > 0 && delivered % bounce === bounce - 1) this.#bounce(next.to);
    }
  }

  #bounce(id: NodeId): void {
    this.#cluster.persist(id, Infinity);
    this.#cluster.crash(id);
    this.#cluster.start(id);
  }
}
