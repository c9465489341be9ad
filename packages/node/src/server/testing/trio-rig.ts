/** Three replicated stores of any protocol that talk in memory, with a clock that the test controls. */

import { nodeId, sizeOf } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import { memoryShares } from "../../memory.ts";
import type { MemoryShares } from "../../memory.ts";
import type { Runnable } from "../../protocols/index.ts";
import { chunksIn } from "../../protocols/runnable.ts";
import { FakeClock } from "../../shell/fake-clock.ts";
import { SpareMemory } from "../../spare-memory.ts";
import { ReplicatedStore } from "../replication.ts";
import type { ReplicationListener } from "../replication-listener.ts";
import { FakeLines } from "./lines.ts";
import { QUIET_LISTENER } from "./quiet-listener.ts";
import { IDLE, nothing, setup as alone, turn } from "./replication-rig.ts";

export const voters: readonly NodeId[] = ["a1", "a2", "a3"].map((end) => nodeId(end.padStart(16, "0")));

type Limits = {
  readonly logBytes: number;
  /** By default, only the size limits the log. */
  readonly logCommands?: number;
  readonly requestTimeoutMs: number;
  /** These replace the shares of this process. */
  readonly shares?: Partial<MemoryShares>;
};

/** The code around a store. It has to begin the store, and returns its listener. */
type Host<S extends Signature> = (store: ReplicatedStore<S>, self: NodeId, clock: FakeClock) => ReplicationListener;

export class Trio<S extends Signature> {
  readonly members: readonly ReplicatedStore<S>[];
  readonly spares: readonly SpareMemory[];
  /** It applies one command for each call of `applyOne`. */
  slow: ReplicatedStore<S> | null = null;
  /** All messages and questions to and from it are lost. */
  cutOff: ReplicatedStore<S> | null = null;
  /** The writes of these members end when their promises resolve. */
  readonly flushes: Map<ReplicatedStore<S> | undefined, Promise<void>> = new Map();
  /** How long the other writes take. */
  flushMs = 0;
  /** The number of messages that members have held back. */
  held = 0;
  /** Whether a line that is seconds behind drops messages, as the transport's do. */
  backsUp = false;
  /** The size of all messages to the member that is far. */
  bytes = 0;
  /** For each member, the commands that were delivered to it and are not applied yet. */
  readonly #backlogs = voters.map(() => 0);
  readonly clock: FakeClock = new FakeClock();
  readonly lines: FakeLines = new FakeLines(this.clock);
  #muted: ReplicatedStore<S> | null = null;
  #makeRoom: (() => void) | null = null;
  #hasRoom = false;

