/** A member that is cut off still gives a snapshot, which may be of any age. That is right only if no other member can. */

import { withMember } from "./client.ts";
import type { Connection } from "./client.ts";
import { linearizableRead, NO_ID } from "./messages.ts";
import { survey } from "./survey.ts";

export type BackupSources = {
  /** All endpoints, the best first. */
  readonly endpoints: readonly string[];
  /** The first one that has all writes acknowledged so far. Null if none could show that. */
  readonly current: string | null;
};

export async function backupSources(connection: Connection): Promise<BackupSources> {
  const answers = await survey(connection);
  const silent = connection.endpoints.filter((endpoint) => !answers.some((answer) => answer.endpoint === endpoint));
  const led = answers.filter(({ status }) => status.leader !== NO_ID).map(({ endpoint }) => endpoint);
  const current = await firstCurrent(led, connection);
  const longestFirst = answers.toSorted((a, b) => b.status.raftAppliedIndex - a.status.raftAppliedIndex);
  const endpoints = new Set([
    ...(current === null ? [] : [current]),
    ...longestFirst.map(({ endpoint }) => endpoint),
    ...silent,
  ]);
  return { endpoints: [...endpoints], current };
}

/** A member may know a leader and still lag behind, so only a read shows it. */
async function firstCurrent(endpoints: readonly string[], connection: Connection): Promise<string | null> {
  // At the same time, since each may wait for its whole time limit.
  const reads = endpoints.map((endpoint) =>
    withMember(endpoint, connection, (client) => client.call(linearizableRead())).then(
      () => true,
      () => false,
    ),
  );
  for (const [at, endpoint] of endpoints.entries()) if (await reads[at]) return endpoint;
  return null;
}
