/**
 * A connection to a peer that is restored whenever it breaks. Waiting messages are in a bounded queue, and surplus ones are
 * dropped: a protocol tolerates lost messages, but a node can't run without memory.
 */

import type { Plain } from "@quorate/core";
import { Arrivals } from "./arrivals.ts";
import { Asks } from "./asks.ts";
import { ChannelLog } from "./channel-log.ts";
import type { ChannelOptions } from "./channel-options.ts";
import { dial } from "./dial.ts";
import type { Dialled } from "./dial.ts";
import { FrameError, frameOf } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { Pings } from "./pings.ts";
import { SendQueue, writeTogether } from "./queue.ts";
import { PeerError } from "./types.ts";
import type { PeerStatus } from "./types.ts";
import { readFailure, readMessage, readNumbered } from "./handshake.ts";

/** The number of addresses to try in one turn. Each may fail at once, and a client can give more than fit on the stack. */
const TURN_URLS = 100;

type State =
  | { readonly type: "idle" }
  | { readonly type: "connecting"; readonly dialled: Dialled; readonly url: string; readonly since: number }
  | { readonly type: "open"; readonly dialled: Dialled; readonly since: number }
  | { readonly type: "waiting"; readonly timer: NodeJS.Timeout; readonly error: PeerError }
  | { readonly type: "closed" };

const PING = frameOf("ping", null);

export class Channel {
  readonly #options: ChannelOptions;
  readonly #queue = new SendQueue();
  readonly #asks = new Asks();
  readonly #arrivals = new Arrivals();
  readonly #log: ChannelLog;
  #state: State = { type: "idle" };
  #urls: readonly string[];
  /** The address that is tried, and the errors of earlier ones in this round. */
  #url = 0;
  #errors: PeerError[] = [];
  #failedRounds = 0;
  /** Since when all attempts have failed while the other connection was open. */
  #failingSince: number | null = null;
  #isBypassed = false;
  #features: readonly string[] = [];
  /** When an attempt last began early, since the peer had connected. */
  #peerUpAt = -Infinity;
  #isFlushDue = false;
  #pings: Pings | null = null;
  #sent = 0;
  #dropped = 0;
  /** Whether messages may have been lost since the last report. */
  #hasLost: boolean;
  /** The counts of earlier connections. */
  #sentBytes = 0;
  #receivedBytes = 0;
  #rttMs: number | null = null;

  /** `replaced` is the closed channel to the peer's former addresses, whose losses this one reports. */
  constructor(options: ChannelOptions, replaced?: Channel) {
    this.#options = options;
    this.#hasLost = replaced !== undefined && replaced.#hasLost;
    this.#urls = options.urls;
    this.#log = new ChannelLog(options.log, options.hello);
  }

  get isOpen(): boolean {
    return this.#state.type === "open";
  }

  /**
   * Whether frames that must not overtake earlier ones belong here. If it takes long to connect, they don't any more: some protocols'
   * heartbeats are among them.
   */
  get isInUse(): boolean {
    const state = this.#state;
    if (state.type !== "connecting") return state.type === "open";
    return !this.#queue.isEmpty && performance.now() - state.since < this.#options.limits.orderWaitMs;
  }

  /** Whether attempts have failed for `bypassAfterMs` while the other connection was open, which then takes this one's frames. */
  get isBypassed(): boolean {
    return this.#isBypassed;
  }

  /** What the other side has announced on the latest connection, which may have ended. */
  get lastFeatures(): readonly string[] {
    return this.#features;
  }

  get status(): Omit<PeerStatus, "peer"> {
    const socket = this.#socket();
    return {
      isConnected: this.isOpen,
      queuedBytes: this.#queue.bytes + (socket?.writableLength ?? 0),
      sentMessages: this.#sent,
      droppedMessages: this.#dropped,
      sentBytes: this.#sentBytes + (socket?.bytesWritten ?? 0),
      receivedBytes: this.#receivedBytes + (socket?.bytesRead ?? 0),
      rttMs: this.#rttMs,
    };
  }

