/** What a figure of the benchmark is, and the figures that are measured on one cluster after the other. */

import { until } from "./calls.ts";
import { Connection, Messages } from "./grpc.ts";
import { progressOf, say } from "./progress.ts";
import { eventsIn, get, put, putAll, watch } from "./requests.ts";
import type { Call } from "./requests.ts";
import type { Servers, Shape } from "./servers.ts";

/** `value` is compared; `detail` shows further values. */
export type Result = { readonly value: number; readonly detail: string };

/** One line of the table. `better` tells whether more or less is better. */
export type Figure = {
  readonly name: string;
  readonly unit: string;
  readonly better: "more" | "less";
  readonly shape: Shape;
} & (
  | { measure(servers: Servers): Promise<Result> }
  | { measureTogether(clusters: readonly Servers[]): Promise<readonly Result[]> }
);

/**
 * The seconds of a figure's load that are measured, and of the same load before. V8 compiles a function for speed only after thousands
 * of calls, and much of a member's code runs once for a whole batch of requests.
 */
export type Seconds = { readonly measured: number; readonly warm: number };

const VALUE = Buffer.alloc(256, "v");

const THREE: Shape = { size: 3, sync: true };

/**
 * Many watches of one key with one writer: the number of events a second that reach all watches. The same number of puts comes
 * first, and again until `warm` seconds have passed, and is not counted.
 */
export function watchFanOut(watchers: number, puts: number, { warm }: Seconds): Figure {
  return {
    shape: THREE,
    name: `watch fan-out, ${watchers} watches`,
    unit: "events/s",
    better: "more",
    async measure({ endpoints }) {
      const connections = endpoints.map((endpoint) => new Connection(endpoint));
      let events = 0;
      let created = 0;
      for (let at = 0; at < watchers; at++) {
        const { path, request } = watch("fan");
        const stream = connections[at % connections.length]?.open(path);
        stream?.on("error", () => undefined);
        const messages = new Messages();
        let isFirst = true;
        stream?.on("data", (piece: Buffer) => {
          for (const message of messages.take(piece)) {
            if (isFirst) created += 1;
            isFirst = false;
            events += eventsIn(message);
          }
        });
        stream?.write(request);
      }
      await until(() => created === watchers);
      const { path, request } = put("fan", VALUE);
      const write = async (): Promise<void> => {
        const due = events + watchers * puts;
        for (let at = 0; at < puts; at++) await connections[0]?.call(path, request);
        await until(() => events >= due);
      };
      const warmUntil = performance.now() + warm * 1_000;
      do await write();
      while (performance.now() < warmUntil);
      const start = performance.now();
      await write();
      const seconds = (performance.now() - start) / 1_000;
      for (const connection of connections) connection.close();
      return { value: (watchers * puts) / seconds, detail: `${puts} puts in ${seconds.toFixed(2)} s` };
    },
  };
}

/** The time from `kill -9` of the leader until another one has acknowledged a write. */
export function failover(times: number): Figure {
  return {
    shape: THREE,
    name: "kill -9 of the leader to the next write",
    unit: "ms",
    better: "less",
    async measure(servers) {
      const taken: number[] = [];
      for (let at = 0; at < times; at++) {
        const leader = await servers.leader();
        const others = servers.endpoints.filter((_, place) => place !== leader);
        await servers.kill(leader);
        const start = performance.now();
        await writeAnywhere(others);
        taken.push(performance.now() - start);
        servers.restart(leader);
        await servers.leader();
      }
      taken.sort((a, b) => a - b);
      return {
        value: taken[Math.floor(taken.length / 2)] ?? NaN,
        detail: `median of ${times}, from ${(taken[0] ?? NaN).toFixed(0)} to ${(taken.at(-1) ?? NaN).toFixed(0)} ms`,
      };
    },
  };
}

/**
 * Starts new calls at each member until one is answered. A single call is not enough: if its member had sent it to the killed
 * leader, it might be answered only after its timeout, and that is not measured here.
 */
