/** The clients of a job. They open their own connections to the first endpoint, and close them. */

import { setTimeout as pause } from "node:timers/promises";
import { Connection } from "./grpc.ts";
import { progressOf } from "./progress.ts";
import type { Call } from "./requests.ts";

export const CLIENTS = 100;
const CONNECTIONS = 8;

/** Drops the response. To put a long one together takes this process a second, which would count as part of the member's job. */
export async function once(endpoints: readonly string[], { path, request }: Call): Promise<void> {
  await connected(endpoints, (connection) => connection.call(path, request, "dropped"));
}

export async function answered<T>(
  endpoints: readonly string[],
  { path, request }: Call,
  read: (response: Buffer) => T,
): Promise<T> {
  return read(await connected(endpoints, (connection) => connection.call(path, request)));
}

async function connected<T>(endpoints: readonly string[], use: (connection: Connection) => Promise<T>): Promise<T> {
  const connection = new Connection(endpoints[0] ?? "");
  try {
    return await use(connection);
  } finally {
    connection.close();
  }
}

export async function callAll(
  endpoints: readonly string[],
  count: number,
  what: string,
  next: (number: number) => Call,
): Promise<void> {
  const connections = Array.from({ length: CONNECTIONS }, () => new Connection(endpoints[0] ?? ""));
  const progress = progressOf(`  ${what}`, count);
  let number = 0;
  const client = async (_: unknown, at: number): Promise<void> => {
    const connection = connections[at % CONNECTIONS];
    while (connection !== undefined && number < count) {
      const { path, request } = next(number);
      number += 1;
      await connection.call(path, request);
      progress(number, 0);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  for (const connection of connections) connection.close();
}

/** @throws Error (by rejection) after a minute */
export async function until(isSo: () => boolean): Promise<void> {
  const end = performance.now() + 60_000;
  while (!isSo()) {
    if (performance.now() > end) throw new Error("Timed out after a minute.");
    await pause(1);
  }
}
