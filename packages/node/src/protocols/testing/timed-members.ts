/**
 * Members in simulated time, with the settings and timers of a node with default flags. Messages take time, as with the transport, and so
 * can disks. Bounded models are too small for work that takes longer than a timer; this is not.
 */

import { nodeId } from "@quorate/core";
import type { Input, NodeId, Plain, Signature, State, Step, TotalOrderView } from "@quorate/core";
import { HeldTimers } from "../../server/held-timers.ts";
import { FakeLines } from "../../server/testing/lines.ts";
import { FakeClock } from "../../shell/fake-clock.ts";
import { Gate } from "../../shell/gate.ts";
import type { Waiting } from "../../shell/gate.ts";
import { chunksIn } from "../runnable.ts";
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
  readonly held: HeldTimers<S>;
  /** For each timer, the function that stops it. */
  readonly timers: Map<S["timer"], () => void>;
  /** For a disk that takes time: the effects that wait for it, and the versions of the durable state, as in the shell. */
  readonly disk: { readonly gate: Gate<TotalOrderView<S>>; version: number; flushed: number; isWriting: boolean };
};

/** Time passes in steps of this length. Between them promises resolve, and `until` looks. */
const LOOK_MS = 10;

export class TimedMembers<S extends Signature> {
  /** Whether messages on this link are lost. */
  isCut: (from: NodeId, to: NodeId) => boolean = () => false;
  /** How long the next write of a member takes. */
  flushMs: (id: NodeId) => number = () => 0;
  readonly #runnable: Runnable<S>;
  readonly #options: TimedOptions;
  readonly #clock = new FakeClock();
  readonly lines: FakeLines = new FakeLines(this.#clock);
  readonly #members = new Map<NodeId, Member<S>>();
  readonly #sent = new Map<NodeId, number>();
  #random: number;
  #stalled: { readonly site: readonly NodeId[]; readonly arrivals: (() => void)[] } | null = null;

  constructor(runnable: Runnable<S>, options: TimedOptions) {
    this.#runnable = runnable;
    this.#options = options;
    this.#random = options.seed;
    this.lines.delayMs = options.roundTripMs / 2;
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
    const held = this.#heldTimersOf(setup);
    const disk = { gate: new Gate<TotalOrderView<S>>(), version: 0, flushed: 0, isWriting: false };
    const member: Member<S> = { setup, config, held, disk, state: { ...step.state, durable }, timers: new Map() };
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
    const { config, state } = this.#member(id);
    return this.#runnable.view(config, state);
  }

  /** The commands in a member's log, committed or not. */
  logged(id: NodeId): readonly Plain[] {
    return this.#runnable.logged(this.#member(id).state.durable);
  }

  /** The number of messages to a member so far. */
  sentTo(id: NodeId): number {
    return this.#sent.get(id) ?? 0;
  }

  async wait(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= LOOK_MS) {
      this.#clock.advance(Math.min(left, LOOK_MS));
      await Promise.resolve();
    }
  }

  /** For a while no message between these members and the others arrives. None is lost. */
  async stall(site: readonly NodeId[], ms: number): Promise<void> {
    const arrivals: (() => void)[] = [];
    this.#stalled = { site, arrivals };
    await this.wait(ms);
    this.#stalled = null;
    for (const arrive of arrivals) arrive();
  }

  /** Lets time pass until something is so. @throws Error if that takes more than `msMax` */
  async until(what: string, msMax: number, isSo: () => boolean): Promise<void> {
    for (let ms = 0; !isSo(); ms += LOOK_MS) {
      if (ms >= msMax) throw new Error(`Not so after ${msMax} ms: ${what}. ${JSON.stringify(this.#options)}`);
      await this.wait(LOOK_MS);
    }
  }

  /** Waits for a leader that has committed its whole log. */
  async leader(msMax: number): Promise<NodeId> {
    const leads = (id: NodeId): boolean => {
      const { leader, commitIndex, lastIndex } = this.view(id);
      return leader === id && commitIndex === lastIndex;
    };
    await this.until("there is a leader", msMax, () => this.running.some(leads));
    return this.running.find(leads) as NodeId;
  }