  /** Starts to connect, unless it has. */
  start(): void {
    if (this.#state.type === "idle") this.#connect();
  }

  /**
   * If it is open, takes the peer's new addresses for its next connection, and returns true. The peer may not have moved yet, or the
   * addresses may be wrong, and their correction needs a quorum.
   */
  continueWith(urls: readonly string[]): boolean {
    if (this.isOpen) this.#urls = urls;
    return this.isOpen;
  }

  /**
   * Called when the peer itself has connected to this member. If it was down, the next attempt need not wait. After other errors it
   * does, and also if this has just happened: two members that refuse each other, or whose connections break at once, would otherwise
   * try without a pause.
   */
  onPeerUp(): void {
    if (this.#state.type !== "waiting" || this.#state.error.code !== "unreachable") return;
    const now = performance.now();
    if (now - this.#peerUpAt < this.#options.limits.backoffMaxMs) return;
    this.#peerUpAt = now;
    clearTimeout(this.#state.timer);
    this.#connect();
  }

  /** Queues a frame, or drops it. Returns whether it was queued. */
  send(frame: Buffer, isBulk = false): boolean {
    // The report of a loss is about to come, and would make the protocol send all of these a second time.
    const isTooEarly = isBulk && this.#hasLost && this.#pings?.isClear === false;
    const isQueued = !isTooEarly && !this.#isBackedUpFor(frame) && this.#enqueue(frame, null);
    if (isQueued) this.#sent += 1;
    else this.#drop();
    return isQueued;
  }

  /** Resolves when all frames that were queued so far have arrived, or are lost. */
  arrived(): Promise<void> {
    if (!this.isOpen && this.#queue.isEmpty) return Promise.resolve();
    const arrived = this.#arrivals.add();
    this.#pings?.pingNow();
    return arrived;
  }

  /** @throws PeerError (by rejection) */
  ask(number: number, frame: Buffer, timeoutMs: number): Promise<Plain> {
    const state = this.#state;
    if (state.type === "closed") return Promise.reject(new PeerError("stopped", "the peer was removed"));
    if (state.type === "waiting") return Promise.reject(state.error);
    if (this.#asks.size >= this.#options.limits.asksMax || !this.#enqueue(frame, number)) {
      return Promise.reject(new PeerError("noRoom", "too much waits for this peer already"));
    }
    return this.#asks.open(number, timeoutMs);
  }

  close(reason: string): void {
    const wasOpen = this.#state.type === "open";
    this.#hangUp();
    this.#state = { type: "closed" };
    const stopped = new PeerError("stopped", reason);
    this.#forget(stopped, stopped);
    if (wasOpen) this.#options.onChange(false);
  }

  #drop(): void {
    this.#dropped += 1;
    this.#hasLost = true;
  }

  #socket(): Dialled["socket"] | null {
    return this.#state.type === "open" || this.#state.type === "connecting" ? this.#state.dialled.socket : null;
  }

  #hangUp(): void {
    this.#stopPings();
    if (this.#state.type === "waiting") clearTimeout(this.#state.timer);
    this.#countBytes();
    if (this.#state.type === "open" || this.#state.type === "connecting") this.#state.dialled.hangUp();
  }

  #countBytes(): void {
    const socket = this.#socket();
    this.#sentBytes += socket?.bytesWritten ?? 0;
    this.#receivedBytes += socket?.bytesRead ?? 0;
  }

  #enqueue(frame: Buffer, number: number | null): boolean {
    if (this.#state.type === "closed") return false;
    this.start();
    const { queueMax, offlineQueueMax } = this.#options.limits;
    const socket = this.#state.type === "open" ? this.#state.dialled.socket : null;
    const bytes = this.#queue.bytes + frame.length + (socket?.writableLength ?? 0);
    // A frame that would never fit is sent alone, since any valid frame must be possible.
    const isAlone = this.#queue.isEmpty && (socket?.writableLength ?? 0) === 0;
    const isExpected = this.#state.type === "connecting" && this.#options.isPeerReached?.() === true;
    if (bytes > (socket !== null || isExpected ? queueMax : offlineQueueMax) && !isAlone) return false;
    this.#queue.push({ frame, number });
    this.#flushSoon();
    return true;
  }

  /** Sends everything from one turn of the event loop together. */
  #flushSoon(): void {
    if (this.#isFlushDue || this.#state.type !== "open") return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#state.type !== "open") return;
    const { socket } = this.#state.dialled;
    while (!this.#queue.isEmpty && !socket.writableNeedDrain && !socket.destroyed) {
      const frames: Buffer[] = [];
      for (const { frame, number } of this.#queue.take()) {
        if (number === null || this.#asks.markSent(number)) frames.push(frame);
      }
      if (frames.includes(PING)) this.#pings?.onWritten();
      writeTogether(socket, frames);
    }
    if (!this.#hasLost || !this.#queue.isEmpty || this.#pings?.isClear === false) return;
    this.#reportLoss();
  }

  #reportLoss(): void {
    this.#hasLost = false;
    this.#options.onLoss?.();
  }

  #connect(): void {
    const { hello, limits, tls, introduction } = this.#options;
    const url = this.#urls[this.#url];
    if (url === undefined) {
      this.#onRoundFailed();
      const now = performance.now();
      this.#failingSince = this.#options.isPeerReached?.() === true ? (this.#failingSince ?? now) : null;
      this.#isBypassed = this.#failingSince !== null && now - this.#failingSince >= limits.bypassAfterMs;
      if (this.#isBypassed && this.#hasLost) this.#reportLoss();
      return;
    }
    try {
      const dialled = dial({
        url,
        hello,
        tls: tls(),
        limits,
        introduction,
        onOpen: (features) => {
          this.#onOpen(dialled, url, features);
        },
        onRemoved: (removal) => {
          this.#options.onRemoved(removal);
        },
        onFrame: (frame) => {
          this.#onFrame(frame);
        },
        onDrain: () => {
          this.#pings?.onDrain(this.#features);
          this.#flush();
        },
        onEnd: (error) => {
          this.#onEnd(error, url);
        },
      });
      this.#state = { type: "connecting", dialled, url, since: performance.now() };
    } catch (error) {
      if (!(error instanceof PeerError)) throw error;
      this.#onEnd(error, url);
    }
  }

  #onOpen(dialled: Dialled, url: string, features: readonly string[]): void {
    this.#state = { type: "open", dialled, since: performance.now() };
    this.#features = features;
    this.#failingSince = null;
    this.#isBypassed = false;
    this.#errors = [];
    this.#log.onOpen(url);
    this.#pings = new Pings({
      limits: this.#options.limits,
      missedPingsMax: () => (this.#options.line ?? this.#options.limits).missedPingsMax,
      send: () => {
        this.#arrivals.onPing();
        this.#queue.push({ frame: PING, number: null });
        this.#flushSoon();
      },
      onRoundTrip: (ms) => {
        this.#rttMs = ms;
        this.#arrivals.onPong();
      },
      onSilent: (intervals) => dialled.fail(new PeerError("closed", `no answer to ${intervals} pings`)),
      onCleared: () => this.#flushSoon(),
    });
    if (this.#arrivals.needsPing) this.#pings.pingNow();
    this.#options.onChange(true);
    this.#flush();
  }

  #onFrame({ type, body }: Frame): void {
    this.#pings?.onHeard();
    switch (type) {
      case "pong":
        // Other pongs are only signs of life.
        if (readMessage(body) === null) this.#pings?.onPong();
        else this.#options.line?.onLatePing();
        if (this.#arrivals.needsPing) this.#pings?.pingNow();
        break;
      case "answer": {
        const answer = readNumbered(body);
        this.#asks.answer(answer.number, answer.body);
        break;
      }
      case "failure": {
        const { number, reason } = readFailure(body);
        this.#asks.fail(number, new PeerError("refused", reason));
        break;
      }
      case "hello":
      case "accept":
      case "refuse":
      case "message":
      case "ask":
      case "ping":
        throw new FrameError(`a frame of the type ${type} came from the wrong side`);
    }
  }

  /**
   * Protocols send a message again if its answer does not come within some seconds. On a slow line the copies would delay
   * the next answers even more. So nothing is added there until all has arrived; then the protocol hears of the loss, and sends
   * what is still missing.
   */
  #isBackedUpFor(frame: Buffer): boolean {
    const { hello, limits } = this.#options;
    if (this.#pings?.isBackedUp !== true || hello.type !== "member") return false;
    return hello.channel === "bulk" || frame.length >= limits.bulkMin;
  }

  #stopPings(): void {
    this.#pings?.stop();
    this.#pings = null;
  }

  #onEnd(error: PeerError, url: string): void {
    const state = this.#state;
    if (state.type === "closed") return;
    this.#stopPings();
    this.#countBytes();
    this.#log.onEnd(url, error, this.#options.isPeerReached?.() ?? true);
    this.#errors.push(new PeerError(error.code, `${url}: ${error.message}`));
    this.#state = { type: "idle" };
    if (state.type === "open") {
      this.#hasLost = true;
      this.#url = 0;
      // A peer that accepts and then disconnects at once is not tried more often than one that is down.
      if (performance.now() - state.since > this.#options.limits.backoffMaxMs) this.#failedRounds = 0;
      this.#onRoundFailed();
      this.#options.onChange(false);
    } else {
      this.#url += 1;
      if (this.#url % TURN_URLS !== 0) this.#connect();
      else this.#state = { type: "waiting", timer: setTimeout(() => this.#connect(), 0), error };
    }
  }

  /** All addresses have failed, or the connection broke. Drops the queue, which would be outdated by the next attempt. */
  #onRoundFailed(): void {
    const { backoffMinMs, backoffMaxMs } = this.#options.limits;
    const reason = this.#errors.map(({ message }) => message).join("; ") || "no address of this peer is known";
    const refusal = this.#errors.find(({ code }) => code !== "closed" && code !== "unreachable");
    const error = new PeerError(refusal?.code ?? "unreachable", reason);
    this.#errors = [];
    this.#url = 0;
    // A random delay, so that members that lost the same peer don't all reconnect at once.
    const delayMs =
      Math.min(backoffMaxMs, backoffMinMs * 2 ** Math.min(this.#failedRounds, 30)) * (0.5 + Math.random() / 2);
    this.#failedRounds += 1;
    const timer = setTimeout(() => {
      this.#connect();
    }, delayMs);
    this.#state = { type: "waiting", timer, error };
    this.#forget(new PeerError("closed", reason), error);
  }

  #forget(sent: PeerError, unsent: PeerError): void {
    for (const { frame, number } of this.#queue.clear()) if (number === null && frame !== PING) this.#drop();
    this.#asks.failAll(sent, unsent);
    this.#arrivals.onEnd();
  }
}
