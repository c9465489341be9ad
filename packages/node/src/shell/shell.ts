/**
 * The shell calls a protocol in one of the orders in which the checker calls it in all.
 *
 * A turn processes everything that has come since the last one, in this order: timers that count time, messages, requests,
 * other timers. Each is given to `step`. Effects leave at once or wait at the gate. At the end of a turn, the durable state is
 * written to disk. If the disk is busy, it is written afterwards, so that many steps share one flush. README.md compares each
 * part with the contract of packages/core/src/protocol.ts.
 */

import type { Input, NodeId, Protocol, Signature, State, Step } from "@quorate/core";
import type { Clock } from "./clock.ts";
import { Gate } from "./gate.ts";
import type { Waiting } from "./gate.ts";
import type { ShellObserver } from "./observer.ts";
import { Timers } from "./timers.ts";
import type { TimerLengths } from "./timers.ts";

export type ShellOptions<S extends Signature> = {
  readonly protocol: Protocol<S>;
  readonly config: S["config"];
  /** The disk's content. */
  readonly durable: S["durable"];
  /** Writes a durable state to disk. It is called for one state at a time. */
  readonly write: (durable: S["durable"]) => Promise<void>;
  readonly send: (to: NodeId, message: S["message"]) => void;
  /**
   * Returns the requests of clients and operators; it is called in each turn. `wake` tells the shell that there are new ones.
   * While the disk `isWriting`, requests that change the durable state may be held back, since they could not be written
   * earlier anyway: the next turn then comes by itself.
   */
  readonly gather: (isWriting: boolean) => readonly S["request"][];
  /** Called for each output, with the state that its step returned. */
  readonly onOutput: (output: S["output"], state: State<S>) => void;
  /** Called after a turn or a flush, when everything that could leave has left. */
  readonly onTurn: (state: State<S>) => void;
  /**
   * Called when the disk has not answered for `hungAfterMs`, and when it answers again. In between, the node neither sends nor
   * accepts anything.
   */
  readonly onHung: (isHung: boolean) => void;
  /** Called after a pause of `ms`, in which something was due: the process or the machine was suspended. */
  readonly onPause: (ms: number) => void;
  /** Called after a flush, which has taken `ms`. */
  readonly onFlush: (ms: number) => void;
  /** Called when a step has thrown or the disk has failed. The shell has then stopped. */
  readonly onFailure: (error: unknown) => void;
  readonly timers: TimerLengths<S["timer"]>;
  /** Whether a timer that is due should begin again instead of firing. Not called for those that count time. */
  readonly holds?: (timer: S["timer"]) => boolean;
  /** The factor for the length of a timer that begins now. */
  readonly stretch?: () => number;
  readonly hungAfterMs: number;
  /** A turn that is this late counts as a pause. */
  readonly pauseMs: number;
  readonly clock: Clock;
  /** A random number from 0 up to, but not including, 1. */
  readonly random: () => number;
  readonly observer: ShellObserver<S> | null;
};

export class Shell<S extends Signature> {
  readonly #options: Omit<ShellOptions<S>, "durable">;
  readonly #timers: Timers<S["timer"]>;
  readonly #gate = new Gate<S>();
  /** The first step, from the protocol's start, until its effects are processed. */
  #begun: Step<S> | null;
  #inbox: { readonly from: NodeId; readonly message: S["message"] }[] = [];
  #state: State<S>;
  /** The number of durable states before the current one, and before the latest one on disk. */
  #version = 0;
  #flushedVersion = 0;
  /** The flush in progress. For `silentMs` its answer could have been read, up to the last look at `lookedAt`. */
  #flush: { silentMs: number; lookedAt: number } | null = null;
  #isHung = false;
  #isStopped = false;
  #immediate: NodeJS.Immediate | null = null;
  #alarm: { readonly at: number; readonly cancel: () => void } | null = null;

  constructor({ durable, ...options }: ShellOptions<S>) {
    // The initial durable state is not stored here, so that its replaced parts can be removed from memory and disk.
    this.#options = options;
    this.#timers = new Timers(options.timers, options.random, options.stretch);
    this.#begun = options.protocol.start(options.config, durable);
    this.#state = { durable, volatile: this.#begun.state.volatile };
  }

