/**
 * `npm run bench:node -- --jobs`: measures jobs that take a member long. For each job, it prints the processor time, the
 * longest wait of another client's put, the longest turn of the member's event loop, and the member's memory. It also prints how much
 * processor time the host of a virtual machine has taken away, since the waits then say little about the member.
 */

import { setTimeout as pause } from "node:timers/promises";
import { answered, callAll, CLIENTS, once } from "./calls.ts";
import { HEAD, labelOf, lineOf, observed } from "./observed.ts";
import type { Observed } from "./observed.ts";
import { say } from "./progress.ts";
import { compact, deleteRange, get, grantLease, leases, put, putAll, range, rangeOfAll } from "./requests.ts";
import { revisionIn, snapshot } from "./requests.ts";
import type { Call } from "./requests.ts";
import { Servers } from "./servers.ts";
import type { Kind } from "./servers.ts";
import { medianStart, started } from "./starts.ts";

/** How much data the jobs have. */
export type Data = { readonly keys: number; readonly valueBytes: number; readonly heapMiB?: number };

type Job = { readonly name: string; readonly run: (servers: Servers, data: Data) => Promise<void> };

/** Each job runs when its result is asked for. */
type Results = AsyncGenerator<Observed, void>;

/** Jobs that run one after the other on the same servers. `run` gives a result for each name. */
type Series = {
  readonly names: readonly string[];
  readonly run: (kind: Kind, newDirectory: () => string, data: Data) => Results;
};

type Chosen = Series & { readonly kind: Kind };

const LEASE_TTL_S = 5;
/** Primes, so that keys this far apart are all different, and each is on another page than the one before. */
const STRIDE = { read: 6_007, write: 7_919 };
/** In the cluster of three, a snapshot replaces the log after a tenth of the writes that the third member misses. */
const SNAPSHOTS = 10;
/** Before a whole cluster is killed, it gets transactions that write this share of the keys so many times. */
const REWRITES = { share: 1 / 20, times: 12, putsAtOnce: 10 };
/** Shows what each start costs, so it has the same few keys in each run. */
const SMALL_START = { keys: 10_000, valueBytes: 100 };

function keyOf(number: number): string {
  return `job/${String(number).padStart(9, "0")}`;
}

function putAllOf({ keys, valueBytes }: Data, count: number, step: number): (servers: Servers) => Promise<void> {
  const value = Buffer.alloc(valueBytes, "v");
  return ({ endpoints }) => callAll(endpoints, count, "puts", (number) => put(keyOf((number * step) % keys), value));
}

const JOBS: readonly Job[] = [
  { name: "put all, one by one", run: (servers, data) => putAllOf(data, data.keys, 1)(servers) },
  { name: "read all at once", run: ({ endpoints }) => once(endpoints, rangeOfAll()) },
  {
    name: "100 clients read a hundredth each",
    run: ({ endpoints }, { keys }) => {
      const startOf = (number: number): string => keyOf(Math.floor((number * keys) / CLIENTS));
      return callAll(endpoints, CLIENTS, "reads", (number) => range(startOf(number), startOf(number + 1)));
    },
  },
  { name: "save a snapshot", run: ({ endpoints }) => once(endpoints, snapshot()) },
  {
    name: "read a tenth, here and there",
    run: ({ endpoints }, { keys }) =>
      callAll(endpoints, keys / 10, "reads", (number) => get(keyOf((number * STRIDE.read) % keys), false)),
  },
  {
    name: "write a tenth again, here and there",
    run: (servers, data) => putAllOf(data, data.keys / 10, STRIDE.write)(servers),
  },
  {
    name: "delete a fifth at once",
    run: ({ endpoints }, { keys }) => once(endpoints, deleteRange(keyOf(0), keyOf(keys / 5))),
  },
  {
    name: "compact",
    run: async ({ endpoints }) => {
      const revision = await answered(endpoints, get("none", false), revisionIn);
      await once(endpoints, compact(revision));
    },
  },
  {
    name: "end leases, a tenth as many",
    run: async ({ endpoints }, { keys }) => {
      await callAll(endpoints, keys / 10, "leases", () => grantLease(LEASE_TTL_S));
      // An answer without leases has only its header.
      while ((await answered(endpoints, leases(), ({ length }) => length)) > 64) await pause(200);
    },
  },
];

const ALONE = [...JOBS.map(({ name }) => name), "start after kill -9"];

const SERIES: readonly Series[] = [
  { names: ALONE, run: alone },
  { names: ["start with 10,000 keys after a stop"], run: smallStart },
  { names: ["one of three sends a snapshot", "another one starts and receives it"], run: caughtUp },
  { names: ["three write a twentieth 12 times", "all three start after kill -9"], run: allKilled },
];

