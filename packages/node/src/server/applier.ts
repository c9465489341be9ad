/**
 * Applies the commands that the protocol delivers, in order. This happens outside of the protocol's steps, and long work is
 * divided into slices, so that heartbeats, votes and writes to the disk can run in between. Work that can wait is done in small
 * steps between commands.
 */

import { replica, sizeOf } from "@quorate/core";
import type { MachineSignature, Plain, Replica, StateMachine, TotalOrderOutput } from "@quorate/core";
import { Queue } from "../queue.ts";
import { TidyDebt } from "./tidy-debt.ts";

/** The output of core's replica for an output of the protocol. */
export type ReplicaOutput<M extends MachineSignature> = NonNullable<ReturnType<typeof replica.onOutput<M>>["output"]>;

export type ApplierOptions<M extends MachineSignature> = {
  readonly machine: StateMachine<M>;
  /** The initial state. Commands that it includes may be delivered again, and are skipped. */
  readonly replica: Replica<M>;
  /** Whether the initial state has work left that can wait. */
  readonly hasWorkLeft?: boolean;
  readonly now: () => number;
  /**
   * Prepares a delivered value for which `machine.apply` would take long, in slices. Null if that is not necessary, or it is
   * not a command. If a slice yields a promise, the next one waits for it: see `relieve`.
   */
  readonly workOut: (state: M["state"], delivered: Plain) => Generator<unknown, void> | null;
  /** The state after a small step of work that can wait. Null if there is none. */
  readonly tidy: (state: M["state"]) => M["state"] | null;
  /** Whether clients wait for commands, delivered or not. Then this work takes shorter turns, since each command needs several turns. */
  readonly isAwaited: () => boolean;
  /** Whether a command has left more of this work before the earlier was done. */
  readonly pilesUp: (before: M["state"], after: M["state"]) => boolean;
  /** The size at which the log is usually cut: see `TidyDebt`. */
  readonly logBytes: () => number;
  /** Whether the commands are those that a start has found. They owe this work no time, since they don't make the log longer. */
  readonly isStarting: () => boolean;
  /** Whether a delivered value has to wait, as when too much of this work is left. If that ends for another reason, call `run`. */
  readonly hasToWait: (state: M["state"], delivered: Plain) => boolean;
  /** Called after each command. If it returns a promise, the next one has to wait until that resolves and a new call returns none. */
  readonly room: () => Promise<void> | null;
  /**
   * Called after each of these steps. If it returns a promise, the rest has to wait until that resolves: changes take memory until
   * they are on the disk.
   */
  readonly relieve: (state: M["state"]) => Promise<void> | null;
  /** Called after each output. `before` is the replica before it. */
  readonly onOutput: (output: ReplicaOutput<M>, before: Replica<M>) => void;
  /** Called after each slice. */
  readonly onSlice: () => void;
  /** Called when the machine has thrown. Afterwards nothing is applied. */
  readonly onFailure: (error: unknown) => void;
};

/** The length of a slice in milliseconds. Heartbeats are some hundred apart. */
const SLICE_MS = 8;
/** The least part of a slice for work that can wait, so that commands need not wait for it. */
const TIDY_MS = 2;

export class Applier<M extends MachineSignature> {
  readonly #options: Omit<ApplierOptions<M>, "replica">;
  #replica: Replica<M>;
  readonly #waiting = new Queue<{ readonly output: TotalOrderOutput; readonly bytes: number }>();
  #waitingBytes = 0;
  #doneBytes = 0;
  /** The unfinished preparation of the next output, or null. */
  #work: Generator<unknown, void> | null = null;
  #turn: NodeJS.Immediate | null = null;
  /** Whether no work is left that can wait. */
  #isTidy: boolean;
  readonly #debt: TidyDebt;
  /** Callers that wait for this work. Each returns true once its wait is over. */
  #onTidy: (() => boolean)[] = [];
  /** Whether this work has to wait: see `relieve`. */
  #isHeld = false;
  /** Whether the preparation has to wait: see `workOut`. */
  #isWorkHeld = false;
  /** Whether the next command has to wait: see `room`. */
  #isFull = false;
  #isStopped = false;

  constructor({ replica: first, ...options }: ApplierOptions<M>) {
    // The initial state is not stored here, so that its replaced parts can be removed from memory and disk.
    this.#options = options;
    this.#replica = first;
    this.#isTidy = options.hasWorkLeft !== true;
    this.#debt = new TidyDebt(options.logBytes);
  }

  get replica(): Replica<M> {
    return this.#replica;
  }

  get isBehind(): boolean {
    return !this.#waiting.isEmpty;
  }

  /** The size of the commands that are not applied yet. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** The size of all other commands that were added. */
  get doneBytes(): number {
    return this.#doneBytes;
  }

