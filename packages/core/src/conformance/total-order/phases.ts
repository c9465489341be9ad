/**
 * Random runs in phases. In each phase some nodes elect a leader, which gets requests, and often reaches the others with only a few
 * messages. So logs differ, replaced leaders go on, and nodes stay in the middle of an exchange for long. The runs of `runs.ts` rarely
 * get there: their messages soon arrive or are lost. After the last phase all faults stop: see `phases-ending.ts`.
 */

import * as fc from "fast-check";
import type { NodeId, Signature, State } from "../../protocol.ts";
import type { Envelope } from "../cluster.ts";
import { shortFailure } from "../random-runs.ts";
import type { Tries } from "../random-runs.ts";
import { arbitraryWhich, choose } from "../schedule.ts";
import { keepsCommitted } from "./committed.ts";
import type { Asked } from "./events.ts";
import { Ending, nextRandom } from "./phases-ending.ts";
import type { PhaseCase } from "./phases-ending.ts";
import type { Simulation } from "./simulation.ts";
import type { Case, OrderSubject, TimerUse } from "./subject.ts";

type Phase<S extends Signature> = {
  /** The first `size` of these nodes are the side that elects a leader, unless it has one. */
  readonly nodes: readonly NodeId[];
  readonly size: number;
  /** Whether all messages reach these nodes after the election too. */
  readonly isStable: boolean;
  readonly requests: readonly Asked<S>[];
  /** The probability of each fault in percent. */
  readonly faults: Faults;
  /** The seed of all other choices. */
  readonly seed: number;
};

type Faults = Readonly<
  Record<"delay" | "reorder" | "replay" | "crash" | "slowDisk" | "timeout" | "restart" | "compact", number>
>;

const PHASES = 12;
const ELECTIONS_MAX = 6;
/** An exchange is cut off after so many messages. */
const MESSAGES_MAX = 200;
/** So many delayed messages are kept for each node. */
const DELAYED_MAX = 40;
/** The probabilities that are the same in all runs. */
const PERCENT = {
  stable: 30,
  /** The side does not include the last leader. */
  replace: 90,
  /** The leader of an unstable phase gets more requests than one broadcast. */
  askUnstable: 20,
  /** Messages arrive between two requests. */
  exchange: 70,
  /** A node that gets only a few messages of an unstable phase does not get the next one. */
  skip: 50,
  heal: 70,
  /** A delayed message reaches a node that restarts before a phase. */
  late: 20,
};
/** The choices of how many messages a node gets: after the election of an unstable phase, and at the end of a stable one. */
const ALLOWED = { side: [0, 0, 0, 0, 1, Infinity], others: [0, 1, 1, 1, 2, Infinity], healed: [2, 4, Infinity] };

/**
 * Each run has a seed of its own, so that a failure can be repeated without the runs before it.
 *
 * @returns the number of commands that all runs have delivered before their endings
 * @throws Error with that seed, the property that does not hold, and a few phases that show it
 */
export async function demandInPhases<S extends Signature>(
  cases: fc.Arbitrary<PhaseCase<S>>,
  { runs, seed: given }: Tries,
): Promise<number> {
  const plans = fc.noBias(cases.chain((of) => arbitraryPhases(of).map((phases) => ({ of, phases }))));
  const [first = 0] = given === null ? await fc.sample(fc.noBias(fc.nat()), { numRuns: 1 }) : [given];
  let ordered = 0;
  for (let seed = first; seed < first + runs; seed++) {
    for (const { of, phases } of await fc.sample(plans, { seed, numRuns: 1 })) {
      try {
        ordered += runPhases(of, phases);
      } catch {
        throw shortFailure(phases, (some) => runPhases(of, some), seed);
      }
    }
  }
  return ordered;
}

/** The phases of one run. Each run has only some kinds of faults, since one kind often undoes the effect of another. */
function arbitraryPhases<S extends Signature>({ subject, members }: Case<S>): fc.Arbitrary<readonly Phase<S>[]> {
  const nodes = members.map(({ id }) => id);
  const majority = Math.floor(nodes.length / 2) + 1;
  const size = fc.constantFrom(0, 0, 0, 0, 0, 0, 1, 2).map((more) => majority + more);
  const request = fc.oneof<fc.WeightedArbitrary<Asked<S>>[]>(
    { arbitrary: fc.constantFrom(1, 1, 2, 3).map((count) => ({ type: "broadcast", count })), weight: 12 },
    { arbitrary: fc.constantFrom(0, 0, 1, 2).map((keep) => ({ type: "compact", keep })), weight: 10 },
    { arbitrary: fc.constant({ type: "read" }), weight: 2 },
    ...subject.ownRequests(nodes),
  );
  const requests = fc.array(request, { minLength: 4, maxLength: 5 });
  const rate = (most: number) => fc.constantFrom(0, 0, 0, most / 5, most);
  const rates = {
    delay: rate(20),
    reorder: rate(100),
    replay: rate(20),
    crash: rate(5),
    slowDisk: rate(80),
    timeout: rate(10),
    restart: fc.constant(0),
    compact: fc.constant(0),
  };
  // Mistakes about the content of a disk need several faults at once.
  const ofDisks = {
    replay: fc.constantFrom(0, 10, 40),
    crash: fc.constantFrom(0, 1, 3, 8),
    slowDisk: fc.constantFrom(0, 80, 100, 100),
    restart: fc.constant(40),
    compact: fc.constantFrom(0, 10, 30),
  };
  const faults = fc.oneof(
    { arbitrary: fc.record(rates), weight: 2 },
    { arbitrary: fc.record({ ...rates, ...ofDisks }), weight: 1 },
  );
  const phase = fc.record({
    nodes: fc.shuffledSubarray(nodes, { minLength: nodes.length }),
    size,
    isStable: fc.nat(99).map((n) => n < PERCENT.stable),
    requests,
    seed: arbitraryWhich(),
  });
  const run = fc.tuple(faults, fc.array(phase, { minLength: PHASES, maxLength: PHASES }));
  return fc.noBias(run.map(([chosen, phases]) => phases.map((each) => ({ ...each, faults: chosen }))));
}

