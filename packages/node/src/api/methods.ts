/** Turns handlers of messages into methods that receive and return bytes. */

import { LONG_REQUEST_BYTES } from "../memory.ts";
import { codecOf } from "./codec.ts";
import { MEMBER_FAULTS, REQUEST_ERRORS, fail, isExpected, statusOf } from "./errors.ts";
import { UNREAD_MS } from "./member.ts";
import type { ApiMember } from "./member.ts";
import { bytesOfAnswer } from "./transport/transport.ts";
import type { Answer, CallContext, Method, ServerStream, StreamHandler, UnaryContext } from "./transport/transport.ts";

/** Smaller answers can wait for their clients in any number. */
const LARGE_BYTES = 256 * 1024;

export type NamedMethod = readonly [path: string, method: Method];

/** The names in `proto/`. The default package is etcd's. */
type Name = { readonly package?: string; readonly service: string; readonly method: string };

/** An encoded response. */
export class Encoded {
  readonly answer: Answer;

  constructor(answer: Answer) {
    this.answer = answer;
  }
}

/** A handler receives the request, its size in bytes, and the metadata of the call. */
type Handle<Request, Response> = (request: Request, size: number, context: UnaryContext) => Promise<Response | Encoded>;

type MemoryOf = (request: Uint8Array) => number;

/** Whether the client wants an error instead of waiting while there is no leader. */
export function requiresLeader(context: CallContext): boolean {
  return context.metadata("hasleader") === "true";
}

/** @param memoryOf the memory that a request takes while it runs, by default its length */
export function unary<Request extends object, Response extends object>(
  member: ApiMember,
  { package: of = "etcdserverpb", service, method }: Name,
  handle: Handle<Request, Response>,
  memoryOf?: MemoryOf,
): NamedMethod {
  const { decode, encode } = codecOf<Request, Response>(`${of}.${service}`, method);
  const path = `/${of}.${service}/${method}`;
  const call = async (bytes: Uint8Array, context: UnaryContext): Promise<Answer> => {
    try {
      if (requiresLeader(context) && member.backend.leader === null) fail(MEMBER_FAULTS.noLeader);
      const memory = memoryOf?.(bytes) ?? bytes.length;
      const response = await (memory < LONG_REQUEST_BYTES
        ? handle(decode(bytes), bytes.length, context)
        : member.duringLongRequest(memory, () => handle(decode(bytes), bytes.length, context)));
      return limited(member, path, response instanceof Encoded ? response.answer : encode(response));
    } catch (error) {
      throw reported(member, path, error);
    }
  };
  return [path, { kind: "unary", call }];
}

/** A client that stops reading a large answer must not keep it in memory for as long as it is connected. */
function limited(member: ApiMember, path: string, answer: Answer): Answer {
  if ("bytes" in answer || bytesOfAnswer(answer) < LARGE_BYTES) return answer;
  return {
    bytes: bytesOfAnswer(answer),
    pieces: answer instanceof Uint8Array ? [answer] : answer,
    unreadMs: member.limits.unreadMs ?? UNREAD_MS,
    onWait: () => undefined,
    onFault: (error) => member.onFault(path, error),
  };
}

/** Reports unexpected errors for the server's log, since clients get no details of them. */
function reported(member: ApiMember, path: string, error: unknown): unknown {
  if (!isExpected(error)) member.onFault(path, error);
  return error;
}

/** As in etcd, a learner refuses most calls, since it may lack recent changes. */
export function demandVoter(member: ApiMember): void {
  if (member.isLearner()) fail(REQUEST_ERRORS.learner);
}

/** Like `unary`, for methods that a learner refuses. */
export function voterUnary<Request extends object, Response extends object>(
  member: ApiMember,
  name: Name,
  handle: Handle<Request, Response>,
  memoryOf?: MemoryOf,
): NamedMethod {
  const atVoter: Handle<Request, Response> = (request, size, context) => {
    demandVoter(member);
    return handle(request, size, context);
  };
  return unary(member, name, atVoter, memoryOf);
}

/** A stream's handler. It receives decoded requests, and encodes its own responses. */
export type Requests<Request> = {
  message(request: Request): void | Promise<void>;
  end(): void;
  drained(): void;
  closed(): void;
};

/** @param open its `fail` ends the call with an error that comes after `message` has returned */
export function stream<Request extends object, Response extends object>(
  member: ApiMember,
  { service, method }: Name,
  open: (
    send: (response: Response) => boolean,
    stream: ServerStream,
    context: CallContext,
    fail: (error: unknown) => void,
  ) => Requests<Request>,
): NamedMethod {
  const { decode, encode } = codecOf<Request, Response>(service, method);
  const path = `/${service}/${method}`;
  return [
    path,
    {
      kind: "stream",
      open: (server, context): StreamHandler => {
        const end = (error: unknown): void => server.finish(statusOf(reported(member, path, error)));
        const handler = open((response) => server.send(encode(response)), server, context, end);
        const message = async (bytes: Uint8Array): Promise<void> => {
          try {
            await handler.message(decode(bytes));
          } catch (error) {
            throw reported(member, path, error);
          }
        };
        return { ...handler, message };
      },
    },
  ];
}
