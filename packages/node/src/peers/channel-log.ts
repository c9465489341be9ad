/** The log lines about one channel's attempts to connect. */

import type { Hello } from "./handshake.ts";
import type { PeerError, PeerLog } from "./types.ts";

export class ChannelLog {
  readonly #log: PeerLog;
  readonly #name: object;
  readonly #isBulk: boolean;
  /** For each address, the last reason logged, so that a peer that stays down is not logged for each attempt. */
  readonly #reasons = new Map<string, string>();

  constructor(log: PeerLog, hello: Hello) {
    this.#log = log;
    this.#isBulk = hello.type === "member" && hello.channel === "bulk";
    this.#name = hello.type === "member" ? { peer: hello.to, channel: hello.channel } : {};
  }

  onOpen(url: string): void {
    this.#reasons.clear();
    this.#log.debug({ ...this.#name, url }, "connected to a peer");
  }

  onEnd(url: string, { code, message }: PeerError, isPeerReached: boolean): void {
    // The other channel reports a peer that is down.
    if (this.#isBulk && !isPeerReached) return;
    if (this.#reasons.get(url) === message) return;
    this.#reasons.set(url, message);
    this.#log.warn({ ...this.#name, url, code, reason: message }, "no connection to a peer");
  }
}
