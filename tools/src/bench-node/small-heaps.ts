/** `npm run bench:node -- --small-heaps`: whether members survive when clients use up all their limits on memory at once. */

import { setTimeout as pause } from "node:timers/promises";
import { callAll, once, until } from "./calls.ts";
import { Connection } from "./grpc.ts";
import { heavyLoad, LONG_VALUE, READ } from "./heavy-load.ts";
import type { HeavyLoad, Tally } from "./heavy-load.ts";
import { say } from "./progress.ts";
import { Receivers } from "./receivers.ts";
import { firstOfSession, grantLease, openSession, put, putAndRead, watch } from "./requests.ts";
import { Servers } from "./servers.ts";

export type SmallHeapCase = {
  readonly name: string;
  readonly size: number;
  readonly heapMiB: number;
  /** Adds what stays in memory during the load. The leader's endpoint is the first. */
  readonly prepare?: (endpoints: readonly string[], receivers: Receivers) => Promise<void>;
};

export type Survival = HeavyLoad & {
  readonly ended: number;
  /** The most that a member's process had, and the lowest `quorate_memory_limits_ratio`. */
  readonly memoryMiB: number;
  readonly limitsRatio: number;
};

export const SMALL_HEAP_CASES: readonly SmallHeapCase[] = [
  { name: "three members", size: 3, heapMiB: 128 },
  { name: "five members", size: 5, heapMiB: 128 },
  { name: "13,000 watch streams", size: 3, heapMiB: 256, prepare: (_, receivers) => watchStreams(receivers, 13) },
  { name: "3,000 sessions", size: 3, heapMiB: 128, prepare: (endpoints) => leftSessions(endpoints, 3_000) },
  {
    name: "250,000 leases",
    size: 3,
    heapMiB: 128,
    prepare: (endpoints) => callAll(endpoints, 250_000, "leases", () => grantLease(3_600)),
  },
];

/** So many long values for each MiB of heap are nearly the limit for the commands under way, and for one answer. */
const VALUES_PER_MIB = 2.15;
const STREAMS_PER_CONNECTION = 1_000;
/** Nearly the longest answer that a session keeps. */
const KEPT_VALUE = Buffer.alloc(7_000, "v");
const SAMPLE_MS = 250;

async function watchStreams(receivers: Receivers, connections: number): Promise<void> {
  for (let connection = 0; connection < connections; connection++) {
    const begin = receivers.connect();
    for (let stream = 0; stream < STREAMS_PER_CONNECTION; stream++) begin(watch(`idle/${connection}/${stream}`), false);
    await until(() => receivers.have(1));
  }
}

/** Clients that each make one request in a session, and leave. */
async function leftSessions(endpoints: readonly string[], count: number): Promise<void> {
  await once(endpoints, put("kept", KEPT_VALUE));
  const connection = new Connection(endpoints[0] ?? "");
  const [open, write] = [openSession(), putAndRead("session", "kept", "")];
  for (let left = count; left > 0; left--) {
    const metadata = firstOfSession(await connection.call(open.path, open.request));
    await connection.call(write.path, write.request, "dropped", metadata);
  }
  connection.close();
}

export async function measureSurvival(of: SmallHeapCase, seconds: number, directory: string): Promise<Survival> {
  const servers = await Servers.start("quorate", directory, { size: of.size, sync: true, heapMiB: of.heapMiB });
  const endpoints = await servers.endpointsFromLeader();
  const receivers = new Receivers(endpoints[0] ?? "");
  try {
    const values = Math.round(of.heapMiB * VALUES_PER_MIB);
    await callAll(endpoints, values, "long values", (number) => put(`${READ.from}${number}`, LONG_VALUE));
    await of.prepare?.(endpoints, receivers);
    say(`  ${seconds} s of load`);
    const load = heavyLoad(endpoints, values, seconds);
    const worst = await worstDuring(load, servers);
    return { ...(await load), ...worst, ended: servers.endedCount };
  } finally {
    receivers.close();
    await servers.close();
  }
}

async function worstDuring(
  work: Promise<unknown>,
  servers: Servers,
): Promise<Pick<Survival, "memoryMiB" | "limitsRatio">> {
  const worst = { memoryMiB: 0, limitsRatio: 1 };
  const sample = async (_: string, place: number): Promise<void> => {
    worst.memoryMiB = Math.max(worst.memoryMiB, servers.memoryOf(place)?.own ?? 0);
    // A member that has ended is counted afterwards.
    const ratio = await servers.metric(place, "quorate_memory_limits_ratio").catch(() => 1);
    worst.limitsRatio = Math.min(worst.limitsRatio, ratio);
  };
  const over = work.then(() => "over");
  do await Promise.all(servers.endpoints.map(sample));
  while ((await Promise.race([over, pause(SAMPLE_MS)])) !== "over");
  return worst;
}

const COLUMNS = ["heap MiB", "ended", "memory MiB", "limits", "long puts", "long answers", "short puts"];

export const SMALL_HEAPS_HEAD: string = lineOf("", COLUMNS);

export function survivalRow({ name, heapMiB }: SmallHeapCase, seen: Survival): string {
  const calls = [seen.longPuts, seen.longAnswers, seen.shortPuts].map(textOf);
  return lineOf(name, [
    `${heapMiB}`,
    `${seen.ended}`,
    seen.memoryMiB.toFixed(0),
    seen.limitsRatio.toFixed(2),
    ...calls,
  ]);
}

function textOf({ answered, failed }: Tally): string {
  return `${answered} of ${answered + failed}`;
}

function lineOf(name: string, cells: readonly string[]): string {
  return name.padEnd(22) + cells.map((cell) => cell.padStart(15)).join("");
}
