/** The service Lease. */

import { leaseTtlOf } from "../../store/index.ts";
import { grantableLeaseIdOf } from "../convert.ts";
import { REQUEST_ERRORS, STORE_ERRORS, fail } from "../errors.ts";
import { leaseIdOf, leaseIdToInt64, numberOf } from "../int64.ts";
import { isPositive, randomLeaseId } from "../lease-ids.ts";
import { leaseList, leaseWithKeys } from "../lease-lists.ts";
import { carryOutRead } from "../long-reads.ts";
import type { ApiMember } from "../member.ts";
import type { HeaderResponse, LeaseGrantRequest, LeaseGrantResponse } from "../messages.ts";
import type { LeaseLeasesResponse, LeaseRequest, LeaseTimeToLiveRequest } from "../messages.ts";
import type { LeaseTimeToLiveResponse } from "../messages.ts";
import { Encoded, voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { leaseIdFor, sessionOf, through } from "../sessions.ts";
import { keepAliveMethod } from "./keep-alive.ts";

/** In seconds, as in etcd. */
const TTL_MAX = 9_000_000_000;

const service = "Lease";

export function leaseMethods(member: ApiMember): readonly NamedMethod[] {
  const { backend } = member;
  return [
    voterUnary<LeaseGrantRequest, LeaseGrantResponse>(
      member,
      { service, method: "LeaseGrant" },
      async (request, size, context) => {
        const asked = numberOf(request.TTL);
        if (asked > TTL_MAX) fail(REQUEST_ERRORS.ttlTooLarge);
        const given = grantableLeaseIdOf(request.ID);
        const session = sessionOf(context);
        const chosen = session === null ? randomLeaseId() : leaseIdFor(session);
        const id = given === "0" ? chosen : given;
        const ttl = Math.max(asked, member.limits.leaseTtlMin);
        const { revision, value } = await member.propose(through(session, { type: "leaseGrant", id, ttl }), size);
        const life = value.type === "grantedBefore" ? await backend.leaseLife(id) : { ttl };
        if (life === null) fail(STORE_ERRORS.leaseNotFound);
        return { header: member.header(revision), ID: leaseIdToInt64(id), TTL: life.ttl };
      },
    ),

    voterUnary<LeaseRequest, HeaderResponse>(
      member,
      { service, method: "LeaseRevoke" },
      async (request, size, context) => {
        const id = leaseIdOf(request.ID);
        if (!isPositive(id)) fail(STORE_ERRORS.leaseNotFound);
        const { revision } = await member.propose(through(sessionOf(context), { type: "leaseRevoke", id }), size);
        return { header: member.header(revision) };
      },
    ),

    keepAliveMethod(member),

    voterUnary<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
      member,
      { service, method: "LeaseTimeToLive" },
      async ({ ID, keys }, _, client) => {
        const id = leaseIdOf(ID);
        const life = isPositive(id) ? await backend.leaseLife(id) : null;
        // The leader's answer reflects its applied state, so the keys must be at least as new.
        await backend.linearize();
        return await carryOutRead({ client, length: keys ? "unknown" : "short" }, async ({ run }) => {
          const [store, unknown] = [backend.store(), { header: member.header(), ID, TTL: -1, grantedTTL: 0, keys: [] }];
          if (life === null || leaseTtlOf(store, id) === null) return unknown;
          const response = { ...unknown, TTL: life.ttl, grantedTTL: life.grantedTtl };
          return keys ? new Encoded(await run(leaseWithKeys(store, id, response))) : response;
        });
      },
    ),

    voterUnary<object, LeaseLeasesResponse>(member, { service, method: "LeaseLeases" }, async (_, __, client) => {
      await backend.linearize();
      return new Encoded(await carryOutRead({ client }, ({ run }) => run(leaseList(backend.store(), member.header()))));
    }),
  ];
}