/** The jobs whose line in the table has `text` in it, with the earlier ones of their series, which make their data. */
export function jobsWith(text: string, kinds: readonly Kind[]): readonly Chosen[] {
  return kinds.flatMap((kind) =>
    SERIES.flatMap(({ names, run }) => {
      const count = names.findLastIndex((name) => labelOf(kind, name).includes(text)) + 1;
      return count === 0 ? [] : [{ kind, names: names.slice(0, count), run }];
    }),
  );
}

/** Resolves with whether all jobs were carried out. */
export async function runJobs(
  data: Data,
  chosen: readonly Chosen[],
  directoryOf: (kind: Kind) => string,
): Promise<boolean> {
  let isWhole = true;
  const print = (line: string): void => {
    process.stdout.write(`${line}\n`);
  };
  print(`${data.keys.toLocaleString("en")} keys of ${data.valueBytes} bytes`);
  print(HEAD);
  for (const { kind, names, run } of chosen) {
    const results = run(kind, () => directoryOf(kind), data);
    for (const name of names) {
      say(labelOf(kind, name));
      const result = await results.next();
      if (result.done === true) throw new Error(`"${labelOf(kind, name)}" gave no result.`);
      print(lineOf(kind, name, result.value));
      isWhole &&= result.value.error === null;
    }
    // Stops the servers.
    await results.return();
  }
  return isWhole;
}

async function* alone(kind: Kind, newDirectory: () => string, data: Data): Results {
  const servers = await Servers.start(kind, newDirectory(), { size: 1, sync: true, ...heapOf(data) });
  try {
    for (const { run } of JOBS) yield await observed(servers, 0, 0, () => run(servers, data));
    yield await started(servers, "SIGKILL");
  } finally {
    await servers.close();
  }
}

async function* smallStart(kind: Kind, newDirectory: () => string): Results {
  yield await medianStart(kind, newDirectory, putAllOf(SMALL_START, SMALL_START.keys, 1));
}

function heapOf({ heapMiB }: Data): { readonly heapMiB?: number } {
  return heapMiB === undefined ? {} : { heapMiB };
}

/** A member of three comes back when the others' logs no longer have what it missed, so that it needs a snapshot. */
async function* caughtUp(kind: Kind, newDirectory: () => string, data: Data): Results {
  const snapshotCount = Math.max(1_000, Math.ceil(data.keys / SNAPSHOTS));
  const servers = await Servers.start(kind, newDirectory(), { size: 3, sync: true, snapshotCount, ...heapOf(data) });
  try {
    const leader = await servers.leader();
    const [lost, follower] = [0, 1, 2].filter((place) => place !== leader);
    if (lost === undefined || follower === undefined) return;
    const at = (place: number): readonly string[] => servers.endpoints.slice(place, place + 1);
    await servers.kill(lost);
    say(`${kind}: puts while a member is down`);
    const value = Buffer.alloc(data.valueBytes, "v");
    await callAll(at(leader), data.keys, "puts", (number) => put(keyOf(number), value));
    const revision = Number(await answered(at(leader), get("none", false), revisionIn));
    say(`${kind}: a member receives a snapshot`);
    const isBack = async (): Promise<boolean> =>
      Number(await answered(at(lost), get("none", true), revisionIn).catch(() => 0)) >= revision;
    const sending = await observed(servers, leader, leader, async () => {
      servers.restart(lost);
      while (!(await isBack())) await pause(50);
    });
    yield sending;
    yield {
      ...sending,
      processorSeconds: servers.processorSeconds(lost),
      pauseMs: null,
      turnMs: await servers.longestTurnMs(lost),
      memory: servers.memoryOf(lost),
    };
  } finally {
    await servers.close();
  }
}

/** All members of three are killed just after scattered writes, which leave the most to apply at the next start. */
async function* allKilled(kind: Kind, newDirectory: () => string, data: Data): Results {
  const servers = await Servers.start(kind, newDirectory(), { size: 3, sync: true, ...heapOf(data) });
  try {
    const { share, times, putsAtOnce } = REWRITES;
    const [keys, value] = [Math.ceil(data.keys * share), Buffer.alloc(data.valueBytes, "v")];
    const transaction = (number: number): Call => {
      const some = Array.from({ length: putsAtOnce }, (_, at) =>
        keyOf(((number * putsAtOnce + at) * STRIDE.write) % keys),
      );
      return putAll([...new Set(some)], value);
    };
    const leader = await servers.leader();
    const write = (): Promise<void> =>
      callAll(servers.endpoints.slice(leader, leader + 1), (keys * times) / putsAtOnce, "transactions", transaction);
    yield await observed(servers, leader, leader, write);
    yield await started(servers, "SIGKILL");
  } finally {
    await servers.close();
  }
}
