/** The gRPC health checking protocol: a member is serving while it knows a leader. */

import { codecOf } from "../codec.ts";
import type { ApiMember } from "../member.ts";
import type { HealthCheckRequest, HealthCheckResponse } from "../messages.ts";
import { stream } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { SendRoom } from "../send-room.ts";
import { CODE, StatusError } from "../status.ts";

const service = "grpc.health.v1.Health";

const SERVING = 1;
const NOT_SERVING = 2;
const SERVICE_UNKNOWN = 3;

/** `services` are the names that clients can ask for. */
export function healthMethods(member: ApiMember, services: ReadonlySet<string>): readonly NamedMethod[] {
  const { backend } = member;
  const isService = (name: string): boolean => name === "" || services.has(name);
  const statusOf = (isKnown: boolean): number => {
    if (!isKnown) return SERVICE_UNKNOWN;
    return backend.leader === null ? NOT_SERVING : SERVING;
  };
  const { decode, encode } = codecOf<HealthCheckRequest, HealthCheckResponse>(service, "Check");

  const check = async (bytes: Uint8Array): Promise<Uint8Array> => {
    const status = statusOf(isService(decode(bytes).service));
    if (status === SERVICE_UNKNOWN) throw new StatusError({ code: CODE.notFound, message: "unknown service" });
    return await Promise.resolve(encode({ status }));
  };

  const watch = stream<HealthCheckRequest, HealthCheckResponse>(member, { service, method: "Watch" }, (send) => {
    let stop = (): void => undefined;
    const room = new SendRoom();
    return {
      message({ service: name }) {
        stop();
        // The name is not kept, since it may be as long as a request.
        const isKnown = isService(name);
        let last = statusOf(isKnown);
        room.note(send({ status: last }));
        stop = backend.onLeaderChange(() => {
          const status = statusOf(isKnown);
          if (status !== last) send({ status });
          last = status;
        });
        return room.wait();
      },
      end: () => undefined,
      drained: room.free,
      closed: () => {
        stop();
        room.free();
      },
    };
  });

  return [[`/${service}/Check`, { kind: "unary", call: check }], watch];
}
