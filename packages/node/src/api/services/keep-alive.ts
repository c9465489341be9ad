/** Lease's LeaseKeepAlive. Clients renew all their leases on one stream, and each renewal takes a round trip to the other members. */

import { leaseIdOf } from "../int64.ts";
import { isPositive } from "../lease-ids.ts";
import type { ApiMember } from "../member.ts";
import type { LeaseKeepAliveResponse, LeaseRequest } from "../messages.ts";
import { demandVoter, stream } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { OK } from "../status.ts";

/** With so many renewals of all streams under way, a stream waits for its own before it reads on. Each takes memory. */
const UNDER_WAY_MAX = 10_000;

/** Begins each renewal when it arrives, and sends the answers in the order of the requests. */
export function keepAliveMethod(member: ApiMember): NamedMethod {
  let underWay = 0;
  return stream<LeaseRequest, LeaseKeepAliveResponse>(
    member,
    { service: "etcdserverpb.Lease", method: "LeaseKeepAlive" },
    (send, server, _, fail) => {
      /** Resolves when all answers so far are sent. */
      let answered: Promise<void> = Promise.resolve();
      /** Not null while the client has not taken its answers. */
      let room: Promise<void> | null = null;
      let onRoom = (): void => undefined;
      const answer = (result: PromiseSettledResult<LeaseKeepAliveResponse>): void => {
        underWay -= 1;
        if (result.status === "rejected") fail(result.reason);
        else if (!send(result.value)) room ??= new Promise((resolve) => (onRoom = resolve));
      };
      const drained = (): void => {
        room = null;
        onRoom();
      };
      return {
        async message(request) {
          underWay += 1;
          answered = Promise.allSettled([renewed(member, request), answered]).then(([result]) => answer(result));
          if (underWay >= UNDER_WAY_MAX) await answered;
          await room;
        },
        end: () => void answered.then(() => server.finish(OK)),
        drained,
        closed: drained,
      };
    },
  );
}

async function renewed(member: ApiMember, { ID }: LeaseRequest): Promise<LeaseKeepAliveResponse> {
  demandVoter(member);
  // Read the header before renewing the lease: otherwise the answer could name a revision at which the lease had already ended.
  const header = member.header();
  const id = leaseIdOf(ID);
  const life = isPositive(id) ? await member.backend.keepLeaseAlive(id) : null;
  return { header, ID, TTL: life?.ttl ?? 0 };
}
