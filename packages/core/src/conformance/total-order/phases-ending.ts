/**
 * The ending of a run in phases: all faults stop, and a new command has to reach every member. Time passes in heartbeats, and a timer
 * fires only when its time is over. So a node that waits for ever, since messages restart its timer, is found too.
 */

import type { Plain } from "../../plain/plain.ts";
import type { NodeId, Signature, State } from "../../protocol.ts";
import { isTotalOrderOutput } from "../../total-order/index.ts";
import { choose } from "../schedule.ts";
import { Simulation } from "./simulation.ts";
import { demand } from "./subject.ts";
import type { Case, OrderSubject } from "./subject.ts";

export type PhaseCase<S extends Signature> = Case<S> & {
  /** The other members, as the leader with this state knows them. Default: all nodes. */
  readonly followersOf?: (leader: State<S>) => readonly NodeId[];
};

const HEARTBEATS_MAX = 300;
/** The lengths of all timers but heartbeats and clocks, in heartbeats. */
const LENGTHS = [4, 5, 6, 7, 8];
/** If only an operator can replace the leader, it does so after this many heartbeats without progress. */
const FAILOVER_AFTER = 20;

/** The generator of Park and Miller. */
export function nextRandom(last: number): number {
  return (last * 48_271) % 2_147_483_647;
}

/** Watches the timers and the commands of a simulation from its start, to end it later. */
export class Ending<S extends Signature> {
  readonly simulation: Simulation<S>;
  readonly #of: PhaseCase<S>;
  /** The heartbeat at which each timer fires, by its node's configuration. */
  readonly #due = new Map<S["config"], Map<S["timer"], number>>();
  #lastCommand: Plain | undefined;
  #now = 0;
  #random = 1;

  constructor(of: PhaseCase<S>) {
    const { subject, members } = of;
    const step: OrderSubject<S>["protocol"]["step"] = (config, state, input) => {
      const next = subject.protocol.step(config, state, input);
      for (const effect of next.effects) if (effect.type === "setTimer") this.#set(config, effect.timer);
      return next;
    };
    const request: OrderSubject<S>["request"] = (asked) => {
      if (asked.type === "broadcast") this.#lastCommand = asked.commands.at(-1);
      return subject.request(asked);
    };
    this.#of = of;
    this.simulation = new Simulation({
      members,
      subject: { ...subject, request, protocol: { ...subject.protocol, step } },
    });
  }

  /** @throws Error that begins with the name of a property, if one does not hold */
  demandProgress(): void {
    const { simulation } = this;
    const { elect } = this.#of.subject;
    for (const { config } of this.#of.members) this.#due.set(config, new Map());
    simulation.settle();
    for (this.#now = 1; this.#now <= HEARTBEATS_MAX; this.#now++) {
      this.#fireDue();
      const { id } = choose(this.#of.members, this.#next()) ?? {};
      if (id === undefined || this.#reachesAll(id)) return;
      if (elect.type === "request" && this.#now % FAILOVER_AFTER === 0) simulation.cluster.input(id, elect);
    }
    demand(false, "progress", `no new command reaches all members in ${HEARTBEATS_MAX} heartbeats without faults`);
  }

  #set(config: S["config"], timer: S["timer"]): void {
    const { kind } = this.#of.subject.timers[timer];
    const length = kind === "heartbeat" || kind === "clock" ? 1 : (choose(LENGTHS, this.#next()) ?? 1);
    this.#due.get(config)?.set(timer, this.#now + length);
  }

  #fireDue(): void {
    for (const { id, config, life } of this.simulation.cluster.nodes) {
      const due = this.#due.get(config);
      for (const timer of life?.timers ?? []) {
        if (due?.has(timer) !== true) this.#set(config, timer);
        if ((due?.get(timer) ?? 0) <= this.#now) this.simulation.fireAt(id, timer);
      }
    }
    this.simulation.settle();
  }

  /** Broadcasts a command at the latest leader. Without one it asks `other`: some protocols only elect when they have a request. */
  #reachesAll(other: NodeId): boolean {
    const { cluster } = this.simulation;
    const { epoch, isLeader } = this.#of.subject.view;
    const leaders = cluster.nodes.filter(({ life }) => life !== null && isLeader(life.memory));
    const [leader] = leaders.sort((a, b) => epoch(b.disk) - epoch(a.disk));
    const followers = leader?.life ? this.#of.followersOf?.(leader.life.memory) : undefined;
    const asked = leader?.id ?? other;
    const heard = cluster.outputs.length;
    this.simulation.request(asked, { type: "broadcast", count: 1 });
    this.simulation.settle();
    const deliveries = cluster.outputs.slice(heard).filter(({ output }) => {
      return isTotalOrderOutput(output) && output.type === "deliver" && output.command === this.#lastCommand;
    });
    const members = [asked, ...(followers ?? cluster.nodes.map(({ id }) => id))];
    return members.every((id) => deliveries.some(({ node }) => node === id));
  }

  #next(): number {
    this.#random = nextRandom(this.#random);
    return this.#random;
  }
}