  /**
   * Carries out the effects of the protocol's start. Before this call, nothing is accepted and nothing leaves. A node that
   * `isAlone` does not wait for messages of a leader first.
   */
  begin(isAlone = false): void {
    const begun = this.#begun;
    this.#begun = null;
    if (begun === null) return;
    this.#guard(() => {
      this.#take(begun);
      if (isAlone) this.#timers.endWaiting(this.#options.clock.now());
      this.#settle();
    });
  }

  /**
   * The state after the latest step. Parts of it may not be durable: use `onOutput` for anything that may become visible
   * outside.
   */
  get state(): State<S> {
    return this.#state;
  }

  get isHung(): boolean {
    return this.#isHung;
  }

  /** Whether the disk is writing. Outputs may wait for that. */
  get isWriting(): boolean {
    return this.#flush !== null;
  }

  /** Accepts a message. */
  receive(from: NodeId, message: S["message"]): void {
    if (this.#isStopped || this.#isHung) return;
    this.#inbox.push({ from, message });
    this.wake();
  }

  /** Lets a running timer fire after `ms` at the latest. If the protocol sets it again, it has its usual length. */
  shorten(timer: S["timer"], ms: number): void {
    this.#timers.shorten(timer, this.#options.clock.now() + ms);
    this.#setAlarm();
  }

  /**
   * Another write has begun, and the next flush may have to wait for it. Its end shows that the disk answers, so the two don't add up to a
   * hung disk.
   */
  onOtherWrite(written: Promise<void>): void {
    // During a flush the storage begins no other write, and says at once that it is done.
    if (this.#flush !== null) return;
    void written.then(() => {
      if (this.#flush !== null) this.#flush = { silentMs: 0, lookedAt: this.#options.clock.now() };
    });
  }

  /** Starts a turn soon, after everything that has already arrived. */
  wake(): void {
    if (this.#isStopped || this.#immediate !== null) return;
    this.#immediate = setImmediate(() => {
      this.#immediate = null;
      this.#turn();
    });
  }

  /** Stops the shell: nothing leaves or is accepted any more. A running flush may still reach the disk. */
  stop(): void {
    this.#isStopped = true;
    if (this.#immediate !== null) clearImmediate(this.#immediate);
    this.#alarm?.cancel();
    this.#alarm = null;
  }

  #turn(): void {
    if (this.#isStopped || this.#isHung) return;
    this.#guard(() => {
      this.#takeAll();
      this.#settle();
    });
  }

  #takeAll(): void {
    const now = this.#options.clock.now();
    this.#noticePause(now);
    this.#countTime(now);
    const inbox = this.#inbox;
    this.#inbox = [];
    for (const { from, message } of inbox) this.#step({ type: "receive", from, message });
    for (const request of this.#options.gather(this.#flush !== null)) this.#step({ type: "request", request });
    // A message that arrived in time has already restarted its timer.
    for (let timer = this.#timers.take(now); timer !== null; timer = this.#timers.take(now)) {
      if (this.#options.holds?.(timer) === true) this.#timers.set(timer, now);
      else this.#step({ type: "timeout", timer });
    }
  }

  /** After a pause, timers that wait for messages start again, since the messages may be in the sockets. */
  #noticePause(now: number): void {
    const due = this.#timers.next();
    if (due === null || now - due < this.#options.pauseMs) return;
    this.#options.onPause(now - due);
    this.#countTime(now);
    this.#timers.restartWaiting(now);
  }

  #countTime(now: number): void {
    for (let timer = this.#timers.takeCounting(now); timer !== null; timer = this.#timers.takeCounting(now)) {
      this.#step({ type: "timeout", timer });
    }
  }

  #step(input: Input<S>): void {
    this.#take(this.#options.protocol.step(this.#options.config, this.#state, input));
  }

  #take({ state, effects }: Step<S>): void {
    if (state.durable !== this.#state.durable) this.#version += 1;
    this.#state = state;
    this.#options.observer?.returned(effects);
    for (const effect of effects) {
      switch (effect.type) {
        case "setTimer":
          this.#timers.set(effect.timer, this.#options.clock.now());
          break;
        case "clearTimer":
          this.#timers.clear(effect.timer);
          break;
        case "send":
          if (effect.after === "now") this.#leave({ effect, state, version: this.#version });
          else this.#leaveWhenDurable({ effect, state, version: this.#version });
          break;
        case "output":
          this.#leaveWhenDurable({ effect, state, version: this.#version });
          break;
      }
    }
  }

  #leaveWhenDurable(waiting: Waiting<S>): void {
    if (waiting.version <= this.#flushedVersion) this.#leave(waiting);
    else this.#gate.add(waiting);
  }

  #leave({ effect, state }: Waiting<S>): void {
    this.#options.observer?.left(effect);
    if (effect.type === "send") this.#options.send(effect.to, effect.message);
    else this.#options.onOutput(effect.output, state);
  }

  /** The end of each turn and each flush. */
  #settle(): void {
    this.#startFlush();
    this.#options.onTurn(this.#state);
    this.#setAlarm();
  }

  #startFlush(): void {
    if (this.#flush !== null || this.#version === this.#flushedVersion) return;
    const version = this.#version;
    const { durable } = this.#state;
    const since = this.#options.clock.now();
    this.#flush = { silentMs: 0, lookedAt: since };
    this.#options.write(durable).then(
      () => {
        this.#guard(() => {
          this.#onFlushed(version, durable, since);
        });
      },
      (error: unknown) => {
        this.#fail(error);
      },
    );
  }

  /** The disk contains `durable`. Releases the effects that waited for it, then tells the protocol at once. */
  #onFlushed(version: number, durable: S["durable"], since: number): void {
    if (this.#isStopped) return;
    this.#flush = null;
    this.#flushedVersion = version;
    this.#options.onFlush(this.#options.clock.now() - since);
    this.#options.observer?.flushed(durable);
    for (const waiting of this.#gate.open(version)) this.#leave(waiting);
    this.#step({ type: "persisted", durable });
    if (this.#isHung) {
      this.#isHung = false;
      this.#options.onHung(false);
      this.wake();
    } else {
      // The disk is free: its next write contains everything that has come by now.
      this.#takeAll();
    }
    this.#settle();
  }

  /**
   * A node whose disk hangs can't do its work, and as a leader it would keep others from doing theirs. On a busy machine the
   * node itself can be late, with the disk's answer unread. So no time between two looks counts as more than `#lookMs`.
   */
  #noticeHungDisk(): void {
    const flush = this.#flush;
    if (flush === null || this.#isHung) return;
    const now = this.#options.clock.now();
    flush.silentMs += Math.min(now - flush.lookedAt, this.#lookMs);
    flush.lookedAt = now;
    if (flush.silentMs < this.#options.hungAfterMs) return;
    this.#isHung = true;
    this.#inbox = [];
    this.#options.onHung(true);
  }

  get #lookMs(): number {
    return this.#options.hungAfterMs / 4;
  }

  /** An alarm can ring a little early, so the last look comes as soon as the disk counts as hung, however little is left. */
  #lookAt(): number {
    if (this.#flush === null) return Infinity;
    const { lookedAt, silentMs } = this.#flush;
    return lookedAt + Math.min(this.#lookMs, this.#options.hungAfterMs - silentMs);
  }

  #setAlarm(): void {
    const at = Math.min(this.#timers.next() ?? Infinity, this.#lookAt());
    if (this.#isStopped || this.#isHung || at === Infinity) return;
    // An early alarm is harmless, and almost every message restarts a timer.
    if (this.#alarm !== null && this.#alarm.at <= at) return;
    this.#alarm?.cancel();
    const cancel = this.#options.clock.alarm(at, () => {
      this.#alarm = null;
      this.#noticeHungDisk();
      // Process messages that are in the sockets already first.
      this.wake();
    });
    this.#alarm = { at, cancel };
  }

  #guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return;
    this.stop();
    this.#options.onFailure(error);
  }
}
