/** Load: a number of clients, each of which makes one call after the other for a while. */

import { Connection } from "./grpc.ts";
import type { Call } from "./requests.ts";

export type Load = {
  /** The answered calls. */
  readonly calls: number;
  readonly perSecond: number;
  /** Milliseconds. */
  readonly p50: number;
  readonly p99: number;
  readonly failed: number;
};

/** More connections would cost the client more than they gain: HTTP/2 carries many calls over one. */
const CONNECTIONS_MAX = 24;

/** Clients that can be run several times. The time between their runs does not count. */
export class Clients {
  readonly #count: number;
  readonly #next: (number: number) => Call;
  readonly #connections: readonly Connection[];
  /** Of each answered call, in milliseconds. */
  readonly #times: number[] = [];
  #made = 0;
  #seconds = 0;

  constructor(endpoints: readonly string[], count: number, next: (number: number) => Call) {
    this.#count = count;
    this.#next = next;
    this.#connections = Array.from(
      { length: Math.min(count, CONNECTIONS_MAX) },
      (_, at) => new Connection(endpoints[at % endpoints.length] ?? ""),
    );
  }

  /** How long all runs took. */
  get seconds(): number {
    return this.#seconds;
  }

  /** Makes calls for so many seconds, and waits for the last answers. */
  async run(seconds: number): Promise<void> {
    const start = performance.now();
    const end = start + seconds * 1_000;
    await Promise.all(Array.from({ length: this.#count }, (_, client) => this.#callUntil(client, end)));
    this.#seconds += (performance.now() - start) / 1_000;
  }

  /** Closes the connections, and returns the load of all runs. */
  close(): Load {
    for (const connection of this.#connections) connection.close();
    const times = this.#times.toSorted((a, b) => a - b);
    const calls = times.length;
    const at = (share: number): number => times[Math.min(calls - 1, Math.floor(calls * share))] ?? NaN;
    return { calls, perSecond: calls / this.#seconds, p50: at(0.5), p99: at(0.99), failed: this.#made - calls };
  }

  async #callUntil(client: number, end: number): Promise<void> {
    const connection = this.#connections[client % this.#connections.length];
    while (connection !== undefined && performance.now() < end) {
      this.#made += 1;
      const { path, request } = this.#next(this.#made);
      const called = performance.now();
      try {
        await connection.call(path, request);
        this.#times.push(performance.now() - called);
      } catch {
        // It counts as made, and not as answered.
      }
    }
  }
}

export async function load(
  endpoints: readonly string[],
  count: number,
  seconds: number,
  next: (number: number) => Call,
): Promise<Load> {
  const clients = new Clients(endpoints, count, next);
  await clients.run(seconds);
  return clients.close();
}
