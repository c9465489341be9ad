/** The service Cluster. */

import type { MembershipResult } from "../../server/backend.ts";
import { membersOf } from "../../store/index.ts";
import { memberMessage } from "../convert.ts";
import { REQUEST_ERRORS, STORE_ERRORS, fail } from "../errors.ts";
import { hexIdOf } from "../int64.ts";
import type { ApiMember } from "../member.ts";
import type { MemberAddRequest, MemberAddResponse, MemberListRequest, MemberRequest } from "../messages.ts";
import type { MembersResponse, MemberUpdateRequest } from "../messages.ts";
import { voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";

const service = "Cluster";

/** Members compare each URL with all others while they do nothing else, and every list of members contains them. */
const [URLS_MAX, URL_LENGTH_MAX] = [100, 1024];

export function clusterMethods(member: ApiMember): readonly NamedMethod[] {
  const { backend } = member;
  return [
    voterUnary<MemberAddRequest, MemberAddResponse>(
      member,
      { service, method: "MemberAdd" },
      async ({ peerURLs, isLearner }) => {
        checkUrls(peerURLs);
        const result = changed(await backend.addMember(peerURLs, isLearner));
        const added = result.member === null ? null : memberMessage(result.member);
        return { header: member.header(), member: added, members: result.members.map(memberMessage) };
      },
    ),

    voterUnary<MemberRequest, MembersResponse>(member, { service, method: "MemberRemove" }, async ({ ID }) =>
      response(member, await backend.removeMember(hexIdOf(ID))),
    ),

    voterUnary<MemberUpdateRequest, MembersResponse>(
      member,
      { service, method: "MemberUpdate" },
      async ({ ID, peerURLs }) => {
        checkUrls(peerURLs);
        return response(member, await backend.updateMember(hexIdOf(ID), peerURLs));
      },
    ),

    // A client of etcd 3.4 can't request the latest list, so every client gets it, except if it asks for this member's own
    // list.
    voterUnary<MemberListRequest, MembersResponse>(member, { service, method: "MemberList" }, async ({ local }) => {
      if (!local) await backend.linearize();
      return { header: member.header(), members: membersOf(backend.store()).map(memberMessage) };
    }),

    voterUnary<MemberRequest, MembersResponse>(member, { service, method: "MemberPromote" }, async ({ ID }) =>
      response(member, await backend.promoteMember(hexIdOf(ID))),
    ),
  ];
}

type Changed = Extract<MembershipResult, { readonly ok: true }>;

function changed(result: MembershipResult): Changed {
  return result.ok ? result : fail(STORE_ERRORS[result.error]);
}

function response(member: ApiMember, result: MembershipResult): MembersResponse {
  return { header: member.header(), members: changed(result).members.map(memberMessage) };
}

/** Accepts URLs with a scheme, a host and a port only. */
function checkUrls(urls: readonly string[]): void {
  if (urls.length === 0 || urls.length > URLS_MAX || !urls.every(isPeerUrl)) fail(REQUEST_ERRORS.badMemberUrls);
}

function isPeerUrl(text: string): boolean {
  if (text.length > URL_LENGTH_MAX) return false;
  // The class URL hides the default port of a scheme, and the parts that it removed.
  return /^https?:\/\/[^/?#@]+:\d+$/.test(text) && URL.canParse(text);
}
