/** The service Lock of etcd's package v3lockpb. */

import { bufferOf } from "../../server/backend.ts";
import { Contenders, isAlive, leaseOrNew, LOST_PLACE } from "../contenders/contenders.ts";
import type { Lines } from "../contenders/lines.ts";
import { grantableLeaseIdOf, textOf } from "../convert.ts";
import { fail } from "../errors.ts";
import type { ApiMember } from "../member.ts";
import type { HeaderResponse, LockRequest, LockResponse, UnlockRequest } from "../messages.ts";
import { voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { CODE } from "../status.ts";
import type { Status } from "../status.ts";
import { checkRange } from "../validate.ts";

/** etcd's text, which has no code of its own there. */
const LEASE_ENDED: Status = { code: CODE.unknown, message: "mutex: session is expired" };
/** etcd reports this case as an expired session too. */
const KEY_DELETED: Status = { code: CODE.unknown, message: `mutex: ${LOST_PLACE}` };

const service = { package: "v3lockpb", service: "Lock" };

export function lockMethods(member: ApiMember, lines: Lines): readonly NamedMethod[] {
  return [
    voterUnary<LockRequest, LockResponse>(member, { ...service, method: "Lock" }, async (request, size, client) => {
      const contenders = new Contenders(member, lines.of(textOf(request.name), client));
      const lease = await leaseOrNew(member, grantableLeaseIdOf(request.lease));
      const place = await contenders.join(lease, "", size, client);
      if (!(await contenders.untilFirst(place, client))) fail(isAlive(member, lease) ? KEY_DELETED : LEASE_ENDED);
      return { header: member.header(), key: bufferOf(place.key) };
    }),

    voterUnary<UnlockRequest, HeaderResponse>(member, { ...service, method: "Unlock" }, async ({ key }, size) => {
      const op = { type: "deleteRange", key: textOf(key), rangeEnd: "", prevKv: false } as const;
      checkRange(op);
      const { revision } = await member.propose(op, size);
      return { header: member.header(revision) };
    }),
  ];
}
