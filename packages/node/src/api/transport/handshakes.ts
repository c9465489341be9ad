import type { Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";

/** A handshake takes a few milliseconds. The member accepts one connection in each turn, so with two the line gets shorter. */
const HANDSHAKES_A_TURN = 2;

/**
 * Lets a few clients begin their TLS handshakes in each turn of the event loop. Node would do those of all clients whose
 * hellos have come, and after a break in the network these may be thousands.
 */
export class Handshakes {
  readonly #begin: (socket: Socket) => void;
  readonly #waiting = new Set<Socket>();
  #isServing = false;

  constructor(begin: (socket: Socket) => void) {
    this.#begin = begin;
  }

  /** Call it when the client's hello has come. A socket that closes loses its place. */
  add(socket: Socket): void {
    this.#waiting.add(socket);
    socket.once("close", () => this.#waiting.delete(socket));
    if (!this.#isServing) void this.#serve();
  }

  async #serve(): Promise<void> {
    this.#isServing = true;
    while (this.#waiting.size > 0) {
      await turn();
      let left = HANDSHAKES_A_TURN;
      for (const socket of this.#waiting) {
        if (left-- === 0) break;
        this.#waiting.delete(socket);
        if (!socket.destroyed) this.#begin(socket);
      }
    }
    this.#isServing = false;
  }
}
