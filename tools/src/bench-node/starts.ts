/** Measures a member's start, from a new process to its first linearizable read. */

import { setTimeout as pause } from "node:timers/promises";
import { once } from "./calls.ts";
import type { Observed } from "./observed.ts";
import { get } from "./requests.ts";
import { Servers } from "./servers.ts";
import type { Kind } from "./servers.ts";
import { watchStolenTime } from "./stolen-time.ts";

const ROUNDS = 5;
/** A round before these does not count. Its member serves for this time, in which quorate stores its compiled code. */
const WARM_UP_MS = 4_000;

/** Ends all members by the signal, and waits until each of them serves again. Observes the one that takes the most processor time. */
export async function started(servers: Servers, signal: NodeJS.Signals): Promise<Observed> {
  const places = [...servers.endpoints.keys()];
  await Promise.all(places.map((place) => servers.kill(place, signal)));
  const [start, stolenPercent] = [performance.now(), watchStolenTime()];
  for (const place of places) servers.restart(place);
  for (const endpoint of servers.endpoints) while (!(await isServing([endpoint]))) await pause(20);
  const seconds = (performance.now() - start) / 1_000;
  const [busiest = 0] = places.toSorted((a, b) => servers.processorSeconds(b) - servers.processorSeconds(a));
  return {
    seconds,
    processorSeconds: servers.processorSeconds(busiest),
    pauseMs: null,
    turnMs: await servers.longestTurnMs(busiest),
    memory: servers.memoryOf(busiest),
    stolenPercent: stolenPercent(),
    error: null,
  };
}

/** Fills a new member, stops it at once, and starts it again. Of several such rounds, this is the one with the median processor time. */
export async function medianStart(
  kind: Kind,
  newDirectory: () => string,
  fill: (servers: Servers) => Promise<void>,
): Promise<Observed> {
  const rounds: Observed[] = [];
  for (let round = 0; round <= ROUNDS; round++) {
    const servers = await Servers.start(kind, newDirectory(), { size: 1, sync: true });
    try {
      await fill(servers);
      const seen = await started(servers, "SIGTERM");
      if (round === 0) await pause(WARM_UP_MS);
      else rounds.push(seen);
    } finally {
      await servers.close();
    }
  }
  const median = rounds.toSorted((a, b) => a.processorSeconds - b.processorSeconds)[ROUNDS >> 1];
  if (median === undefined) throw new Error("No start was measured.");
  return median;
}

function isServing(endpoints: readonly string[]): Promise<boolean> {
  return once(endpoints, get("other", false)).then(
    () => true,
    () => false,
  );
}
