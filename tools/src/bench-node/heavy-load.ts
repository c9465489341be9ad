/** Clients that ask more of each member than fits into its heap: long writes, long answers to writes, and long reads. */

import { setTimeout as pause } from "node:timers/promises";
import { Connection } from "./grpc.ts";
import { put, putAndRead, range } from "./requests.ts";
import type { Call } from "./requests.ts";

export const LONG_VALUE: Buffer = Buffer.alloc(100_000, "v");

/** The keys that the long reads and answers contain. */
export const READ: { readonly from: string; readonly end: string } = { from: "read/", end: "read0" };

/** As clients do after an error, so that refusals don't take all the processor time. */
const BACK_OFF_MS = 500;

export type Tally = { answered: number; failed: number };

/** `shortPuts` are those of one more client at each member, which should notice little of the others. */
export type HeavyLoad = { readonly [kind in "longPuts" | "longAnswers" | "shortPuts"]: Tally };

/** @param writers the number of clients with long puts at each member */
export async function heavyLoad(endpoints: readonly string[], writers: number, seconds: number): Promise<HeavyLoad> {
  const load = { longPuts: tally(), longAnswers: tally(), shortPuts: tally() };
  const end = performance.now() + seconds * 1_000;
  const clients = async (endpoint: string, calls: readonly Call[], counts: Tally): Promise<void> => {
    const connection = new Connection(endpoint);
    await Promise.all(calls.map((call) => repeat(connection, call, end, counts)));
    connection.close();
  };
  const longPuts = Array.from({ length: writers }, (_, at) => put(`write/${at}`, LONG_VALUE));
  const longAnswers = [putAndRead("write/any", READ.from, READ.end), range(READ.from, READ.end)];
  await Promise.all(
    endpoints.flatMap((endpoint) => [
      clients(endpoint, longPuts, load.longPuts),
      clients(endpoint, longAnswers, load.longAnswers),
      clients(endpoint, [put("short", Buffer.from("1"))], load.shortPuts),
    ]),
  );
  return load;
}

function tally(): Tally {
  return { answered: 0, failed: 0 };
}

/** Calls at least once: on a busy machine, the time can be over before the last client begins. */
async function repeat(connection: Connection, { path, request }: Call, end: number, counts: Tally): Promise<void> {
  do {
    try {
      await connection.call(path, request, "dropped");
      counts.answered += 1;
    } catch {
      counts.failed += 1;
      await pause(BACK_OFF_MS);
    }
  } while (performance.now() < end);
}
