import type { NodeId, Plain } from "@quorate/core";
import type { TlsIdentity } from "../security/tls.ts";

/** An address to listen on for other members. With port 0, the system chooses one. */
export type PeerAddress = { readonly host: string; readonly port: number };

/** The same interface as pino's. */
export type PeerLog = {
  debug(details: object, message: string): void;
  info(details: object, message: string): void;
  warn(details: object, message: string): void;
};

export type PeerLimits = {
  /** The maximum size of a frame, including its header. Longer messages are not sent, and end the connection if received. */
  readonly frameMax: number;
  /** The same for strangers, which only ask small questions. */
  readonly strangerFrameMax: number;
  /** From this size on, a message uses the second connection to its peer. */
  readonly bulkMin: number;
  /** While that connection is made, shorter messages wait so long to keep their order. Some are heartbeats. */
  readonly orderWaitMs: number;
  /** After attempts to make that connection have failed for so long, long messages use the first one, and delay heartbeats. */
  readonly bypassAfterMs: number;
  /** The maximum size of the queue for one connection; further messages are dropped. */
  readonly queueMax: number;
  /** The same while the connection is not there, unless it is being made and the other one is open. */
  readonly offlineQueueMax: number;
  /** The maximum number of incoming connections. */
  readonly connectionsMax: number;
  /** The maximum number of strangers among them. */
  readonly strangersMax: number;
  /** The maximum number of unanswered questions on one connection. */
  readonly asksMax: number;
  /** The time from the connection to the end of the handshakes. */
  readonly handshakeMs: number;
  /** The maximum duration of a stranger's connection. */
  readonly strangerMs: number;
  readonly pingMs: number;
  /** After so many pings without any data from the other side, the connection is closed. On a full line, later: see `FullLine`. */
  readonly missedPingsMax: number;
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
};

export const peerLimits: PeerLimits = {
  frameMax: 64 * 1024 * 1024,
  strangerFrameMax: 64 * 1024,
  bulkMin: 64 * 1024,
  orderWaitMs: 300,
  bypassAfterMs: 3_000,
  queueMax: 64 * 1024 * 1024,
  offlineQueueMax: 1024 * 1024,
  connectionsMax: 1_024,
  strangersMax: 64,
  asksMax: 1_024,
  handshakeMs: 5_000,
  strangerMs: 60_000,
  pingMs: 1_000,
  missedPingsMax: 5,
  backoffMinMs: 50,
  backoffMaxMs: 2_000,
};

export type PeersOptions = {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly listen: readonly PeerAddress[];
  /** This member's certificate, and the trusted ones. Null for no TLS, in both directions. */
  readonly tls: TlsIdentity | null;
  /**
   * Called for each message of a member. It is plain data, but not checked otherwise. Its byte strings keep the whole message in
   * memory, and more.
   */
  onMessage(from: NodeId, message: Plain): void;
  /**
   * Called for each question, with the asking member, or null for a stranger. If the promise is rejected, the asking side gets
   * a `PeerError` with the code `refused` and the same message.
   */
  onAsk(from: NodeId | null, question: Plain): Promise<Plain>;
  /** If an applied entry has removed `node` from the cluster, the number of entries applied here; otherwise null. */
  removedBy?(node: NodeId): number | null;
  /** Called when a member of this cluster is turned away, since it is neither a peer nor known to be removed. */
  onUnknown?(node: NodeId): void;
  /**
   * Called when the member `by`, to which this one has connected, reports that the first `applied` entries have removed this
   * one. With TLS, the certificate of `by` matches its known address; without, any program listening there can claim this.
   */
  onRemoved?(by: NodeId, applied: number): void;
  onPeerChange?(peer: NodeId, isConnected: boolean): void;
  /** The first question to each member that this one connects to, if any. */
  readonly introduction?: PeerIntroduction;
  /** What the others learn when they connect, such as forms of messages that members of earlier versions don't read. */
  readonly features?: readonly string[];
  /**
   * Called when messages to `peer` may have been lost, since a connection broke or its queue was full; only once new ones can
   * be sent again.
   */
  onLoss?(peer: NodeId): void;
  readonly log: PeerLog;
  readonly limits?: Partial<PeerLimits>;
};

/**
 * A question that a member must answer before anything else is sent to it. Both methods return the reason why the connection
 * can't be used, or null.
 */
export type PeerIntroduction = {
  /** @param features those that the other side has announced */
  question(features: readonly string[]): Plain;
  onAnswer(of: NodeId, answer: Plain): string | null;
  /** Called if the other side has refused the question, or does not know it. */
  onFailure(reason: string): string | null;
};

