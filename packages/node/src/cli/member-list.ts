/** The list of members, as the commands get it. */

import { MemberClient, NoDataError, withAnyMember } from "./client.ts";
import type { Connection } from "./client.ts";
import { memberList, memberStatus, NO_ID } from "./messages.ts";
import type { MemberList } from "./messages.ts";

/** @throws UserError (by rejection); NoDataError if the list is empty, as it is until a new member has heard from a leader */
export async function listMembers(client: MemberClient): Promise<MemberList> {
  const list = await client.call(memberList());
  if (list.members.length === 0) throw new NoDataError(client.endpoint);
  return list;
}

/** `leaderless` is the endpoint that the list is from, if that has no leader. It may then have missed changes. */
export type FoundList = MemberList & { readonly leaderless: string | null };

/**
 * The list of the first endpoint that answers. If that has no leader, the list of another one that has, if there is any.
 *
 * @throws UserError (by rejection) if none answers
 */
export async function currentList(connection: Connection): Promise<FoundList> {
  const first = await withAnyMember(connection, listAt);
  if (first.leaderless === null) return first;
  // All at once, since each one that is down takes the time for a connection.
  const { endpoints } = connection;
  const clients = endpoints
    .slice(endpoints.indexOf(first.leaderless) + 1)
    .map((one) => new MemberClient(one, connection));
  const ledListAt = async (client: MemberClient): Promise<FoundList> => {
    const list = await listAt(client);
    if (list.leaderless === null && list.header.cluster_id === first.header.cluster_id) return list;
    throw new Error(`${client.endpoint} has no later list.`);
  };
  try {
    return await Promise.any(clients.map(ledListAt)).catch(() => first);
  } finally {
    for (const client of clients) client.close();
  }
}

async function listAt(client: MemberClient): Promise<FoundList> {
  const list = await listMembers(client);
  const status = await client.call(memberStatus()).catch(() => null);
  return { ...list, leaderless: status?.leader === NO_ID ? client.endpoint : null };
}