export async function writeAnywhere(endpoints: readonly string[]): Promise<void> {
  const { path, request } = put("after", VALUE);
  const connections = endpoints.map((endpoint) => new Connection(endpoint));
  const end = performance.now() + 60_000;
  let isDone = false;
  while (!isDone && performance.now() < end) {
    for (const connection of connections) {
      connection.call(path, request).then(
        () => {
          isDone = true;
        },
        // The next call follows anyway.
        () => undefined,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
  for (const connection of connections) connection.close();
  if (!isDone) throw new Error("No write was acknowledged within a minute.");
}

const AGAIN_MS = 20;

/** Below etcd's limit `--max-txn-ops`. This measures the memory for keys, not the speed of writing them. */
const KEYS_PER_TXN = 100;

/** Fills the store with keys, and reads the members' memory. */
export function memoryAfter(keys: number): Figure {
  return {
    shape: THREE,
    name: `memory a member after ${keys.toLocaleString("en")} keys`,
    unit: "MiB",
    better: "less",
    async measure(servers) {
      const seconds = await fill(servers, keys / KEYS_PER_TXN, `lots of ${KEYS_PER_TXN} keys`, (lot) =>
        putAll(
          Array.from({ length: KEYS_PER_TXN }, (_, at) => `many/${String(lot * KEYS_PER_TXN + at).padStart(9, "0")}`),
          VALUE,
        ),
      );
      const memory = servers.memory().map((bytes) => bytes / 1024 ** 2);
      const mean = memory.reduce((sum, of) => sum + of, 0) / memory.length;
      return {
        value: mean,
        detail: `filled in ${seconds.toFixed(0)} s; ${memory.map((of) => of.toFixed(0)).join(", ")} MiB`,
      };
    },
  };
}

/** The time from the start of a killed member with a log of so many bytes until it has caught up and serves. */
export function recoveryOf(bytes: number): Figure {
  const value = Buffer.alloc(64 * 1024, "r");
  return {
    shape: THREE,
    name: `start after ${(bytes / 1024 ** 3).toFixed(2)} GiB of log`,
    unit: "s",
    better: "less",
    async measure(servers) {
      const puts = Math.ceil(bytes / value.length);
      await fill(servers, puts, "puts", (number) => put(`log/${number % 100}`, value));
      const leader = await servers.leader();
      const place = (leader + 1) % servers.endpoints.length;
      await servers.kill(place);
      say(`  ${servers.kind} starts again, with ${(servers.diskBytes(place) / 1024 ** 2).toFixed(0)} MiB of files`);
      const start = performance.now();
      servers.restart(place);
      await servers.leader();
      await readAt(servers.endpoints[place] ?? "");
      return { value: (performance.now() - start) / 1_000, detail: `${puts} puts of 64 KiB before` };
    },
  };
}

async function readAt(endpoint: string): Promise<void> {
  const { path, request } = get("log/0", false);
  const end = performance.now() + 120_000;
  while (performance.now() < end) {
    const connection = new Connection(endpoint);
    try {
      await connection.call(path, request);
      return;
    } catch {
      // Not yet.
      await new Promise((resolve) => setTimeout(resolve, 20));
    } finally {
      connection.close();
    }
  }
  throw new Error(`${endpoint} has not served in two minutes.`);
}

/** The number of calls at a time. */
const FILLERS = 64;
/** How often a call is repeated if the server was too busy. It writes the same each time. */
const TRIES = 20;

/** Makes `count` calls, and reports its progress. Resolves with the seconds that it took. */
async function fill(servers: Servers, count: number, what: string, call: (number: number) => Call): Promise<number> {
  const connections = servers.endpoints.map((endpoint) => new Connection(endpoint));
  const start = performance.now();
  const progress = progressOf(`  ${servers.kind} has taken ${what}`, count);
  let number = 0;
  let again = 0;
  await Promise.all(
    Array.from({ length: FILLERS }, async (_, client) => {
      const connection = connections[client % connections.length];
      while (connection !== undefined && number < count) {
        number += 1;
        const { path, request } = call(number);
        again += await patiently(() => connection.call(path, request));
        progress(number, again);
      }
    }),
  );
  for (const connection of connections) connection.close();
  return (performance.now() - start) / 1_000;
}

/** Repeats a call until it succeeds; returns the number of repetitions. */
async function patiently(call: () => Promise<unknown>): Promise<number> {
  for (let again = 0; ; again++) {
    try {
      await call();
      return again;
    } catch (error) {
      if (again === TRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  }
}
