/**
 * Members' addresses in a log, before it is known how much of it is committed.
 *
 * A starting member learns the commit index from its leader, and finds its leader through the list of members, which is as old
 * as the latest snapshot. It would never find a leader that was added since. But that member's address is in the log, since it
 * comes before the configuration that includes the member.
 */

import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isCommand } from "../store/commands.ts";
import type { Member, MemberId } from "../store/types.ts";

/** The commands that contain addresses. */
const SPEAKING: readonly Plain[] = ["membersInit", "memberAdd", "memberUpdate"];

/**
 * The addresses that each member may have besides those in the list, the latest first. Any change may be refused when it is applied,
 * so none replaces an earlier one. Includes removed members, since the protocol may still need them.
 *
 * @param applied the commands whose outcome is in the list already
 * @param pending the commands after them
 */
export function addressesIn(
  applied: readonly Plain[],
  pending: readonly Plain[],
  listed: readonly Member[],
): ReadonlyMap<MemberId, readonly string[]> {
  const unlisted = applied.flatMap(namedIn).filter(({ id }) => !listed.some((member) => member.id === id));
  const addresses = new Map<MemberId, readonly string[]>();
  for (const { id, peerUrls } of [...unlisted, ...pending.flatMap(namedIn)]) {
    addresses.set(id, [...new Set([...peerUrls, ...(addresses.get(id) ?? [])])]);
  }
  return addresses;
}

function namedIn(command: Plain): readonly Pick<Member, "id" | "peerUrls">[] {
  // A log may have millions of other commands, and checking one completely takes as long as reading it.
  const speaks = isRecord(command) && SPEAKING.includes(command["type"] ?? null);
  if (!speaks || !isCommand(command)) return [];
  if (command.type === "membersInit") return command.members;
  if (command.type === "memberAdd") return [command.member];
  return command.type === "memberUpdate" ? [command] : [];
}
