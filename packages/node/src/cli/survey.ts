/** Asks all endpoints for their status, and notices if they are of several clusters. */

import { setTimeout as sleep } from "node:timers/promises";
import { EXIT, UserError } from "../exit.ts";
import { MemberClient } from "./client.ts";
import type { Connection } from "./client.ts";
import { memberStatus } from "./messages.ts";
import type { StatusRow } from "./messages.ts";

/** After the first answer, the others get the time for a connection, up to this. A machine that is off must not hold up its own removal. */
const GRACE_MS_MAX = 10_000;

export type Surveyed = { readonly endpoint: string; readonly status: StatusRow };

/** How far the endpoints have come: one has answered; all have answered or failed. */
type Asking = { readonly first: Promise<void>; readonly all: Promise<unknown> };

/**
 * Runs `work`, and asks each endpoint for its status. The answers are in the order of the endpoints. One without a connection by the end of
 * `work` is left out, and so is one that fails: a command reports errors when it meets them itself.
 */
export async function withStatuses<T>(
  connection: Connection,
  work: (asking: Asking) => Promise<T>,
): Promise<readonly [T, readonly Surveyed[]]> {
  const endpoints = [...new Set(connection.endpoints)];
  const clients: MemberClient[] = [];
  const calls = new Map<string, Promise<StatusRow>>();
  const first = Promise.withResolvers<void>();
  const ask = async (endpoint: string): Promise<void> => {
    const client = new MemberClient(endpoint, connection);
    clients.push(client);
    await client.connect();
    calls.set(endpoint, client.call(memberStatus()));
    await calls.get(endpoint);
    first.resolve();
  };
  const answerOf = async (endpoint: string): Promise<readonly Surveyed[]> => {
    const status = await calls.get(endpoint)?.catch(() => undefined);
    return status === undefined ? [] : [{ endpoint, status }];
  };
  try {
    const result = await work({ first: first.promise, all: Promise.allSettled(endpoints.map(ask)) });
    return [result, (await Promise.all(endpoints.map(answerOf))).flat()];
  } finally {
    for (const client of clients) client.close();
  }
}

/** The answers of the endpoints. @throws UserError (by rejection) if they are from several clusters */
export async function survey(connection: Connection): Promise<readonly Surveyed[]> {
  const graceMs = Math.min(connection.dialMs, GRACE_MS_MAX);
  const [, found] = await withStatuses(connection, ({ first, all }) =>
    Promise.race([all, first.then(() => sleep(graceMs, undefined, { ref: false }))]),
  );
  // Commands pass over a member that has no data yet.
  const withData = found.filter(({ status }) => status.raftAppliedIndex > 0);
  const byCluster = Map.groupBy(withData, ({ status }) => status.header.cluster_id);
  if (byCluster.size < 2) return found;
  const lines = Array.from(byCluster, ([id, own]) => `  ${id}: ${own.map(({ endpoint }) => endpoint).join(", ")}`);
  throw new UserError(
    EXIT.usage,
    `--endpoints has members of several clusters, so nothing was done. Name those of one:\n${lines.join("\n")}`,
  );
}

/** @throws UserError (by rejection) if the endpoints are of several clusters, whose members may have the same names */
export async function demandOneCluster(connection: Connection): Promise<void> {
  if (connection.endpoints.length > 1) await survey(connection);
}
