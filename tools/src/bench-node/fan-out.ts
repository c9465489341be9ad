/** `npm run bench:node -- --fan-out`: observes a member while it sends the same to very many clients. */

import { callAll, once, until } from "./calls.ts";
import { HEAD, lineOf, observed } from "./observed.ts";
import { say } from "./progress.ts";
import { Receivers } from "./receivers.ts";
import { election, put, putAll, snapshot, watch } from "./requests.ts";
import type { Call } from "./requests.ts";
import { Servers } from "./servers.ts";
import type { Kind } from "./servers.ts";

type Act = () => Promise<void>;

export type FanOutCase = {
  readonly name: string;
  /** Connects the clients, and resolves with the part that is observed. */
  readonly prepare: (endpoints: readonly string[], receivers: Receivers) => Promise<Act>;
};

const SMALL = Buffer.alloc(100, "v");
const LARGE = Buffer.alloc(1_000_000, "v");
const ELECTION = "fan";
/** The only key of that election, and so its leader. */
const KEY = `${ELECTION}/1`;
const STREAMS = 20;

function times(count: number, act: (number: number) => void): void {
  for (let number = 0; number < count; number++) act(number);
}

/** So many puts for so many watchers, which share a few streams. */
function smallValues(puts: number, watchers: number, watchOf: (number: number) => Call): FanOutCase["prepare"] {
  return async (endpoints, receivers) => {
    times(STREAMS, (stream) =>
      receivers.watch(Array.from({ length: watchers / STREAMS }, (_, at) => watchOf(at * STREAMS + stream))),
    );
    await until(() => receivers.responses === watchers);
    return async () => {
      await callAll(endpoints, puts, "puts", () => put(KEY, SMALL));
      await until(() => receivers.events === puts * watchers);
    };
  };
}

/** One put for so many clients, each of which has a connection and gets a first response at once. */
function largeValue(clients: number, begin: (receivers: Receivers) => void): FanOutCase["prepare"] {
  return async (endpoints, receivers) => {
    await once(endpoints, put(KEY, SMALL));
    await connectAll(clients, receivers, begin);
    return async () => {
      await once(endpoints, put(KEY, LARGE));
      await until(() => receivers.have(LARGE.length));
    };
  };
}

/** A few at a time, since the system refuses connections if too many wait. */
async function connectAll(clients: number, receivers: Receivers, begin: (receivers: Receivers) => void): Promise<void> {
  for (let count = 1; count <= clients; count++) {
    begin(receivers);
    if (count % 100 === 0 || count === clients) await until(() => receivers.have(1));
  }
}

/** So many calls at once, each of which is answered with at least so many bytes. */
function manyCalls(receivers: Receivers, count: number, call: Call, bytes: number): Act {
  const connections = Array.from({ length: STREAMS }, () => receivers.connect());
  return () => {
    times(count, (number) => connections[number % STREAMS]?.(call, true));
    return until(() => receivers.have(bytes));
  };
}

export const FAN_OUT_CASES: readonly FanOutCase[] = [
  { name: "a put, 100,000 watchers", prepare: smallValues(1, 100_000, () => watch(KEY)) },
  { name: "500 puts, 10,000 watchers", prepare: smallValues(500, 10_000, () => watch(KEY)) },
  {
    name: "the same with 10,000 ranges",
    prepare: smallValues(500, 10_000, (number) => watch(KEY, `${KEY}/${number}`)),
  },
  { name: "1 MB, 1,000 watchers", prepare: largeValue(1_000, (receivers) => receivers.connect()(watch(KEY), false)) },
  {
    name: "1 MB, 300 watchers with JSON",
    prepare: largeValue(300, (receivers) => receivers.post("/v3/watch", { create_request: { key: btoa(KEY) } })),
  },
  {
    name: "1 MB, 1,000 observers of an election",
    prepare: largeValue(1_000, (receivers) => receivers.connect()(election("Observe", ELECTION), true)),
  },
  {
    name: "1 MB, 1,000 calls for its leader",
    async prepare(endpoints, receivers) {
      await once(endpoints, put(KEY, LARGE));
      return manyCalls(receivers, 1_000, election("Leader", ELECTION), LARGE.length);
    },
  },
  {
    name: "30 snapshots of 20 MB",
    async prepare(endpoints, receivers) {
      const keysOf = (lot: number): string[] => Array.from({ length: 100 }, (_, at) => `key/${lot}/${at}`);
      await callAll(endpoints, 200, "transactions", (lot) => putAll(keysOf(lot), Buffer.alloc(1_000, "v")));
      return manyCalls(receivers, 30, snapshot(), 20_000_000);
    },
  },
];

/** Each case with both kinds of servers. Each gets a new member. Resolves with whether all cases were carried out. */
export async function runFanOut(
  cases: readonly FanOutCase[],
  kinds: readonly Kind[],
  directoryOf: (kind: Kind) => string,
): Promise<boolean> {
  let isWhole = true;
  process.stdout.write(`${HEAD}\n`);
  for (const { name, prepare } of cases) {
    for (const kind of kinds) {
      say(`${kind}: ${name}`);
      const servers = await Servers.start(kind, directoryOf(kind), { size: 1, sync: true });
      const receivers = new Receivers(servers.endpoints[0] ?? "");
      try {
        const act = await prepare(servers.endpoints, receivers);
        const seen = await observed(servers, 0, 0, act);
        process.stdout.write(`${lineOf(kind, name, seen)}\n`);
        isWhole &&= seen.error === null;
      } finally {
        receivers.close();
        await servers.close();
      }
    }
  }
  return isWhole;
}
