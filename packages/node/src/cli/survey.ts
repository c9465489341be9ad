/** Asks all endpoints for their status, before a command acts on one of them. */

import { EXIT, UserError } from "../exit.ts";
import { MemberClient } from "./client.ts";
import type { Connection } from "./client.ts";
import { memberStatus } from "./messages.ts";
import type { StatusRow } from "./messages.ts";

/** After the first answer, the others get the time for a connection, up to this. A machine that is off must not hold up its own removal. */
const GRACE_MS_MAX = 10_000;

export type Surveyed = { readonly endpoint: string; readonly status: StatusRow };

/** The answers, in the order of the endpoints. @throws UserError (by rejection) if they are from several clusters */
export async function survey(connection: Connection): Promise<readonly Surveyed[]> {
  const statuses = new Map<string, StatusRow>();
  const clients: MemberClient[] = [];
  const late = Promise.withResolvers<void>();
  let timer: NodeJS.Timeout | undefined;
  const ask = async (endpoint: string): Promise<void> => {
    const client = new MemberClient(endpoint, connection);
    clients.push(client);
    statuses.set(endpoint, await client.call(memberStatus()));
    timer ??= setTimeout(late.resolve, Math.min(connection.dialMs, GRACE_MS_MAX));
  };
  // The command reports errors when it meets them itself.
  await Promise.race([Promise.allSettled(connection.endpoints.map(ask)), late.promise]);
  clearTimeout(timer);
  for (const client of clients) client.close();
  const found = connection.endpoints.flatMap((endpoint) => {
    const status = statuses.get(endpoint);
    return status === undefined ? [] : [{ endpoint, status }];
  });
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
