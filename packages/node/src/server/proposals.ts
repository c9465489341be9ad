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
import { LONG_REQUEST_BYTES } from "../memory.ts";
import type { Addressed } from "./command-origin.ts";
import { MemberError } from "./backend.ts";
import { Deadlines } from "./deadlines.ts";
import { ForwardedLots, OVERLOADED, TOO_LONG } from "./forwarded-lots.ts";
import { fitting } from "./lots.ts";
import type { Size } from "./lots.ts";
import { OVERDUE_SHARE } from "./overload.ts";
import type { Handed, Pending, ProposalsOptions } from "./proposals-types.ts";
import { TakenLots } from "./taken-lots.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import { Unapplied } from "./unapplied.ts";
import type { Progress } from "./unapplied.ts";

/** A command is not refused for being late while it has this share of its timeout left. */
const EARLY_SHARE = 3 / 4;

export class Proposals<C extends Plain, R> {
  readonly #options: ProposalsOptions<C>;
  readonly #pending = new InFlight<Pending<C, R>>();
  readonly #deadlines: Deadlines;
  #queue: Pending<C, R>[] = [];
  readonly #forwarded: ForwardedLots<C>;
  readonly #unapplied = new Unapplied();
  readonly #taken: TakenLots<C>;
  #pendingBytes = 0;
  #resultBytes = 0;
  /** The time that the last command has taken after it was handed over. */
  #takenMs = 0;
  /** The size of the commands that have timed out in the queue, and are still there. */
  #expiredBytes = 0;
  /** What the present leader has been sent and has not answered. */
  #unanswered: { readonly leader: NodeId; bytes: number } | null = null;
  /** The receiver of each forwarded lot whose verdict may still come. */
  readonly #receivers = new Map<Handed, NodeId>();
  /** The number of leaders that this member has known. */
  #leaders = 0;
  #number = 0;
  /** Whether commands wait until earlier ones are applied. */
  #isHeld = false;
  #isStopped = false;
  #cancelRetry: (() => void) | null = null;