/** @throws Error that begins with the name of a property, if one does not hold */
function runPhases<S extends Signature>(of: PhaseCase<S>, phases: readonly Phase<S>[]): number {
  const ending = new Ending(of);
  const { simulation } = ending;
  const delayed = new Map<NodeId, readonly Envelope<S>[]>();
  for (const phase of phases) new PhaseRun(of.subject, simulation, delayed, phase).run();
  const { ordered } = simulation;
  // In one of four runs the delayed messages arrive now. Otherwise they are lost.
  const late = (phases.at(-1)?.seed ?? 0) % 4 === 0 ? [...delayed.values()].flat() : [];
  for (const envelope of late) simulation.cluster.deliver(envelope);
  ending.demandProgress();
  return ordered;
}

class PhaseRun<S extends Signature> {
  readonly #subject: OrderSubject<S>;
  readonly #simulation: Simulation<S>;
  /** The messages that have not arrived, also those of earlier phases, by receiver. */
  readonly #delayed: Map<NodeId, readonly Envelope<S>[]>;
  readonly #phase: Phase<S>;
  /** How many more messages each node receives. */
  readonly #allowed = new Map<NodeId, number>();
  readonly #side: readonly NodeId[];
  #random: number;

  constructor(
    subject: OrderSubject<S>,
    simulation: Simulation<S>,
    delayed: Map<NodeId, readonly Envelope<S>[]>,
    phase: Phase<S>,
  ) {
    this.#subject = subject;
    this.#simulation = simulation;
    this.#delayed = delayed;
    this.#phase = phase;
    this.#random = phase.seed + 1;
    const replaced = this.#happens(PERCENT.replace) ? this.#leader(phase.nodes) : undefined;
    this.#side = phase.nodes.filter((id) => id !== replaced).slice(0, phase.size);
  }