export type PeerStatus = {
  readonly peer: NodeId;
  readonly isConnected: boolean;
  readonly queuedBytes: number;
  /** Messages that were queued and sent, or lost with a connection. */
  readonly sentMessages: number;
  readonly droppedMessages: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The duration of the latest ping. Null before the first answer. */
  readonly rttMs: number | null;
};

export type Peers = {
  /** The addresses on which it listens, with the ports that the system chose. */
  readonly addresses: readonly PeerAddress[];
  /** Adds a peer, or changes its addresses: `http://host:port` or `https://host:port`, tried in turn. Open connections stay. */
  setPeer(peer: NodeId, urls: readonly string[]): void;
  removePeer(peer: NodeId): void;
  /**
   * Queues a message, or drops it if there is no such peer or no room. A queued message may still be lost, and messages may
   * overtake each other, but hardly those sent as `isInOrder`. Never blocks, and never throws because of a peer. Returns whether it
   * was queued. One that `isBulk` travels as a long one does, since many like it follow.
   *
   * @throws CodecError if the message is not plain data
   */
  send(to: NodeId, message: Plain, isInOrder?: boolean, isBulk?: boolean): boolean;
  /** Resolves when all messages that were sent to this peer so far have arrived, or are lost. */
  arrived(to: NodeId): Promise<void>;
  /** The longest time that a peer's message has taken so far, of those that were arriving during the last `pingMs`; else 0. */
  receivingMs(): number;
  /** Whether a connected peer has announced this feature, on all its connections: see `PeersOptions`. */
  hasFeature(peer: NodeId, feature: string): boolean;
  /** Whether a peer has announced it when it was last connected. */
  hadFeature(peer: NodeId, feature: string): boolean;
  /** For each peer, all that it has announced then. */
  lastFeatures(): readonly (readonly string[])[];
  /**
   * `isBulk` is for questions of which so many may come that heartbeats must not wait behind them.
   *
   * @throws PeerError (by rejection), or CodecError if the question is not plain data
   */
  ask(
    to: NodeId | { readonly urls: readonly string[] },
    question: Plain,
    timeoutMs: number,
    isBulk?: boolean,
  ): Promise<Plain>;
  status(): readonly PeerStatus[];
  /** Uses these renewed certificates for new connections. Only possible if it already uses TLS. */
  setTls(tls: TlsIdentity): void;
  /** Resolves when all connections are closed and nothing listens any more. */
  close(): Promise<void>;
};

/**
 * The reason why there is no answer.
 *
 * - unreachable: no connection could be made; the question was not sent
 * - noRoom: too much waits for this peer already; the question was not sent
 * - tooLarge: the question is longer than a frame may be; it was not sent
 * - unknownPeer: there is no known address of this peer
 * - clusterMismatch, wrongMember, notMember, removed, versionMismatch, notAllowed: the other side refuses this one, see
 *   `RefusalCode`; the question was not sent
 * - notIntroduced: the introduction failed, see `PeerIntroduction`; the question was not sent
 * - refused: the other side understood the question, and gives the reason why there is no answer
 * - timeout: it is unknown whether the question arrived
 * - closed: the connection broke; it is unknown whether the question arrived
 * - stopped: these peers were closed, or the peer was removed
 */
export type PeerErrorCode =
  | "unreachable"
  | "noRoom"
  | "tooLarge"
  | "unknownPeer"
  | "refused"
  | "timeout"
  | "closed"
  | "stopped"
  | "notIntroduced"
  | RefusalCode;

/**
 * The reason why the listening side refuses a connection.
 *
 * - clusterMismatch: the two belong to different clusters
 * - wrongMember: the address belongs to another member
 * - notMember: the connecting side is not known as a member here
 * - removed: the connecting side was removed from the cluster, as is known here, see `Removal`
 * - versionMismatch: the two use different versions
 * - notAllowed: the certificate does not have an allowed name
 */
export type RefusalCode =
  | "clusterMismatch"
  | "wrongMember"
  | "notMember"
  | "removed"
  | "versionMismatch"
  | "notAllowed";

/**
 * The message to a member that was removed while it was down: the cluster, the member, and the number of entries that the
 * sender has applied.
 */
export type Removal = { readonly clusterId: string; readonly member: NodeId; readonly applied: number };

export class PeerError extends Error {
  readonly code: PeerErrorCode;

  constructor(code: PeerErrorCode, message: string) {
    super(message);
    this.name = "PeerError";
    this.code = code;
  }
}
