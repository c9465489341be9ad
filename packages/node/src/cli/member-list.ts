/** The list of members, as the commands get it. */

import { NoDataError } from "./client.ts";
import type { MemberClient } from "./client.ts";
import { memberList } from "./messages.ts";
import type { MemberList } from "./messages.ts";

/** @throws UserError (by rejection); NoDataError if the list is empty, as it is until a new member has heard from a leader */
export async function listMembers(client: MemberClient): Promise<MemberList> {
  const list = await client.call(memberList());
  if (list.members.length === 0) throw new NoDataError(client.endpoint);
  return list;
}
