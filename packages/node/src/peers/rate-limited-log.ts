import { shortened } from "./handshake.ts";
import type { PeerLog } from "./types.ts";

const PERIOD_MS = 60_000;
/** The most warnings in a period, for one machine and in all. */
const OF_ADDRESS_MAX = 10;
const ALL_MAX = 1_000;

/**
 * Logs warnings about other machines, each once a minute. A reason may quote what any sender has chosen, so their length and number
 * are limited: frequent attempts must not fill the disk.
 */
export class RateLimitedLog {
  readonly #log: PeerLog;
  readonly #message: string;
  /** When the period began, its warnings, and their number by address. */
  #since = -Infinity;
  readonly #logged = new Set<string>();
  readonly #counts = new Map<string, number>();

  /** @param message of each warning; the details contain the reason */
  constructor(log: PeerLog, message: string) {
    this.#log = log;
    this.#message = message;
  }

  warn(address: string, details: object, wholeReason: string): void {
    const now = performance.now();
    if (now - this.#since >= PERIOD_MS) {
      this.#since = now;
      this.#logged.clear();
      this.#counts.clear();
    }
    const reason = shortened(wholeReason);
    const key = `${address} ${reason}`;
    const count = this.#counts.get(address) ?? 0;
    if (this.#logged.has(key) || count >= OF_ADDRESS_MAX || this.#logged.size >= ALL_MAX) return;
    this.#logged.add(key);
    this.#counts.set(address, count + 1);
    this.#log.warn({ ...details, address, reason }, this.#message);
  }
}
