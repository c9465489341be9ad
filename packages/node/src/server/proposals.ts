/**
 * Commands on their way into the order. A leading member gives them to the protocol, others send them to the leader.
 *
 * A command is handed over once. The protocol guarantees that refused commands were not delivered, so these are handed over
 * again. Without an answer, a command's result is unknown, and its client is told so: after the timeout, or when the next leader
 * turns out not to have it. So a command is never applied twice, whatever happens to leaders and connections.
 */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { InFlight } from "../in-flight.ts";
import type { Clock } from "../shell/clock.ts";
import type { Addressed } from "./command-origin.ts";
import { MemberError } from "./backend.ts";
import { Deadlines } from "./deadlines.ts";
import { OVERDUE_SHARE } from "./overload.ts";
import { TakenLots } from "./taken-lots.ts";
import type { Forwarded, ForwardVerdict } from "./taken-lots.ts";

type Pending<C extends Plain, R> = {
  readonly addressed: Addressed<C>;
  readonly resolve: (result: R) => void;
  readonly reject: (error: MemberError) => void;
  readonly bytes: number;
  /** The only leader that may get it. Null if any may. */
  readonly onlyTo: NodeId | null;
  /** Null unless it was handed over and not refused since. */
  handed: Handed | null;
};

/** One for each lot, with the number of leaders that this member had known when it handed the lot over. */
type Handed = { readonly leaders: number };

export type ProposalsOptions<C extends Plain> = {
  /** Identifies this life of this member; no other life of any member has the same origin. */
  readonly origin: string;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly pendingMax: number;
  /** The approximate size of all commands in progress, unless there is only one. */
  readonly pendingBytesMax: () => number;
  /** The approximate size of commands sent to the leader at once, so that a message does not become too long. */
  readonly lotBytes: number;
  /** The approximate size of commands that a leader may have been sent without having answered. The others wait here. */
  readonly unansweredBytesMax: number;
  /** The time before refused commands are handed over again. */
  readonly retryMs: number;
  /** See `TakenLots`. */
  readonly verdictMs: number;
  /** Sends commands to the leader. Rejects if their result is unknown; "unsent" means that they were certainly not sent. */
  readonly forward: (
    leader: NodeId,
    commands: readonly Addressed<C>[],
  ) => Promise<ForwardVerdict | { readonly type: "unsent" }>;
  /** Called when there are commands to gather. */
  readonly wake: () => void;
  readonly leader: () => NodeId | null;
  /** Resolves when this member has applied everything that is committed now. */
  readonly linearize: () => Promise<void>;
  /** Whether this member accepts so many new commands, its own or forwarded ones. See `Overload`. */
  readonly admits: (count: number) => boolean;
  /** Whether a command is accepted without that question. */
  readonly isUpkeep: (command: C) => boolean;
  /** Asked at the last moment before a command goes to the protocol here. By default all may. */
  readonly mayLog?: (command: C) => boolean;
};

/**
 * The number of commands that are handed over at once. A leader refuses all of a lot that it has no room for, so one with most of
 * what may be uncommitted would be refused again and again.
 */
const LOT_COMMANDS_MAX = 4_096;

/** The reason of an overloaded leader's refusal. Sending the commands again and again would only add to its work. */
const OVERLOADED = "overloaded";

export class Proposals<C extends Plain, R> {
  readonly #options: ProposalsOptions<C>;
  readonly #pending = new InFlight<Pending<C, R>>();
  readonly #deadlines: Deadlines;
  #queue: Pending<C, R>[] = [];
  #forwarded: (Forwarded<C> & { readonly arrivedAt: number })[] = [];
  readonly #taken: TakenLots<C>;
  #pendingBytes = 0;
  /** The size of the commands that have timed out in the queue, and are still there. */
  #expiredBytes = 0;
  /** What the present leader has been sent and has not answered. */
  #unanswered: { readonly leader: NodeId; bytes: number } | null = null;
  /** The receiver of each forwarded lot whose verdict may still come. */
  readonly #receivers = new Map<Handed, NodeId>();
  /** The number of leaders that this member has known. */
  #leaders = 0;
  #number = 0;
  #isStopped = false;
  #cancelRetry: (() => void) | null = null;

