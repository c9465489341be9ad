/**
 * The interface between the services and gRPC: methods that receive and return messages as bytes. The transport decides how to
 * send them.
 */

import type { Crowd } from "../crowd.ts";
import type { PeerAddress } from "../../peers/index.ts";
import type { TlsIdentity } from "../../security/tls.ts";
import type { Answer as WebAnswer } from "../../telemetry/probes.ts";
import type { Code, Status } from "../status.ts";
import type { ArrivalRoom } from "./arrival-room.ts";
import type { UnreadRoom } from "./unread-room.ts";

export type CallContext = {
  /** A value of the request's metadata; the first if there are several. Names are in lower case. */
  metadata(name: string): string | undefined;
};

/** The client of a call with one response. */
export type UnaryContext = CallContext & {
  /** Whether it no longer waits for the response. */
  readonly isOver: boolean;
  /** Calls `listener` once nothing of the response is in memory any more: the client has taken it, or is gone. */
  onClosed(listener: () => void): void;
};

/** The functions that a stream's handler can call. After `finish`, or once the stream has closed, they have no effect. */
export interface ServerStream {
  /**
   * Sends a message, whole or in several pieces. Returns false if the handler should pause until `drained`; the message is sent
   * anyway.
   */
  send(message: Message): boolean;
  /** How much waits for the client to read. */
  queuedBytes(): number;
  /** Ends the stream with a status, after all messages sent before. */
  finish(status: Status): void;
}

/** The events of a stream, for its handler. */
export type StreamHandler = {
  /** The next message. The transport waits for the promise before it passes on another. A rejection ends the stream. */
  message(bytes: Uint8Array): void | Promise<void>;
  /** The client will send nothing more. Called only after the promise of the last message has resolved. */
  end(): void;
  /** The waiting messages have been sent. */
  drained(): void;
  /** The stream has ended for any reason; with `cancelled` if its client has left. This is the last call. */
  closed(status?: Status): void;
};

/** A response that may be larger than memory: each piece is made when the client has room for it. */
export type LongMessage = {
  /** The size of all pieces together, which comes first. Empty pieces are pauses. */
  readonly bytes: number;
  readonly pieces: Iterable<Uint8Array>;
  /** How long the client may stop reading. Until the last piece is made, its sources are kept. */
  readonly unreadMs: number;
  /** Called when the client has kept the next piece waiting for some time. Its sources should take little memory from then on. */
  readonly onWait: () => void;
  /** Called if a piece can't be made. */
  readonly onFault: (error: unknown) => void;
};

/** A message, whole or in several pieces. */
export type Message = Uint8Array | readonly Uint8Array[];
export type Answer = Message | LongMessage;

/** Up to this size, copying costs less than sending the pieces one by one. */
const COPIED_BYTES_MAX = 16 * 1024;

/** A message of pieces that other messages may share. */
export function messageOf(pieces: readonly Uint8Array[]): Message {
  const bytes = bytesOfAnswer(pieces);
  return bytes > COPIED_BYTES_MAX ? pieces : Buffer.concat(pieces, bytes);
}

export function bytesOfAnswer(answer: Answer): number {
  if (answer instanceof Uint8Array) return answer.length;
  return "bytes" in answer ? answer.bytes : answer.reduce((sum, { length }) => sum + length, 0);
}

export type UnaryMethod = {
  readonly kind: "unary";
  readonly call: (request: Uint8Array, context: UnaryContext) => Promise<Answer>;
};
export type StreamMethod = {
  readonly kind: "stream";
  readonly open: (stream: ServerStream, context: CallContext) => StreamHandler;
};
/** Methods fail by throwing errors that `statusOf` knows. Others count as internal errors. */
export type Method = UnaryMethod | StreamMethod;

/** By path, as in `/etcdserverpb.KV/Range`. */
type Methods = ReadonlyMap<string, Method>;

/** Requests that are not calls of gRPC's. */
export type GatewayOptions = {
  /** Whether the methods can be called with JSON. */
  readonly isEnabled: boolean;
  /** The web pages that may ask, as in `https://example.org`, or `*` for all. */
  readonly origins: readonly string[];
  /** Answers questions about the member itself. Null for other paths. */
  readonly probe: (path: string, search: string) => Promise<WebAnswer> | null;
};

export type TransportOptions = {
  readonly methods: Methods;
  readonly listen: readonly PeerAddress[];
  /** Null for plain text. */
  readonly tls: TlsIdentity | null;
  /** In bytes. A larger message ends its call with `resourceExhausted`. */
  readonly maxMessageBytes: number;
  /** For requests that have arrived in part. */
  readonly arrivalRoom: ArrivalRoom;
  /** How much memory the messages that wait in all streams may take. Default: no limit. */
  readonly waitingBytes?: number;
  /** How much memory the open calls of all connections may take. Default: no limit. */
  readonly crowd?: Crowd;
  /** For data that wait for clients. Default: no limit. */
  readonly unreadRoom?: UnreadRoom;
  /** For one connection. */
  readonly maxConcurrentStreams: number;
  /** Without it, only gRPC is served. */
  readonly gateway?: GatewayOptions;
  /** Called when a call of one of `methods` has ended. */
  readonly onCall: (path: string, code: Code, seconds: number) => void;
  /** Called for each connection that was rejected, with the other side's address. */
  readonly onTurnedAway: (address: string, reason: string) => void;
};

export type Transport = {
  readonly addresses: readonly PeerAddress[];
  /** Uses these certificates for new connections. Only possible if the transport already uses TLS. */
  setTls(tls: TlsIdentity): void;
  /** Refuses new calls, waits for running ones, and ends those that remain after `graceMs`. */
  close(graceMs: number): Promise<void>;
};

/** @throws Error (by rejection) if it can't listen on an address; then no listener remains */
export type OpenTransport = (options: TransportOptions) => Promise<Transport>;
