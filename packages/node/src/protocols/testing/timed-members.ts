/**
 * Members in simulated time, with the settings and timers of a node with default flags. Messages take time and keep their order, and disks
 * take none. Bounded models are too small for work that takes longer than a timer; this is not.
 */

import { nodeId } from "@quorate/core";
import type { Input, NodeId, Signature, State, Step, TotalOrderView } from "@quorate/core";
import { FakeClock } from "../../shell/fake-clock.ts";
import type { ProtocolSetup, ProtocolView, Runnable } from "../runnable.ts";

export type TimedOptions = {
  readonly size: number;
  readonly roundTripMs: number;
  /** Decides the lengths of random timers. From 1 on. */
  readonly seed: number;
  readonly asksBeforeElection?: boolean;
};

type Member<S extends Signature> = {
  readonly setup: ProtocolSetup;
  readonly config: S["config"];
  state: State<S>;
  /** For each timer, the function that stops it. */
  readonly timers: Map<S["timer"], () => void>;
};

/** How often `until` looks. */
const LOOK_MS = 10;

export class TimedMembers<S extends Signature> {
  /** Whether messages on this link are lost. */
  isCut: (from: NodeId, to: NodeId) => boolean = () => false;
  readonly #runnable: Runnable<S>;
  readonly #options: TimedOptions;
  readonly #clock = new FakeClock();
  readonly #members = new Map<NodeId, Member<S>>();
  #random: number;

  constructor(runnable: Runnable<S>, options: TimedOptions) {
    this.#runnable = runnable;
    this.#options = options;
    this.#random = options.seed;
    const voters = Array.from({ length: options.size }, (_, at) => nodeId(`m${at + 1}`));
    for (const id of voters) this.start(id, voters);
  }

  get running(): readonly NodeId[] {
    return [...this.#members.keys()];
  }

  /** Starts a member with an empty disk. One that joins has no voters. */
  start(self: NodeId, voters: readonly NodeId[] = []): void {
    const { asksBeforeElection = true } = this.#options;
    const limits = { heartbeatMs: 100, electionMs: 1_000, commandsPerMessageMax: 256, bytesPerMessageMax: 1024 * 1024 };
    const setup = { self, cluster: "cluster", voters, asksBeforeElection, ...limits };
    const { protocol } = this.#runnable;
    const config = this.#runnable.config(setup);
    const durable = protocol.initial(config);
    const step = protocol.start(config, durable);
    const member: Member<S> = { setup, config, state: { ...step.state, durable }, timers: new Map() };
    this.#members.set(self, member);
    this.#take(member, step);
  }

  /** Its messages that are on their way still arrive. */
  kill(id: NodeId): void {
    this.#members.delete(id);
  }

  request(id: NodeId, request: TotalOrderView<S>["request"]): void {
    this.#give(id, { type: "request", request });
  }

  view(id: NodeId): ProtocolView {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`${id} does not run.`);
    return this.#runnable.view(member.config, member.state);
  }

  wait(ms: number): void {
    this.#clock.advance(ms);
  }

  /** Lets time pass until something is so. @throws Error if that takes more than `msMax` */
  until(what: string, msMax: number, isSo: () => boolean): void {
    for (let ms = 0; !isSo(); ms += LOOK_MS) {
      if (ms >= msMax) throw new Error(`Not so after ${msMax} ms: ${what}. ${JSON.stringify(this.#options)}`);
      this.wait(LOOK_MS);
    }
  }

  /** Waits for a leader that has committed its whole log. */
  leader(msMax: number): NodeId {
    const leads = (id: NodeId): boolean => {
      const { leader, commitIndex, lastIndex } = this.view(id);
      return leader === id && commitIndex === lastIndex;
    };
    this.until("there is a leader", msMax, () => this.running.some(leads));
    return this.running.find(leads) as NodeId;
  }

  #give(id: NodeId, input: Input<TotalOrderView<S>>): void {
    const member = this.#members.get(id);
    if (member !== undefined) this.#take(member, this.#runnable.protocol.step(member.config, member.state, input));
  }

  #take(member: Member<S>, { state, effects }: Step<TotalOrderView<S>>): void {
    const { self } = member.setup;
    const { durable } = state;
    if (durable !== member.state.durable) this.#later(0, self, { type: "persisted", durable });
    member.state = { durable, volatile: state.volatile };
    for (const effect of effects) {
      if (effect.type === "setTimer" || effect.type === "clearTimer") member.timers.get(effect.timer)?.();
      if (effect.type === "setTimer") this.#setTimer(member, effect.timer);
      if (effect.type !== "send" || this.isCut(self, effect.to)) continue;
      const ms = effect.to === self ? 0 : this.#options.roundTripMs / 2;
      this.#later(ms, effect.to, { type: "receive", from: self, message: effect.message });
    }
  }

  #setTimer({ setup, timers }: Member<S>, timer: S["timer"]): void {
    const { minMs, maxMs } = this.#runnable.timers(setup)[timer];
    this.#random = (this.#random * 48_271) % 2_147_483_647;
    timers.set(
      timer,
      this.#later(minMs + (this.#random % (maxMs - minMs + 1)), setup.self, { type: "timeout", timer }),
    );
  }

  #later(ms: number, id: NodeId, input: Input<TotalOrderView<S>>): () => void {
    return this.#clock.alarm(this.#clock.now() + ms, () => this.#give(id, input));
  }
}