  constructor(options: ProposalsOptions<C>) {
    this.#options = options;
    this.#taken = new TakenLots(options.clock, options.verdictMs);
    this.#deadlines = new Deadlines(options.clock, options.timeoutMs, (number) => {
      this.#giveUp(number);
    });
  }

  get size(): number {
    return this.#pending.size;
  }

  /** @throws MemberError (by rejection) `notLeader` if another member than `onlyTo` leads, or `mayLog` refuses. The command is then not in the order. */
  propose(command: C, onlyTo: NodeId | null = null): Promise<R> {
    return new Promise((resolve, reject) => {
      if (this.#isStopped) {
        reject(new MemberError("stopped"));
        return;
      }
      const bytes = sizeOf(command);
      const { pendingMax, pendingBytesMax, admits, isUpkeep } = this.#options;
      const isLong = this.#pending.size > 0 && this.#pendingBytes + bytes > pendingBytesMax();
      if (isLong || this.#pending.size >= pendingMax || !(isUpkeep(command) || admits(1))) {
        reject(new MemberError("tooManyRequests"));
        return;
      }
      this.#number += 1;
      const addressed = { origin: this.#options.origin, number: this.#number, command };
      const pending: Pending<C, R> = { addressed, resolve, reject, bytes, onlyTo, handed: null };
      this.#pendingBytes += bytes;
      this.#pending.set(this.#number, pending);
      this.#deadlines.add(this.#number);
      this.#queue.push(pending);
      this.#options.wake();
    });
  }

  /**
   * Accepts `commands` of another member for the order.
   *
   * @throws MemberError (by rejection) if it is unknown whether they will be in it
   */
  takeForwarded(commands: readonly Addressed<C>[]): Promise<ForwardVerdict> {
    return new Promise((answer, forget) => {
      if (this.#isStopped || commands.length === 0) {
        answer(this.#isStopped ? { type: "refused", reason: "stopped" } : { type: "applied" });
        return;
      }
      const { admits, isUpkeep, clock } = this.#options;
      this.#refuseOverdue();
      if (!commands.every(({ command }) => isUpkeep(command)) && !admits(commands.length)) {
        answer({ type: "refused", reason: OVERLOADED });
        return;
      }
      this.#forwarded.push({ commands, answer, forget, arrivedAt: clock.now() });
      this.#options.wake();
    });
  }

  /** The commands to broadcast now. If this member does not accept them, sends them to the leader and returns none. */
  gather(isAccepting: boolean): readonly Addressed<C>[] {
    if (isAccepting) return this.#takeLot();
    for (const { answer } of this.#forwarded) answer({ type: "refused", reason: "notLeader" });
    this.#forwarded = [];
    const leader = this.#options.leader();
    if (leader !== null) this.#forwardQueue(leader);
    return [];
  }

  /** A command has been applied here, whichever member proposed it. */
  onApplied(command: Addressed<C>, result: R): void {
    this.#taken.answer(command, { type: "applied" });
    if (command.origin !== this.#options.origin) return;
    const pending = this.#remove(command.number);
    pending?.resolve(result);
  }

  /** The protocol has refused a broadcast of `commands`. */
  onRefused(commands: readonly Addressed<C>[], reason: string): void {
    const refused = commands.flatMap((command) => {
      this.#taken.answer(command, { type: "refused", reason });
      const pending = command.origin === this.#options.origin ? this.#pending.get(command.number) : undefined;
      return pending === undefined ? [] : [pending];
    });
    this.#handOverAgain(refused);
  }

  /** The leader or the term has changed. */
  onLeaderChange(): void {
    this.#taken.onLeaderChange();
  }

  /** Another member leads now, or the same in another term. */
  onNewLeader(): void {
    this.#leaders += 1;
    this.#giveUpLost(this.#pending.all());
  }

  /** Whether `member` was sent commands, and may still send its verdict on them. */
  awaitsVerdictOf(member: NodeId): boolean {
    return [...this.#receivers.values()].includes(member);
  }

  stop(): void {
    this.#isStopped = true;
    this.#taken.stop();
    this.#deadlines.stop();
    this.#endRetry();
    for (const { reject } of this.#pending.all()) reject(new MemberError("stopped"));
    for (const { answer } of this.#forwarded) answer({ type: "refused", reason: "stopped" });
    this.#pending.clear();
    this.#forwarded = [];
    this.#queue = [];
  }

  /** As much of this member's own commands as fits into a lot, and as much of others. The rest waits, so that no turn becomes long. */
  #takeLot(): readonly Addressed<C>[] {
    const { lotBytes } = this.#options;
    this.#refuseForOtherLeaders();
    this.#dropTimedOut();
    const own = this.#takeOwnLot({ leaders: this.#leaders }).filter(({ addressed }) => this.#passOwn(addressed));
    const sizeOfLot = ({ commands }: Forwarded<C>): Size => ({ bytes: sizeOf(commands), count: commands.length });
    const forwarded = this.#forwarded
      .splice(0, fitting(this.#forwarded, sizeOfLot, lotBytes))
      .flatMap((lot) => this.#passForwarded(lot));
    for (const lot of forwarded) this.#taken.add(lot);
    if (this.#queue.length > 0 || this.#forwarded.length > 0) this.#options.wake();
    return [...own.map(({ addressed }) => addressed), ...forwarded.flatMap(({ commands }) => commands)];
  }

  #passOwn({ command, number }: Addressed<C>): boolean {
    if (this.#options.mayLog?.(command) ?? true) return true;
    this.#remove(number)?.reject(new MemberError("notLeader"));
    return false;
  }

  /** A verdict is for a whole lot. So a command that is left out times out at its sender, and does not hold up the others. */
  #passForwarded({ commands: all, answer, forget }: Forwarded<C>): readonly Forwarded<C>[] {
    const commands = all.filter(({ command }) => this.#options.mayLog?.(command) ?? true);
    if (commands.length > 0) return [{ commands, answer, forget }];
    answer({ type: "refused", reason: "notAllowed" });
    return [];
  }

  /** If the disk is slow, lots wait here and not in the log. Their senders give them up, and send more. */
  #refuseOverdue(): void {
    const { clock, timeoutMs } = this.#options;
    const recent = this.#forwarded.findIndex(({ arrivedAt }) => clock.now() - arrivedAt < timeoutMs * OVERDUE_SHARE);
    const overdue = this.#forwarded.splice(0, recent === -1 ? Infinity : recent);
    for (const { answer } of overdue) answer({ type: "refused", reason: OVERLOADED });
  }

  #refuseForOtherLeaders(): void {
    const leader = this.#options.leader();
    for (const { onlyTo, addressed } of this.#queue) {
      if (onlyTo !== null && onlyTo !== leader) this.#remove(addressed.number)?.reject(new MemberError("notLeader"));
    }
  }

  /** Commands that timed out or were refused while they waited are not handed over any more. */
  #dropTimedOut(): void {
    this.#queue = this.#queue.filter(({ addressed: { number } }) => this.#pending.has(number));
    this.#expiredBytes = 0;
  }

  #takeOwnLot(handed: Handed, countMax = Infinity): readonly Pending<C, R>[] {
    const count = fitting(this.#queue, ({ bytes }) => ({ bytes, count: 1 }), this.#options.lotBytes);
    const lot = this.#queue.splice(0, Math.min(count, countMax));
    for (const pending of lot) pending.handed = handed;
    return lot;
  }

  #forwardQueue(leader: NodeId): void {
    // An earlier leader may never answer, and the present one does not hold what that one was sent, nor has it refused anything.
    if (this.#unanswered?.leader !== leader) {
      this.#unanswered = { leader, bytes: 0 };
      this.#endRetry();
    }
    const unanswered = this.#unanswered;
    const hasRoom = (): boolean => unanswered.bytes < this.#options.unansweredBytesMax;
    // Each new command causes a turn. The queue can be long, so it is not looked through, nor sent, in each of them.
    if (this.#cancelRetry !== null || !hasRoom()) return;
    this.#refuseForOtherLeaders();
    this.#dropTimedOut();
    while (this.#queue.length > 0 && hasRoom()) {
      const handed = { leaders: this.#leaders };
      // An overloaded leader refuses a mixed lot. Its upkeep is then the first in the queue, and is sent alone.
      const firstOther = this.#queue.findIndex(({ addressed }) => !this.#options.isUpkeep(addressed.command));
      const lot = this.#takeOwnLot(handed, firstOther > 0 ? firstOther : Infinity);
      const bytes = lot.reduce((sum, pending) => sum + pending.bytes, 0);
      unanswered.bytes += bytes;
      void this.#forwardTo(leader, lot, handed).then(() => {
        unanswered.bytes -= bytes;
        // Refused commands wait a while, and the others with them.
        if (this.#queue.length > 0 && this.#cancelRetry === null) this.#options.wake();
      });
    }
  }

  async #forwardTo(leader: NodeId, lot: readonly Pending<C, R>[], handed: Handed): Promise<void> {
    const commands = lot.map(({ addressed }) => addressed);
    this.#receivers.set(handed, leader);
    const verdict = await this.#options.forward(leader, commands).catch(() => null);
    this.#receivers.delete(handed);
    if (verdict === null) return this.#giveUpLost(lot);
    if (verdict.type === "applied") return;
    if (verdict.type === "refused" && verdict.reason === OVERLOADED) {
      for (const { number, command } of commands) {
        if (!this.#options.isUpkeep(command)) this.#remove(number)?.reject(new MemberError("tooManyRequests"));
      }
    }
    this.#handOverAgain(commands.flatMap(({ number }) => this.#pending.get(number) ?? []));
  }

  /**
   * A new leader commits what it has of earlier ones before it serves a read. Commands that are not applied by then hardly ever will
   * be, so their clients need not wait for the timeout. The result is still unknown: it is not safe to hand them over again.
   */
  #giveUpLost(candidates: readonly Pending<C, R>[]): void {
    const leaders = this.#leaders;
    const isLost = ({ handed }: Pending<C, R>): boolean =>
      handed !== null && !this.#receivers.has(handed) && handed.leaders < leaders;
    const lost = candidates.filter(isLost);
    if (lost.length === 0) return;
    this.#options.linearize().then(
      () => {
        // Some have been refused since, and are handed over again.
        for (const { addressed } of lost.filter(isLost)) this.#giveUp(addressed.number);
      },
      () => {
        // They have their timeout.
      },
    );
  }

  #handOverAgain(refused: readonly Pending<C, R>[]): void {
    if (refused.length === 0) return;
    for (const pending of refused) pending.handed = null;
    this.#queue = [...refused, ...this.#queue];
    this.#cancelRetry ??= this.#options.clock.alarm(this.#options.clock.now() + this.#options.retryMs, () => {
      this.#cancelRetry = null;
      this.#options.wake();
    });
  }

  #endRetry(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = null;
  }

  #giveUp(number: number): void {
    const pending = this.#remove(number);
    if (pending === null) return;
    // Without a leader, or while the disk hangs, nothing takes the queue: it would grow as long as clients try.
    if (pending.handed === null) this.#expiredBytes += pending.bytes;
    if (this.#expiredBytes > this.#pendingBytes) this.#dropTimedOut();
    pending.reject(
      new MemberError(pending.handed !== null || this.#options.leader() !== null ? "timeout" : "noLeader"),
    );
  }

  #remove(number: number): Pending<C, R> | null {
    this.#deadlines.delete(number);
    const pending = this.#pending.take(number) ?? null;
    this.#pendingBytes -= pending?.bytes ?? 0;
    return pending;
  }
}

type Size = { readonly bytes: number; readonly count: number };

/** How many of the first items fit into a lot of so many bytes: at least one. */
function fitting<T>(items: readonly T[], sizeOfItem: (item: T) => Size, bytesMax: number): number {
  let [bytes, count] = [0, 0];
  const end = items.findIndex((item) => {
    const size = sizeOfItem(item);
    bytes += size.bytes;
    count += size.count;
    return bytes > bytesMax || count > LOT_COMMANDS_MAX;
  });
  return end === -1 ? items.length : Math.max(1, end);
}