  constructor(runnable: Runnable<S>, limits: Limits, host?: Host<S>) {
    const { logBytes, logCommands = Infinity, requestTimeoutMs, shares } = limits;
    const listeners: ReplicationListener[] = [];
    const common = { ...memoryShares(), ...shares };
    this.spares = voters.map(() => new SpareMemory(common.callBytes));
    this.members = voters.map((self, at) => {
      const setup = { ...alone, self, voters, bytesPerMessageMax: 100_000 };
      const count = (more: number): void => void (this.#backlogs[at] = (this.#backlogs[at] ?? 0) + more);
      return new ReplicatedStore<S>({
        ...IDLE,
        runnable,
        protocol: runnable.protocol,
        observer: {
          returned: nothing,
          flushed: nothing,
          left: (effect) => count(effect.type === "output" && effect.output.type === "deliver" ? 1 : 0),
        },
        setup,
        origin: self,
        durable: runnable.protocol.initial(runnable.config(setup)),
        write: () => this.flushes.get(this.members[at]) ?? this.#flush(),
        storage: { ...IDLE.storage, room: () => (this.slow === this.members[at] ? this.#room() : null) },
        send: (to, message) => {
          const receiver = this.#muted === this.members[at] ? undefined : this.#reached(self, to);
          if (receiver === undefined) return;
          const isBulk = chunksIn(runnable, message).length > 0;
          const mayDrop = this.backsUp && runnable.isInOrder(message);
          if (mayDrop && this.lines.drops(self, to, isBulk, () => this.members[at]?.reportLoss(to))) return;
          this.bytes += to === this.lines.far?.member ? sizeOf(message) : 0;
          this.lines.carry(self, to, message, runnable.isInOrder(message), () => receiver.receive(self, message));
        },
        lines: this.lines.of(self),
        forward: (to, commands) =>
          this.#reached(self, to)?.takeForwarded(commands) ?? Promise.resolve({ type: "unsent" }),
        compaction: { commands: logCommands, bytes: logBytes, kept: 0.05, changedBytes: Infinity },
        commonShares: () => common,
        spare: this.spares[at] as SpareMemory,
        requestTimeoutMs,
        clock: this.clock,
        random: () => at / voters.length,
        listener: {
          ...QUIET_LISTENER,
          onApplied: (index, command, isOk) => {
            count(-1);
            listeners[at]?.onApplied(index, command, isOk);
          },
          mayLog: (command) => listeners[at]?.mayLog?.(command) ?? true,
          onRestored: () => listeners[at]?.onRestored?.(),
          onRefused: (refusal) => listeners[at]?.onRefused(refusal),
          onTurn: (view, hasNews) => listeners[at]?.onTurn(view, hasNews),
          onStretch: (stretch) => listeners[at]?.onStretch(stretch),
          onMessageHeld: () => (this.held += 1),
          onDropped: (from) => this.#reached(self, from)?.reportLoss(self),
          onSlowBallot: (voter) => this.#reached(self, voter)?.onToldSlowBallot(),
        },
      });
    });
    for (const member of this.members) {
      if (host === undefined) member.begin();
      else listeners.push(host(member, this.idOf(member), this.clock));
    }
  }

  /** Waits until all know one leader. Returns it and the two others. */
  async led(): Promise<readonly [ReplicatedStore<S>, ReplicatedStore<S>, ReplicatedStore<S>]> {
    for (;;) {
      await this.pass(100);
      const [id, ...more] = new Set(this.members.map(({ view }) => view.leader));
      const leader = this.members[voters.findIndex((voter) => voter === id)];
      const [second, third] = this.members.filter((member) => member !== leader);
      if (more.length === 0 && leader && second && third) return [leader, second, third];
    }
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= alone.heartbeatMs / 2) {
      this.clock.advance(alone.heartbeatMs / 2);
      for (let times = 0; times < 4; times++) await turn();
    }
  }

  /** For a while, the messages of this member are lost. Then it is told so. */
  async mute(member: ReplicatedStore<S>, ms: number): Promise<void> {
    this.#muted = member;
    await this.pass(ms);
    this.#muted = null;
    for (const [at, voter] of voters.entries()) if (this.members[at] !== member) member.reportLoss(voter);
  }

  /** The member that was cut off is reached again, and both sides are told of their losses. */
  heal(): void {
    const { cutOff } = this;
    this.cutOff = null;
    if (cutOff === null) return;
    for (const other of this.members.filter((member) => member !== cutOff)) {
      other.reportLoss(this.idOf(cutOff));
      cutOff.reportLoss(this.idOf(other));
    }
  }

  idOf(member: ReplicatedStore<S>): NodeId {
    return voters[this.members.indexOf(member)] as NodeId;
  }

  /** The commands that a member has in memory and has not applied. */
  unappliedAt(member: ReplicatedStore<S>): number {
    const { lastIndex, commitIndex } = member.view;
    return lastIndex - commitIndex + (this.#backlogs[this.members.indexOf(member)] ?? 0);
  }

  applyOne(): void {
    this.#hasRoom = this.#makeRoom !== null;
    this.#makeRoom?.();
    this.#makeRoom = null;
  }

  stop(): void {
    for (const member of this.members) member.stop();
  }

  #flush(): Promise<void> {
    if (this.flushMs === 0) return Promise.resolve();
    return new Promise((resolve) => void this.clock.alarm(this.clock.now() + this.flushMs, resolve));
  }

  /** The applier asks after each command, and again after each wait. */
  #room(): Promise<void> | null {
    if (!this.#hasRoom) return new Promise((resolve) => (this.#makeRoom = resolve));
    this.#hasRoom = false;
    return null;
  }

  #reached(from: NodeId, to: NodeId): ReplicatedStore<S> | undefined {
    const ends = [from, to].flatMap((id) => this.members[voters.indexOf(id)] ?? []);
    return ends.some((member) => member === this.cutOff) ? undefined : ends[1];
  }
}
