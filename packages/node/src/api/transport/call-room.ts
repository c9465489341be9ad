/** Limits the memory for the open calls of all connections. Each connection has a limit too, but a client can open any number of them. */

import type { Method } from "./transport.ts";

/** About the memory of a call that waits, with a short request. Long requests, watchers and answers have limits of their own. */
const CALL_BYTES = { stream: 4 * 1024, unary: 8 * 1024 };

/** A method's calls may take so many times the room that is left. So a crowd that watches or waits for locks keeps no other method out. */
const TIMES_LEFT = 4;

export class CallRoom {
  readonly #taken = new Map<Method, number>();
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  /** Returns whether there was room for another call. */
  take(method: Method): boolean {
    if ((this.#taken.get(method) ?? 0) >= TIMES_LEFT * this.#left) return false;
    this.#add(method, CALL_BYTES[method.kind]);
    return true;
  }

  giveBack(method: Method): void {
    this.#add(method, -CALL_BYTES[method.kind]);
  }

  #add(method: Method, bytes: number): void {
    this.#taken.set(method, (this.#taken.get(method) ?? 0) + bytes);
    this.#left -= bytes;
  }
}