  #member(id: NodeId): Member<S> {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`${id} does not run.`);
    return member;
  }

  #give(id: NodeId, input: Input<TotalOrderView<S>>): void {
    const member = this.#members.get(id);
    if (member === undefined) return;
    const before = this.view(id);
    this.#take(member, this.#runnable.protocol.step(member.config, member.state, input));
    member.held.elections?.onTurn(before, this.view(id));
  }

  #heldTimersOf(setup: ProtocolSetup): HeldTimers<S> {
    const { self } = setup;
    const tellSlow = (): void => {
      for (const to of this.running.filter((id) => id !== self && !this.isCut(self, id)))
        this.#after(this.lines.delayMs, () => this.#members.get(to)?.held.ballots?.onToldSlow());
    };
    const lines = this.lines.of(self);
    return new HeldTimers({
      runnable: this.#runnable,
      setup,
      lines,
      clock: this.#clock,
      tellSlow,
      onStretch: () => {},
    });
  }

  #take(member: Member<S>, { state, effects }: Step<TotalOrderView<S>>): void {
    const { setup, disk } = member;
    const { durable } = state;
    if (durable !== member.state.durable) {
      if (disk.isWriting || this.flushMs(setup.self) > 0) disk.version += 1;
      else this.#after(0, () => this.#give(setup.self, { type: "persisted", durable }));
    }
    member.state = { durable, volatile: state.volatile };
    for (const effect of effects) {
      if (effect.type === "setTimer" || effect.type === "clearTimer") member.timers.get(effect.timer)?.();
      if (effect.type === "setTimer") this.#setTimer(member, effect.timer);
      if (effect.type !== "send" && effect.type !== "output") continue;
      if (disk.version === disk.flushed || (effect.type === "send" && effect.after === "now"))
        this.#leave(member, effect);
      else disk.gate.add({ effect, state, version: disk.version });
    }
    this.#startFlush(member);
  }

  #startFlush(member: Member<S>): void {
    const { setup, disk, state } = member;
    const { version } = disk;
    if (disk.isWriting || version === disk.flushed) return;
    disk.isWriting = true;
    this.#after(this.flushMs(setup.self), () => {
      if (!this.#members.has(setup.self)) return;
      [disk.isWriting, disk.flushed] = [false, version];
      for (const { effect } of disk.gate.open(version)) this.#leave(member, effect);
      this.#give(setup.self, { type: "persisted", durable: state.durable });
    });
  }

  #leave({ setup: { self }, held }: Member<S>, effect: Waiting<TotalOrderView<S>>["effect"]): void {
    if (effect.type === "output" && effect.output.type === "deliver") held.ballots?.onProgress();
    if (effect.type !== "send" || this.isCut(self, effect.to)) return;
    held.pass(effect.to, effect.message, () => this.#send(self, effect.to, effect.message));
  }

  #send(from: NodeId, to: NodeId, message: S["message"]): void {
    const runnable = this.#runnable;
    this.#sent.set(to, this.sentTo(to) + 1);
    const arrive = (): void => {
      const stalled = this.#stalled;
      if (stalled !== null && stalled.site.includes(from) !== stalled.site.includes(to))
        return void stalled.arrivals.push(arrive);
      this.#members.get(to)?.held.onHeard(from, this.view(to).leader);
      this.#give(to, { type: "receive", from, message });
    };
    if (to === from) return void this.#after(0, arrive);
    const isInOrder = runnable.isInOrder(message);
    const onLoss = (): void => this.request(from, runnable.reportLoss(to));
    if (isInOrder && this.lines.drops(from, to, chunksIn(runnable, message).length > 0, onLoss)) return;
    this.lines.carry(from, to, message, isInOrder, arrive);
  }

  #setTimer(member: Member<S>, timer: S["timer"]): void {
    const { setup, timers, held } = member;
    const { minMs, maxMs } = this.#runnable.timers(setup)[timer];
    this.#random = (this.#random * 48_271) % 2_147_483_647;
    const stretch = held.elections?.stretch ?? 1;
    const stop = this.#after(stretch * (minMs + (this.#random % (maxMs - minMs + 1))), () => {
      if (!this.#members.has(setup.self)) return;
      if (held.holds(timer, member.state)) this.#setTimer(member, timer);
      else this.#give(setup.self, { type: "timeout", timer });
    });
    timers.set(timer, stop);
  }

  #after(ms: number, act: () => void): () => void {
    return this.#clock.alarm(this.#clock.now() + ms, act);
  }
}
