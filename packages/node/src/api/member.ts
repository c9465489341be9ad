/** The member behind the services, with their common functions. */

import type { Backend } from "../server/backend.ts";
import { membersOf, revisionOf } from "../store/index.ts";
import type { ClientCommand, OpResult, StoreResult } from "../store/types.ts";
import { memoryShares } from "../memory.ts";
import type { MemoryShares } from "../memory.ts";
import { PendingBytes } from "../server/pending-bytes.ts";
import { SpareMemory } from "../spare-memory.ts";
import { AnswerRoom } from "./answer-room.ts";
import { Crowd } from "./crowd.ts";
import { REQUEST_ERRORS, STORE_ERRORS, fail } from "./errors.ts";
import { hexIdToInt64 } from "./int64.ts";
import type { Int64 } from "./int64.ts";
import type { ResponseHeader } from "./messages.ts";
import { SharedBytes } from "./shared-bytes.ts";
import { StatusError } from "./status.ts";
import { UnreadRoom } from "./transport/unread-room.ts";
import type { UnaryContext } from "./transport/transport.ts";
import { WatcherRoom } from "./watch/room.ts";
import { WriteAnswers } from "./write-answers.ts";

/** Long answers keep an old state of the store. They end after this time if the client does not read. */
export const UNREAD_MS = 60_000;

/** Limits for clients' requests, and times. */
export type ApiLimits = {
  /** etcd's `--max-request-bytes`. */
  readonly maxRequestBytes: number;
  /** etcd's `--max-txn-ops`. */
  readonly maxTxnOps: number;
  /** For one connection. */
  readonly maxConcurrentStreams: number;
  /** Whether clients may send JSON, by default yes; and the origins of web pages that may, by default none. */
  readonly gateway?: boolean;
  readonly cors?: readonly string[];
  /** The maximum number of sessions, and the maximum size of their stored answers: see `server/session-room.ts`. */
  readonly maxSessions?: number;
  readonly maxSessionBytes?: number;
  /** The maximal size of answers that are put together at the same time, by default a share of the memory. */
  readonly answerBytes?: number;
  /** The maximal size of all long requests that run, by default a share of the heap. */
  readonly longRequestBytes?: number;
  /** The maximal memory of all long requests that have arrived in part, by default a share of the heap. */
  readonly arrivingBytes?: number;
  /** The maximal memory of the requests that wait in all streams, by default a share of the heap. */
  readonly waitingBytes?: number;
  /** The maximal memory of all open calls and watchers, by default a share of the heap. */
  readonly callBytes?: number;
  /** Lowers the limits for long requests and answers. By default only the open calls and watchers count there. */
  readonly spare?: SpareMemory;
  /** The size of the waiting data of all calls from which on each queues little, by default a share of the heap. */
  readonly unreadBytes?: number;
  /** How long a client may stop reading a snapshot or another long answer, or sending a long request, by default `UNREAD_MS`. */
  readonly unreadMs?: number;
  /** Whether a member may still run an earlier version, which has other limits for sessions. */
  readonly isUpgrading?: () => boolean;
  /** The shares of the smallest heap among the members, by default those of this process. */
  readonly commonShares?: () => MemoryShares;
  /** The maximum number of watchers in one stream, by default ten thousand. */
  readonly maxWatchersPerStream?: number;
  /** The maximal memory of all watchers of the member, by default a share of the heap. */
  readonly watcherBytes?: number;
  /** The maximum size of one revision's events for a watcher without fragments, by default what clients accept. */
  readonly maxWatchResponseBytes?: number;
  /** The minimum time to live of a lease in seconds. Shorter leases could end with every change of leaders. */
  readonly leaseTtlMin: number;
  /** A stream that requires a leader ends after three times this long without one. */
  readonly electionMs: number;
  /** How often an idle watch reports progress, if its client has asked for that; by default every ten minutes. */
  readonly progressNotifyMs?: number;
};

export type Done = Extract<StoreResult, { readonly ok: true }>;

