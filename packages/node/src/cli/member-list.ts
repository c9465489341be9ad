/** The list of members, as the commands get it. */

import { EXIT, UserError } from "../exit.ts";
import { ElsewhereError, NoDataError, withAnyMember } from "./client.ts";
import type { Connection, MemberClient } from "./client.ts";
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
 * The list of the first endpoint with a leader, or else that of the first one that answers.
 *
 * @throws UserError (by rejection) if none answers
 */
export async function currentList(connection: Connection): Promise<FoundList> {
  const passed: FoundList[] = [];
  try {
    return await withAnyMember(connection, async (client) => {
      const list = await listMembers(client);
      const status = await client.call(memberStatus()).catch(() => null);
      const isSameCluster = passed.every(({ header }) => header.cluster_id === list.header.cluster_id);
      if (isSameCluster && status?.leader !== NO_ID) return { ...list, leaderless: null };
      if (isSameCluster) passed.push({ ...list, leaderless: client.endpoint });
      throw new ElsewhereError(EXIT.unavailable, `${client.endpoint} has no current list.`);
    });
  } catch (error) {
    const [first] = passed;
    if (first === undefined || !(error instanceof UserError)) throw error;
    return first;
  }
}
