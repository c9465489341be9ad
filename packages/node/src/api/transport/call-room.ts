/** Limits the memory for the open calls of all connections. Each connection has a limit too, but a client can open any number of them. */

import type { Crowd } from "../crowd.ts";
import type { Method } from "./transport.ts";

/** About the memory of a call that waits, with a short request. Long requests, watchers and answers are counted elsewhere. */
const CALL_BYTES = { stream: 4 * 1024, unary: 8 * 1024 };

export class CallRoom {
  readonly #taken = new Map<Method, number>();
  readonly #crowd: Crowd;

  constructor(crowd: Crowd) {
    this.#crowd = crowd;
  }

  /** Returns whether there was room for another call. */
  take(method: Method): boolean {
    if (!this.#crowd.hasRoomFor(this.#taken.get(method) ?? 0)) return false;
    this.#add(method, CALL_BYTES[method.kind]);
    return true;
  }

  giveBack(method: Method): void {
    this.#add(method, -CALL_BYTES[method.kind]);
  }

  #add(method: Method, bytes: number): void {
    this.#taken.set(method, (this.#taken.get(method) ?? 0) + bytes);
    this.#crowd.add(bytes);
  }
}
