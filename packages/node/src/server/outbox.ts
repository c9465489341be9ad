/**
 * Sends the messages that should arrive in order, such as entries of the log, in slices. For a member that lags, one step of the
 * protocol returns dozens of long ones, and encoding them in one turn would hold up clients and heartbeats. To the protocol, a
 * message that waits here is on its way.
 */

import type { NodeId } from "@quorate/core";

export type OutboxOptions<M> = {
  /** Encodes a message, and hands it to the transport. */
  readonly send: (to: NodeId, message: M) => void;
  /** Whether a message is a part of a snapshot. By default none is. */
  readonly isChunk?: (message: M) => boolean;
  readonly now: () => number;
  /** Called when `send` has thrown in a later turn. Afterwards nothing is sent. */
  readonly onFailure: (error: unknown) => void;
};

/** After sending to a member has taken so many milliseconds, its further messages wait for the next turn. */
const SLICE_MS = 8;

/** Chunks fill each slice for a long time, and a client's write needs several turns. So their slices are this many times shorter. */
const CHUNK_TIMES = 4;

/** The messages that wait for one member, and the time that its present slice has taken. */
type Line<M> = { waiting: M[]; spentMs: number };

export class Outbox<M> {
  readonly #options: OutboxOptions<M>;
  /** Each member has slices of its own, so that one that lags does not delay those that a commit needs. */
  readonly #lines = new Map<NodeId, Line<M>>();
  #turn: NodeJS.Immediate | null = null;
  #isStopped = false;

  constructor(options: OutboxOptions<M>) {
    this.#options = options;
  }

  send(to: NodeId, message: M): void {
    if (this.#isStopped) return;
    const line = this.#lines.get(to) ?? this.#newLine(to);
    // Unless a message waits, the slices end with the next turn that comes anyway.
    this.#turn ??= setImmediate(() => this.#nextSlices()).unref();
    if (line.spentMs >= SLICE_MS) {
      line.waiting.push(message);
      this.#turn.ref();
      return;
    }
    const { send, now, isChunk } = this.#options;
    const begun = now();
    send(to, message);
    line.spentMs += (now() - begun) * (isChunk?.(message) === true ? CHUNK_TIMES : 1);
  }

  /** Waiting messages are lost. */
  stop(): void {
    this.#isStopped = true;
    this.#lines.clear();
    if (this.#turn !== null) clearImmediate(this.#turn);
  }

  #newLine(to: NodeId): Line<M> {
    const line: Line<M> = { waiting: [], spentMs: 0 };
    this.#lines.set(to, line);
    return line;
  }

  #nextSlices(): void {
    this.#turn = null;
    const lines = [...this.#lines];
    this.#lines.clear();
    try {
      for (const [to, { waiting }] of lines) for (const message of waiting) this.send(to, message);
    } catch (error) {
      this.stop();
      this.#options.onFailure(error);
    }
  }
}