  constructor(options: ProposalsOptions<C>) {
    this.#options = options;
    this.#forwarded = new ForwardedLots(options);
    this.#taken = new TakenLots(options.clock, options.verdictMs);
    this.#deadlines = new Deadlines(options.clock, options.timeoutMs, (number) => {
      this.#giveUp(number);
    });
  }

  get size(): number {
    return this.#pending.size;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** The expected size of the results of all commands in progress. */
  get resultBytes(): number {
    return this.#resultBytes;
  }

  /** Whether a client of this member waits for the command's result. */
  awaits({ origin, number }: Addressed<C>): boolean {
    return origin === this.#options.origin && this.#pending.has(number);
  }

  /** @throws MemberError (by rejection) `notLeader` if another member than `onlyTo` leads, or `mayLog` refuses. The command is then not in the order. */
  propose(command: C, onlyTo: NodeId | null = null, resultBytes = 0): Promise<R> {
    return new Promise((resolve, reject) => {
      if (this.#isStopped) {
        reject(new MemberError("stopped"));
        return;
      }
      const bytes = sizeOf(command);
      const { pendingMax, pendingBytesMax, admits, isUpkeep } = this.#options;
      const isLong = this.#pending.size > 0 && this.#pendingBytes + bytes > pendingBytesMax(bytes);
      if (isLong || this.#pending.size >= pendingMax || !(isUpkeep(command) || admits(1))) {
        reject(new MemberError("tooManyRequests"));
        return;
      }
      this.#number += 1;
      const addressed = { origin: this.#options.origin, number: this.#number, command };
      const pending: Pending<C, R> = { addressed, resolve, reject, bytes, resultBytes, onlyTo, handed: null };
      this.#resultBytes += resultBytes;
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
      const { admits, isUpkeep } = this.#options;
      this.#forwarded.refuseOverdue();
      if (!commands.every(({ command }) => isUpkeep(command)) && !admits(commands.length)) {
        answer({ type: "refused", reason: OVERLOADED });
        return;
      }
      this.#forwarded.add({ commands, answer, forget });
      this.#options.wake();
    });
  }

  /** The commands to broadcast now. If this member does not accept them, sends them to the leader and returns none. */
  gather(isAccepting: boolean): readonly Addressed<C>[] {
    if (isAccepting) return this.#takeLot();
    this.#forwarded.refuseAll("notLeader");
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

  /** Call it after each turn: see `Unapplied`. */
  onTurn(logged: Progress, unlogged?: Progress): void {
    if (this.#unapplied.update(logged, unlogged) && this.#isHeld) this.#options.wake();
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
    this.#takenMs = 0;
    this.#unapplied.onNewLeader();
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
    this.#forwarded.refuseAll("stopped");
    this.#pending.clear();
    this.#queue = [];
  }

  /** As much of this member's own commands as fits into a lot, and as much of others. The rest waits, so that no turn becomes long. */
  #takeLot(): readonly Addressed<C>[] {
    if (this.#queue.length === 0 && this.#forwarded.isEmpty) return [];
    if (this.#unapplied.bytes >= (this.#options.unappliedBytesMax?.() ?? Infinity)) return this.#hold();
    this.#cleanQueue();
    const ownMax = this.#queue[0] === undefined ? Infinity : this.#sizeOf(this.#queue[0]).aheadMax;
    const forwardedMax = this.#forwarded.aheadMax;
    // If only that command waited, the others would keep the log from becoming short.
    if (this.#unapplied.bytesAtWorst > Math.min(ownMax, forwardedMax)) return this.#hold();
    const commands =
      forwardedMax < ownMax
        ? [...this.#logForwarded(), ...this.#logOwn()]
        : [...this.#logOwn(), ...this.#logForwarded()];
    if (this.#queue.length > 0 || !this.#forwarded.isEmpty) this.#options.wake();
    return commands;
  }

  #hold(): readonly [] {
    this.#isHeld = true;
    return [];
  }

  #logOwn(): readonly Addressed<C>[] {
    const lot = this.#takeOwnLot(this.#handedNow(), this.#unapplied.bytesAtWorst);
    this.#unapplied.add(lot.reduce((sum, { bytes }) => sum + bytes, 0));
    return lot.map(({ addressed }) => addressed).filter((addressed) => this.#passOwn(addressed));
  }

  #logForwarded(): readonly Addressed<C>[] {
    if (this.#forwarded.isEmpty) return [];
    const { lots, bytes } = this.#forwarded.take(this.#unapplied.bytesAtWorst);
    this.#unapplied.add(bytes);
    for (const lot of lots) this.#taken.add(lot);
    return lots.flatMap(({ commands }) => commands);
  }

  #passOwn({ command, number }: Addressed<C>): boolean {
    const { mayLog, isTooMuchWork } = this.#options;
    const isRefused = isTooMuchWork?.(command) ?? false;
    if (!isRefused && (mayLog?.(command) ?? true)) return true;
    // A session may have carried it out before. The client's next try gets that answer, or the reason.
    this.#remove(number)?.reject(new MemberError(isRefused ? "tooManyRequests" : "notLeader"));
    return false;
  }

  #cleanQueue(): void {
    this.#refuseForOtherLeaders();
    if (this.#isHeld) this.#refuseLate();
    this.#isHeld = false;
    this.#dropTimedOut();
  }

  /** Otherwise, under too much load, each command would be handed over just before its timeout, and none would end in time. */
  #refuseLate(): void {
    const { timeoutMs, isUpkeep } = this.#options;
    const neededMs = Math.min(this.#takenMs + timeoutMs * (1 - OVERDUE_SHARE), timeoutMs * EARLY_SHARE);
    for (const { addressed } of this.#queue) {
      if (this.#deadlines.leftMs(addressed.number) >= neededMs) return;
      if (!isUpkeep(addressed.command)) this.#remove(addressed.number)?.reject(new MemberError("tooManyRequests"));
    }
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

  #handedNow(): Handed {
    return { at: this.#options.clock.now(), leaders: this.#leaders };
  }

  #sizeOf({ bytes, addressed }: Pending<C, R>): Size {
    return { bytes, count: 1, aheadMax: this.#options.bytesAheadMax?.(addressed.command) ?? Infinity };
  }

  #takeOwnLot(handed: Handed, ahead: number, countMax = Infinity): readonly Pending<C, R>[] {
    const count = fitting(this.#queue, (pending) => this.#sizeOf(pending), this.#options.lotBytes, ahead);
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
    const hasRoom = (): boolean => unanswered.bytes < this.#options.unansweredBytesMax();
    // Each new command causes a turn. The queue can be long, so it is not looked through, nor sent, in each of them.
    if (!hasRoom()) this.#isHeld = true;
    if (this.#cancelRetry !== null || !hasRoom()) return;
    this.#cleanQueue();
    while (this.#queue.length > 0 && hasRoom()) {
      const handed = this.#handedNow();
      const lot = this.#takeOwnLot(handed, 0, this.#countSentAlone());
      const bytes = lot.reduce((sum, pending) => sum + pending.bytes, 0);
      unanswered.bytes += bytes;
      void this.#forwardTo(leader, lot, handed).then(() => {
        unanswered.bytes -= bytes;
        // Refused commands wait a while, and the others with them.
        if (this.#queue.length > 0 && this.#cancelRetry === null) this.#options.wake();
      });
    }
    this.#isHeld = this.#queue.length > 0;
  }

  /** A leader refuses a mixed lot as a whole. Its upkeep, or its short commands, are then the first in the queue, and are sent alone. */
  #countSentAlone(): number {
    const firstOther = this.#queue.findIndex(({ addressed }) => !this.#options.isUpkeep(addressed.command));
    if (firstOther > 0) return firstOther;
    const firstLong = this.#queue.findIndex(({ bytes }) => bytes >= LONG_REQUEST_BYTES);
    return firstLong > 0 ? firstLong : Infinity;
  }

  async #forwardTo(leader: NodeId, lot: readonly Pending<C, R>[], handed: Handed): Promise<void> {
    const commands = lot.map(({ addressed }) => addressed);
    this.#receivers.set(handed, leader);
    const verdict = await this.#options.forward(leader, commands).catch(() => null);
    this.#receivers.delete(handed);
    if (verdict === null) return this.#giveUpLost(lot);
    if (verdict.type === "applied") return;
    const reason = verdict.type === "refused" ? verdict.reason : null;
    for (const { addressed, bytes } of lot) {
      const isTooMuch = reason === OVERLOADED || (reason === TOO_LONG && bytes >= LONG_REQUEST_BYTES);
      if (!isTooMuch || this.#options.isUpkeep(addressed.command)) continue;
      this.#remove(addressed.number)?.reject(new MemberError("tooManyRequests"));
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
    if (pending === null) return null;
    this.#pendingBytes -= pending.bytes;
    this.#resultBytes -= pending.resultBytes;
    if (pending.handed !== null) this.#takenMs = this.#options.clock.now() - pending.handed.at;
    return pending;
  }
}
