/**
 * Whether the line between this member and a peer is full: on one of their connections data arrive, and the ping behind them does not.
 * If a router has one deep queue for all connections, the others are then silent for seconds although they work. Closing them would make
 * the protocol send its data again, which keeps the line full.
 */

import type { PeerLimits } from "./types.ts";

/** A full line shows in each ping interval, except one in which a ping arrives. */
const RECENT_INTERVALS = 3;

/** On a full line, a connection may be silent so many times as long. It may be broken all the same. */
const SILENCE_TIMES = 4;

export class FullLine {
  readonly #limits: Pick<PeerLimits, "pingMs" | "missedPingsMax">;
  #seenAt = -Infinity;

  constructor(limits: Pick<PeerLimits, "pingMs" | "missedPingsMax">) {
    this.#limits = limits;
  }

  /** The present limit for each connection with the peer, in either direction. */
  get missedPingsMax(): number {
    const { pingMs, missedPingsMax } = this.#limits;
    const isFull = performance.now() - this.#seenAt < RECENT_INTERVALS * pingMs;
    return isFull ? SILENCE_TIMES * missedPingsMax : missedPingsMax;
  }

  /** Called on both sides for each pong that answers data instead of a ping. */
  onLatePing(): void {
    this.#seenAt = performance.now();
  }
}
