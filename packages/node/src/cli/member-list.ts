/** The list of members, as the commands get it. */

import { NoDataError, withAnyMember, withMember } from "./client.ts";
import type { Connection, MemberClient } from "./client.ts";
import { memberList, memberStatus, NO_ID } from "./messages.ts";
import type { MemberList } from "./messages.ts";
import { withStatuses } from "./survey.ts";

/** @throws UserError (by rejection); NoDataError if the list is empty, as it is until a new member has heard from a leader */
export async function listMembers(client: MemberClient): Promise<MemberList> {
  const list = await client.call(memberList());
  if (list.members.length === 0) throw new NoDataError(client.endpoint);
  return list;
}

/** `leaderless` is the endpoint that the list is from, if that has no leader. It may then have missed changes. */
export type FoundList = MemberList & { readonly leaderless: string | null };

/**
 * The list of the first endpoint with a leader, or else that of the first one that answers.
 *
 * @throws UserError (by rejection) if none answers
 */
export async function currentList(connection: Connection): Promise<FoundList> {
  const first = await withAnyMember(connection, async (client): Promise<FoundList> => {
    const list = await listMembers(client);
    const status = await client.call(memberStatus()).catch(() => null);
    return { ...list, leaderless: status?.leader === NO_ID ? client.endpoint : null };
  });
  if (first.leaderless === null) return first;
  // All at once, since each one that is down takes the time for a connection.
  const endpoints = connection.endpoints.slice(connection.endpoints.indexOf(first.leaderless) + 1);
  const [, answers] = await withStatuses({ ...connection, endpoints }, ({ all }) => all);
  const led = answers.find(
    ({ status }) => status.leader !== NO_ID && status.header.cluster_id === first.header.cluster_id,
  );
  const list = led === undefined ? null : await withMember(led.endpoint, connection, listMembers).catch(() => null);
  return list === null ? first : { ...list, leaderless: null };
}
