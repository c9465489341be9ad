/** The figures that count calls a second. Both clusters run at once, and get their load in turns. */

import { availableParallelism } from "node:os";
import type { Figure, Result, Seconds } from "./figures.ts";
import { Clients, load } from "./load.ts";
import type { Load } from "./load.ts";
import { get, put } from "./requests.ts";
import type { Call } from "./requests.ts";
import type { Servers } from "./servers.ts";
import { fairSeconds, takeTurns } from "./turns.ts";
import type { TurnTaker } from "./turns.ts";

const VALUE = Buffer.alloc(256, "v");
const KEYS = 10_000;
/** Seconds of puts before each measurement of load, and the minimum number of clients for them. */
const WARM_S = 5;
const WARM_CLIENTS = 100;

/** A turn ends with fewer and fewer open calls, so it has to be long enough for many calls of each client. */
const TURN_S = { least: 0.2, perClient: 0.001 };

function keyOf(number: number): string {
  return `key/${String(number % KEYS).padStart(8, "0")}`;
}

function putOf(number: number): Call {
  return put(keyOf(number), VALUE);
}

/** Both kinds of servers are slow at their first writes. */
export async function warmedUp(endpoints: readonly string[]): Promise<void> {
  await putsOf(endpoints, WARM_CLIENTS, WARM_S);
}

export function putsOf(endpoints: readonly string[], clients: number, seconds: number): Promise<Load> {
  return load(endpoints, clients, seconds, putOf);
}

export function putsAt(clients: number, seconds: Seconds): Figure {
  return rateOf(`puts, ${clients} client${clients === 1 ? "" : "s"}`, clients, seconds, putOf);
}

/** Puts without agreement and without a disk: the cost of the API, the shell and the store. */
export function putsAlone(clients: number, seconds: Seconds): Figure {
  return {
    ...putsAt(clients, seconds),
    name: `puts, ${clients} clients, one member, no fsync`,
    shape: { size: 1, sync: false },
  };
}

export function readsAt(clients: number, seconds: Seconds, isSerializable: boolean): Figure {
  const name = `${isSerializable ? "serializable" : "linearizable"} reads, ${clients} clients`;
  return rateOf(name, clients, seconds, (number) => get(keyOf(number), isSerializable));
}

function rateOf(name: string, clients: number, { warm, measured }: Seconds, next: (number: number) => Call): Figure {
  return {
    shape: { size: 3, sync: true },
    name,
    unit: "/s",
    better: "more",
    async measureTogether(clusters) {
      await loadInTurns(clusters, Math.max(clients, WARM_CLIENTS), WARM_S, putOf);
      if (warm > 0) await loadInTurns(clusters, clients, warm, next);
      return await loadInTurns(clusters, clients, measured, next);
    },
  };
}

async function loadInTurns(
  clusters: readonly Servers[],
  count: number,
  seconds: number,
  next: (number: number) => Call,
): Promise<readonly Result[]> {
  const loads = await Promise.all(
    clusters.map(
      async (servers) => new LoadInTurns(servers, new Clients(await servers.endpointsFromLeader(), count, next)),
    ),
  );
  await takeTurns(loads, seconds, Math.max(TURN_S.least, count * TURN_S.perClient));
  return fairSeconds(loads, availableParallelism()).map((fair, index) => (loads[index] as LoadInTurns).close(fair));
}

/** One cluster's load, and the processor time that its members take for it. */
class LoadInTurns implements TurnTaker {
  readonly #servers: Servers;
  readonly #clients: Clients;
  readonly #usedBefore: number;
  #usedInTurns = 0;

  constructor(servers: Servers, clients: Clients) {
    this.#servers = servers;
    this.#clients = clients;
    this.#usedBefore = this.#used();
  }

  get seconds(): number {
    return this.#clients.seconds;
  }

  /** The members' processor time between its turns. */
  get putOff(): number {
    return this.#used() - this.#usedBefore - this.#usedInTurns;
  }

  async run(seconds: number): Promise<void> {
    const before = this.#used();
    await this.#clients.run(seconds);
    this.#usedInTurns += this.#used() - before;
  }

  /** @param seconds the time that counts as its own */
  close(seconds: number): Result {
    const { calls, p50, p99, failed } = this.#clients.close();
    const used = this.#used() - this.#usedBefore;
    const details = [
      `p50 ${p50.toFixed(1)} ms`,
      `p99 ${p99.toFixed(1)} ms`,
      `${((used / calls) * 1e6).toFixed(0)} µs of the members' processor time for each call`,
      `${((100 * this.putOff) / used).toFixed(0)}% of it between its turns`,
      ...(failed > 0 ? [`${failed} failed`] : []),
    ];
    return { value: calls / seconds, detail: details.join(", ") };
  }

  #used(): number {
    return this.#servers.endpoints.reduce((sum, _, place) => sum + this.#servers.processorSeconds(place), 0);
  }
}