export class ApiMember {
  readonly backend: Backend;
  readonly limits: ApiLimits;
  readonly crowd: Crowd;
  readonly answerRoom: AnswerRoom;
  readonly watcherRoom: WatcherRoom;
  readonly unreadRoom: UnreadRoom;
  readonly sharedBytes: SharedBytes = new SharedBytes();
  /** A request is in the heap for as long as it waits, as for a leader or a lock. */
  readonly longRequests: PendingBytes;
  readonly #spare: SpareMemory;
  readonly #writeAnswers: WriteAnswers;
  readonly #clusterId: Int64;
  readonly #memberId: Int64;
  readonly #stopListeners = new Set<() => void>();
  #isStopping = false;

  /** Called for unexpected errors of handlers. */
  readonly onFault: (path: string, error: unknown) => void;

  constructor(backend: Backend, limits: ApiLimits, onFault: (path: string, error: unknown) => void) {
    this.backend = backend;
    this.onFault = onFault;
    this.limits = limits;
    const callBytes = limits.callBytes ?? memoryShares().callBytes;
    const spare = limits.spare ?? new SpareMemory(callBytes);
    this.#spare = spare;
    this.crowd = new Crowd(callBytes, spare);
    const answerBytes = limits.answerBytes ?? memoryShares().answerBytes;
    this.#writeAnswers = new WriteAnswers(answerBytes, spare);
    const othersBytes = (): number => (backend.writeBytes ?? 0) + answerBytes - spare.of(answerBytes);
    this.answerRoom = new AnswerRoom(answerBytes, othersBytes);
    this.watcherRoom = new WatcherRoom(limits.watcherBytes ?? memoryShares().watcherBytes, this.crowd);
    this.unreadRoom = new UnreadRoom(limits.unreadBytes ?? memoryShares().unreadBytes);
    this.longRequests = new PendingBytes(limits.longRequestBytes ?? memoryShares().pendingBytes);
    this.#clusterId = hexIdToInt64(backend.clusterId);
    this.#memberId = hexIdToInt64(backend.memberId);
  }

  /** `revision` is by default the store's current one. */
  header(revision: number = revisionOf(this.backend.store())): ResponseHeader {
    return { clusterId: this.#clusterId, memberId: this.#memberId, revision, raftTerm: this.backend.term };
  }

  /** Whether the member is about to stop. Calls that wait for other clients then end. */
  get isStopping(): boolean {
    return this.#isStopping;
  }

  stop(): void {
    this.#isStopping = true;
    for (const listener of this.#stopListeners) listener();
  }

  /** Calls `listener` when `isStopping` becomes true. Returns a function that prevents this. */
  onStop(listener: () => void): () => void {
    this.#stopListeners.add(listener);
    return () => this.#stopListeners.delete(listener);
  }

  isLearner(): boolean {
    const { memberId } = this.backend;
    return membersOf(this.backend.store()).some(({ id, isLearner }) => id === memberId && isLearner);
  }

  /** Counts a long request until `work` has ended. @throws MemberError (by rejection) `tooManyRequests`, or the error of `work` */
  duringLongRequest<T>(bytes: number, work: () => Promise<T>): Promise<T> {
    return this.longRequests.during(bytes, work, this.#spare.of(this.longRequests.bytesMax));
  }

  /**
   * Proposes a command. `requestBytes` is the size of the client's request. Fails with the store's error.
   *
   * @param client needed if the answer may be long
   */
  propose(command: ClientCommand, requestBytes: number, client?: Pick<UnaryContext, "onClosed">): Promise<Done> {
    if (requestBytes > this.limits.maxRequestBytes) return Promise.reject(new StatusError(REQUEST_ERRORS.tooLarge));
    const takeRoom = client && ((bytes: number): boolean => this.#writeAnswers.take(bytes, client));
    return this.backend.propose(command, null, takeRoom).then(done);
  }
}

export function done(result: StoreResult): Done {
  return result.ok ? result : fail(STORE_ERRORS[result.error]);
}

type ResultOf<Type extends OpResult["type"]> = Extract<OpResult, { readonly type: Type }>;

/** Checks the type of a command's result. Another one would be an error in the store. */
export function resultOf<Type extends OpResult["type"]>(value: Done["value"], type: Type): ResultOf<Type> {
  if (isOfType(value, type)) return value;
  throw new Error(`The store answered a ${type} with a ${value.type}.`);
}

function isOfType<Type extends OpResult["type"]>(value: Done["value"], type: Type): value is ResultOf<Type> {
  return value.type === type;
}