  /**
   * Resolves when no work is left that could wait, or enough of it is done. The result is the replica of that moment: the next command
   * may leave more before the caller continues.
   */
  tidied(isEnough?: (state: M["state"]) => boolean): Promise<Replica<M>> {
    return new Promise((resolve) => {
      const tell = (): boolean => {
        const isOver = this.#isTidy || this.#isStopped || isEnough?.(this.#replica.state) === true;
        if (isOver) resolve(this.#replica);
        return isOver;
      };
      if (!tell()) this.#onTidy.push(tell);
    });
  }

  /** Queues an output for the next `run` or a later one. */
  add(output: TotalOrderOutput): void {
    const bytes = output.type === "deliver" ? sizeOf(output.command) : 0;
    this.#waiting.add({ output, bytes });
    this.#waitingBytes += bytes;
  }

  /** Applies the queued outputs; if that takes long, the rest in later turns. */
  run(): void {
    if (this.#turn !== null || this.#isStopped || (!this.isBehind && this.#isTidy)) return;
    const { onSlice, onFailure } = this.#options;
    try {
      this.#applySlice();
      // An unfinished preparation is for the present state, and would have to begin again with another one.
      if (this.#work === null) this.#tidy();
      if (this.#canApply() || (!this.#isTidy && !this.#isHeld && !this.#isWorkHeld)) {
        this.#turn = setImmediate(() => {
          this.#turn = null;
          this.run();
        });
      }
      onSlice();
    } catch (error) {
      this.stop();
      onFailure(error);
    }
  }

  stop(): void {
    this.#isStopped = true;
    if (this.#turn !== null) clearImmediate(this.#turn);
    this.#tellTidy();
  }

  #applySlice(): void {
    const { now, isStarting } = this.#options;
    const begun = now();
    let ms = 0;
    while (ms < SLICE_MS && this.#canApply() && !this.#isStopped) {
      const wasPreparing = this.#work !== null;
      if (this.#isWorkedOut()) this.#applyNext();
      ms = now() - begun;
      // The slice ends with a long command, so that there is time to tidy before the next one.
      if (wasPreparing && this.#work === null) break;
    }
    if (isStarting() || this.#isTidy) this.#debt.clear();
    else this.#debt.onSlice(ms);
  }

  #canApply(): boolean {
    if (this.#isWorkHeld) return false;
    if (!this.isBehind || this.#work !== null) return this.isBehind;
    const next = this.#nextDelivered();
    // Neither reads nor a snapshot that replaces the state add changed pages.
    if (next === null) return true;
    if (this.#isFull) return false;
    // The disk may hold that work up for seconds, which is too long a pause.
    if (this.#debt.owedMs > 0 && !this.#isHeld) return false;
    try {
      return !this.#options.hasToWait(this.#replica.state, next);
    } catch {
      // Handled when the command is applied.
      return true;
    }
  }

  #tidy(): void {
    const { now, tidy, isAwaited, relieve } = this.#options;
    const { owedMs } = this.#debt;
    const doCommandsWait = isAwaited() || (owedMs > 0 ? this.isBehind : this.#canApply());
    const msMax = doCommandsWait ? Math.min(SLICE_MS, Math.max(TIDY_MS, owedMs)) : SLICE_MS;
    const begun = now();
    let ms = 0;
    while (ms < msMax && !this.#isTidy && !this.#isHeld && !this.#isStopped) {
      const state = tidy(this.#replica.state);
      if (state === null) this.#isTidy = true;
      else {
        // A spread has another shape for V8, which would then compile all code that applies commands again.
        this.#replica = { applied: this.#replica.applied, state };
        this.#hold(relieve(state));
      }
      ms = now() - begun;
    }
    if (this.#isTidy) this.#debt.clear();
    else this.#debt.pay(ms);
    this.#tellTidy();
  }

  #hold(until: Promise<void> | null): void {
    if (until === null) return;
    this.#isHeld = true;
    this.#goOnAfter(until, () => (this.#isHeld = false));
  }

  #goOnAfter(until: Promise<unknown>, release: () => void): void {
    until.then(
      () => {
        release();
        this.run();
      },
      (error: unknown) => {
        if (this.#isStopped) return;
        this.stop();
        this.#options.onFailure(error);
      },
    );
  }

  #tellTidy(): void {
    this.#onTidy = this.#onTidy.filter((tell) => !tell());
  }

  /**
   * Continues to prepare the next output. Returns true if that is complete. An error here occurs again when the command is
   * applied, and the machine handles it then.
   */
  #isWorkedOut(): boolean {
    try {
      if (this.#hasWork()) return false;
    } catch {
      // Handled when the command is applied.
    }
    this.#work = null;
    return true;
  }

  #hasWork(): boolean {
    this.#work ??= this.#nextWork();
    const slice = this.#work?.next();
    if (slice?.value instanceof Promise) {
      this.#isWorkHeld = true;
      this.#goOnAfter(slice.value, () => (this.#isWorkHeld = false));
    }
    return slice?.done === false;
  }

  /** The preparation of the next output, not begun. Null if it needs none. */
  #nextWork(): Generator<unknown, void> | null {
    const next = this.#nextDelivered();
    return next === null ? null : this.#options.workOut(this.#replica.state, next);
  }

  /** Null if the next output delivers nothing that is to be applied. */
  #nextDelivered(): Plain {
    const output = this.#waiting.first?.output;
    return output?.type === "deliver" && output.index > this.#replica.applied ? output.command : null;
  }

  #applyNext(): void {
    const next = this.#waiting.take();
    if (next === undefined) return;
    const { output, bytes } = next;
    this.#waitingBytes -= bytes;
    this.#doneBytes += bytes;
    const before = this.#replica;
    if ((output.type === "deliver" || output.type === "restore") && output.index <= before.applied) return;
    const after = replica.onOutput(this.#options.machine, before, output);
    this.#replica = after.replica;
    this.#isTidy = false;
    this.#debt.onCommand(bytes, this.#options.pilesUp(before.state, after.replica.state));
    if (after.output !== null) this.#options.onOutput(after.output, before);
    this.#waitForRoom();
  }

  #waitForRoom(): void {
    if (this.#isFull) return;
    const until = this.#options.room();
    if (until === null) return;
    this.#isFull = true;
    void until.then(() => {
      this.#isFull = false;
      if (this.#isStopped) return;
      // The last command may have changed more than the disk has taken since.
      this.#waitForRoom();
      this.run();
    });
  }
}