  run(): void {
    const { isStable, requests } = this.#phase;
    const side = this.#side;
    for (const id of side) this.#allowed.set(id, Infinity);
    for (const id of this.#phase.nodes) if (this.#happens(this.#phase.faults.restart)) this.#restart(id);
    this.#elect();
    // Without a leader any node will do: some protocols begin an election only when they have a request.
    const leader = this.#leader(side) ?? this.#choose(side);
    if (leader === undefined) return;
    for (const { id } of this.#simulation.cluster.nodes) {
      const few = isStable ? 0 : (this.#choose(side.includes(id) ? ALLOWED.side : ALLOWED.others) ?? 0);
      this.#allowed.set(id, id === leader || (isStable && side.includes(id)) ? Infinity : few);
    }
    if (isStable) {
      this.#fire(leader, "heartbeat");
      this.#exchange();
    } else this.#simulation.request(leader, { type: "broadcast", count: 1 });
    for (const request of isStable || this.#happens(PERCENT.askUnstable) ? requests : []) {
      const isForAll = request.type === "compact" || request.type === "read";
      for (const id of isForAll ? side : [leader]) this.#simulation.request(id, request);
      if (this.#happens(PERCENT.exchange)) this.#exchange();
    }
    this.#exchange();
    if (isStable && this.#happens(PERCENT.heal)) this.#heal();
  }

  #restart(id: NodeId): void {
    this.#simulation.cluster.crash(id);
    this.#simulation.cluster.start(id);
    for (const envelope of this.#delayed.get(id) ?? []) if (this.#happens(PERCENT.late)) this.#deliver(envelope);
  }

  /** The other nodes hear from the side, and begin to catch up. */
  #heal(): void {
    for (const id of this.#phase.nodes)
      if (!this.#side.includes(id)) this.#allowed.set(id, this.#choose(ALLOWED.healed) ?? 0);
    for (const id of this.#side) this.#fire(id, "heartbeat");
    this.#exchange();
  }

  /** Timers fire until the side has a leader. Its first messages are still in flight then. */
  #elect(): void {
    const side = this.#side;
    const isOver = (): boolean => this.#leader(side) !== undefined;
    for (let tries = 0; tries < ELECTIONS_MAX && !isOver(); tries++) {
      for (const { id } of this.#simulation.cluster.nodes) this.#fire(id, "clock");
      const id = this.#choose(side);
      if (id === undefined) return;
      if (tries > 1) for (const other of side) this.#fire(other, this.#choose(["heartbeat", "patient", "plain"]));
      if (this.#subject.elect.type === "request") this.#simulation.cluster.input(id, this.#subject.elect);
      this.#fire(id, "patient");
      this.#exchange(isOver);
    }
  }

  /** The leader of the latest epoch that the side knows, if it is on that side. */
  #leader(side: readonly NodeId[]): NodeId | undefined {
    const { epoch, isLeader } = this.#subject.view;
    const epochOf = (id: NodeId): number => epoch(this.#node(id).memory.durable);
    return side.find((id) => isLeader(this.#node(id).memory) && side.every((other) => epochOf(other) <= epochOf(id)));
  }

  #exchange(isOver: () => boolean = () => false): void {
    const { cluster } = this.#simulation;
    const { faults } = this.#phase;
    for (let count = 0; count < MESSAGES_MAX; count++) {
      if (cluster.inFlight.length === 0) this.#write(isOver);
      const next = this.#happens(faults.reorder) ? this.#choose(cluster.inFlight) : cluster.inFlight[0];
      if (next === undefined || isOver()) break;
      cluster.remove(next);
      const allowed = this.#allowed.get(next.to) ?? 0;
      if (allowed === 0 || this.#happens(allowed === Infinity || this.#phase.isStable ? faults.delay : PERCENT.skip)) {
        this.#delay(next);
      } else {
        this.#allowed.set(next.to, allowed - 1);
        if (this.#happens(faults.compact)) this.#compact(next.to);
        this.#deliver(next);
        this.#disturb(next);
      }
    }
    this.#simulation.hear();
  }

  /** Slow disks write single steps, and only until a message leaves. So `persisted` often has an earlier state than the memory. */
  #write(isOver: () => boolean): void {
    const { cluster } = this.#simulation;
    if (!this.#happens(this.#phase.faults.slowDisk)) return this.#simulation.write();
    while (cluster.inFlight.length === 0 && !isOver()) {
      const node = this.#choose(cluster.nodes.filter(({ life }) => life !== null && life.unwritten.length > 0));
      if (node === undefined) return;
      cluster.persist(node.id);
    }
  }

  /** A compaction is a write that can come between any two messages. */
  #compact(id: NodeId): void {
    this.#simulation.hear();
    this.#simulation.request(id, { type: "compact", keep: this.#next() % 3 });
  }

  #delay(envelope: Envelope<S>): void {
    this.#delayed.set(envelope.to, [...(this.#delayed.get(envelope.to) ?? []).slice(1 - DELAYED_MAX), envelope]);
  }

  /** A delayed message may do harm for one step only. Steps are pure, so all are tried when a node commits, and a harmful one arrives. */
  #deliver(envelope: Envelope<S>): void {
    const { protocol, view } = this.#subject;
    const { cluster } = this.#simulation;
    const before = view.commitIndex(this.#node(envelope.to).memory);
    cluster.deliver(envelope);
    const { config, memory } = this.#node(envelope.to);
    if (view.commitIndex(memory) === before) return;
    const harmful = this.#delayed.get(envelope.to)?.find(({ from, message }) => {
      return !keepsCommitted(view, memory, protocol.step(config, memory, { type: "receive", from, message }).state);
    });
    if (harmful !== undefined) cluster.deliver(harmful);
  }

  /** The faults at a node that has just received a message. */
  #disturb(envelope: Envelope<S>): void {
    const { cluster } = this.#simulation;
    const { faults } = this.#phase;
    const { to } = envelope;
    if (this.#happens(faults.replay)) {
      this.#delay(envelope);
      this.#deliver(this.#choose(this.#delayed.get(to) ?? []) ?? envelope);
    }
    if (this.#happens(faults.timeout)) this.#fire(to, this.#choose(["heartbeat", "heartbeat", "patient", "plain"]));
    cluster.persist(to, this.#happens(faults.slowDisk) ? this.#choose([0, 0, 1]) : Infinity);
    if (this.#happens(faults.crash)) {
      cluster.crash(to);
      cluster.start(to);
    }
  }

  #fire(id: NodeId, kind: TimerUse["kind"] | undefined): void {
    for (const [timer, use] of Object.entries<TimerUse>(this.#subject.timers)) {
      if (use.kind === kind) this.#simulation.fireAt(id, timer);
    }
  }

  #node(id: NodeId): { readonly config: S["config"]; readonly memory: State<S> } {
    const node = this.#simulation.cluster.nodes.find((each) => each.id === id);
    if (node === undefined || node.life === null) throw new Error(`Node ${id} does not run.`);
    return { config: node.config, memory: node.life.memory };
  }

  #happens(percent: number): boolean {
    return this.#next() % 100 < percent;
  }

  #choose<const T>(items: readonly T[]): T | undefined {
    return choose(items, this.#next());
  }

  #next(): number {
    this.#random = nextRandom(this.#random);
    return this.#random;
  }
}
