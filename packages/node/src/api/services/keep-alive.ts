/** Lease's LeaseKeepAlive. Clients renew all their leases on one stream, and each renewal takes a round trip to the other members. */

import { leaseIdOf } from "../int64.ts";
import { isPositive } from "../lease-ids.ts";
import type { ApiMember } from "../member.ts";
import type { LeaseKeepAliveResponse, LeaseRequest } from "../messages.ts";
import { demandVoter, stream } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { SendRoom } from "../send-room.ts";
import { OK } from "../status.ts";

/** With so many renewals of all streams under way, a stream waits for its own before it reads on. Each takes memory. */
const UNDER_WAY_MAX = 10_000;
/** Each stream may have so many all the same, so that one client can't slow the others down. */
const OWN_MIN = 16;
/** Thousands of streams could have too many in this way. From this number on, each has only one. */
const CROWDED = 2 * UNDER_WAY_MAX;

/** An answer, and when the renewal was confirmed, by `performance.now`. */
type Renewed = { readonly response: LeaseKeepAliveResponse; readonly at: number };

/** Begins each renewal when it arrives, and sends the answers in the order of the requests. */
export function keepAliveMethod(member: ApiMember): NamedMethod {
  let underWay = 0;
  return stream<LeaseRequest, LeaseKeepAliveResponse>(
    member,
    { service: "etcdserverpb.Lease", method: "LeaseKeepAlive" },
    (send, server, _, fail) => {
      /** Resolves when all answers so far are sent. */
      let answered: Promise<void> = Promise.resolve();
      let own = 0;
      const room = new SendRoom();
      const answer = async (request: LeaseRequest, before: Promise<void>): Promise<void> => {
        try {
          const [result] = await Promise.allSettled([renewed(member, request), before]);
          if (result.status === "rejected") return fail(result.reason);
          const response = aged(result.value) ?? (await renewed(member, request)).response;
          room.note(send(response));
        } catch (error) {
          fail(error);
        } finally {
          underWay -= 1;
          own -= 1;
        }
      };
      return {
        async message(request) {
          underWay += 1;
          own += 1;
          answered = answer(request, answered);
          if (underWay >= (own >= OWN_MIN ? UNDER_WAY_MAX : CROWDED)) await answered;
          await room.wait();
        },
        end: () => void answered.then(() => server.finish(OK)),
        drained: room.free,
        closed: room.free,
      };
    },
  );
}

async function renewed(member: ApiMember, { ID }: LeaseRequest): Promise<Renewed> {
  demandVoter(member);
  // Read the header before renewing the lease: otherwise the answer could name a revision at which the lease had already ended.
  const header = member.header();
  const id = leaseIdOf(ID);
  const life = isPositive(id) ? await member.backend.keepLeaseAlive(id) : null;
  return { response: { header, ID, TTL: life?.ttl ?? 0 }, at: performance.now() };
}

/** The answer without the time that it has waited for earlier ones. Null if the lease may have ended since. */
function aged({ response, at }: Renewed): LeaseKeepAliveResponse | null {
  const left = response.TTL - Math.floor((performance.now() - at) / 1000);
  if (response.TTL === 0) return response;
  return left > 0 ? { ...response, TTL: left } : null;
}
