/** The watchers of one stream, and the messages to their client. */

import { TIMER_MS_MAX } from "../../shell/clock.ts";
import { Pace } from "../../store/index.ts";
import { textOf } from "../convert.ts";
import type { ApiMember } from "../member.ts";
import { tooManyEvents, WATCH_ERRORS } from "../errors.ts";
import { numberOf } from "../int64.ts";
import { MESSAGE_BYTES_MAX } from "../long-message.ts";
import type { WatchCreateRequest, WatchRequest, WatchResponse } from "../messages.ts";
import { hasTime, nextSlice } from "../time-slices.ts";
import type { Message, ServerStream } from "../transport/transport.ts";
import type { Batch } from "./batch.ts";
import type { WatchHub } from "./hub.ts";
import { intervalOf } from "./intervals.ts";
import { Reserve } from "./reserve.ts";
import { encodeWatchResponse } from "./responses.ts";
import type { WatcherRoom } from "./room.ts";
import { watchIdField, watchIdOf } from "./watch-id.ts";
import type { WatchId } from "./watch-id.ts";
import { WatcherIndex } from "./watcher.ts";
import type { Watcher } from "./watcher.ts";

/** The id in responses that are not for a single watcher. */
const NO_WATCHER = -1;

/** As in etcd. */
const PROGRESS_NOTIFY_MS = 10 * 60_000;

/** Each watcher takes memory as long as its stream lives, and clients use one stream for all their watches. */
const WATCHERS_MAX = 10_000;

const NO_PUT = 0;
const NO_DELETE = 1;

export class WatchSession {
  /** The watchers that are behind. */
  readonly behind: WatcherIndex = new WatcherIndex();
  readonly #member: ApiMember;
  readonly #hub: WatchHub;
  readonly #stream: ServerStream;
  readonly #memory: WatcherRoom;
  readonly #watchers = new Map<WatchId, Watcher>();
  /** The watchers that began at a later revision than the next, until that is seen to have come. */
  readonly #early = new Set<Watcher>();
  #nextId = 0;
  #isPaused = false;
  /** Only while the stream is full, and has several watchers. */
  #reserve: Reserve | null = null;
  /** The applied revisions at the first and at the last request for progress that is not answered. */
  #asked: { readonly first: number; readonly last: number } | null = null;
  /** Whether it is time for the regular reports of progress. */
  #isNotifyDue = false;
  /** Whether their timer has fired, and they wait for a slice of time. */
  #awaitsSlice = false;
  /** Resolves when there is room to send again. */
  #room: { readonly promise: Promise<void>; readonly resolve: () => void } | null = null;
  #progressTimer: NodeJS.Timeout | null = null;

  constructor(member: ApiMember, hub: WatchHub, stream: ServerStream, memory: WatcherRoom = member.watcherRoom) {
    this.#memory = memory;
    this.#member = member;
    this.#hub = hub;
    this.#stream = stream;
    hub.enter(this);
  }

  /** Whether so much waits to be sent that no more should be added. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Handles a client's message. If the client does not read answers, the promise waits until there is room for them. */
  message({ createRequest, cancelRequest, progressRequest }: WatchRequest): Promise<void> | void {
    if (createRequest !== null) this.#create(createRequest);
    else if (cancelRequest !== null) this.#cancel(watchIdOf(cancelRequest.watchId));
    else if (progressRequest !== null) this.#wantProgress();
    return this.#room?.promise;
  }

  drained(): void {
    this.#isPaused = false;
    this.#reserve = null;
    this.#room?.resolve();
    this.#room = null;
    this.reportProgress();
    this.#hub.wake(this);
  }

  closed(): void {
    if (this.#progressTimer !== null) clearInterval(this.#progressTimer);
    this.#room?.resolve();
    void this.#leave();
  }

  /** One client can leave with hundreds of streams, each with thousands of watchers. */
  async #leave(): Promise<void> {
    // Nothing more is encoded for the watchers that are left.
    this.#isPaused = true;
    this.#reserve = null;
    // The pace is only this stream's, and many may leave in one turn.
    if (this.#watchers.size > 1 && !hasTime()) await nextSlice();
    const pace = new Pace();
    for (const watcher of this.#watchers.values()) {
      this.#remove(watcher);
      if (pace.onRead(0) !== null && !hasTime()) await nextSlice();
    }
    this.#hub.forget(this);
  }

  /**
   * Sends a watcher the events that it lacks, of a batch that was collected up to the revision `upTo`. Returns the first revision
   * that was not sent, since the stream or the batch had no more room, or null.
   */
  deliver(watcher: Watcher, batch: Batch, upTo: number): number | null {
    const { limits } = this.#member;
    const portions = batch.portionsFrom(watcher.next);
    for (const portion of portions) {
      if (this.#isPaused && !this.#takeReserve(watcher, portion.bytes)) return portion.first;
      if (!watcher.fragment && portion.bytes > (limits.maxWatchResponseBytes ?? MESSAGE_BYTES_MAX)) {
        this.#cancelLong(watcher, portion.last);
        return null;
      }
      // A client that restarts its watch continues after this revision, so it must not be ahead of the events sent.
      const header = this.#member.header(portion === portions.at(-1) && batch.rest === null ? upTo : portion.last);
      const fragmentBytes = watcher.fragment ? limits.maxRequestBytes : null;
      for (const response of this.#hub.responses.of(header, watcher.id, portion.fields, fragmentBytes)) {
        this.#sendBytes(response);
      }
      watcher.active = true;
    }
    return batch.rest === null || watcher.next > upTo ? null : Math.max(batch.rest, watcher.next);
  }

  #takeReserve(watcher: Watcher, bytes: number): boolean {
    if (this.#member.unreadRoom.isFull) return false;
    return this.#reserve !== null && !this.behind.has(watcher) && this.#reserve.take(watcher.id, bytes);
  }

  /** Clients accept no response with all events of this revision. */
  #cancelLong(watcher: Watcher, revision: number): void {
    this.#remove(watcher);
    const header = this.#member.header(revision);
    this.#send({ header, watchId: watchIdField(watcher.id), canceled: true, cancelReason: tooManyEvents(revision) });
  }

  cancelCompacted(watcher: Watcher): void {
    this.#remove(watcher);
    this.#send({ watchId: watchIdField(watcher.id), canceled: true, compactRevision: this.#hub.appliedCompacted });
  }

  /** Sends the reports of progress that are due, as far as that is possible now. The hub calls it again until none is left. */
  reportProgress(): void {
    if (!this.#hub.isDelivering) {
      if (this.#isNotifyDue) this.#notifyProgress();
      this.#answerProgress();
    }
    this.#hub.wantProgress(this, this.#isNotifyDue || this.#asked !== null);
  }

  /**
   * Answers a request for progress once all watchers have what was applied before it. That needs no room: the client's further requests
   * are not read while there is none.
   */
  #answerProgress(): void {
    const { revision } = this.#hub;
    if (this.#asked === null || revision < this.#asked.first || !this.#isUpToDate()) return;
    const { last } = this.#asked;
    this.#asked = revision < last ? { first: last, last } : null;
    this.#send({ watchId: NO_WATCHER });
  }

  #isUpToDate(): boolean {
    if (this.behind.size > 0) return false;
    for (const watcher of this.#early) {
      if (!this.#hub.isUpToDate(watcher)) return false;
      this.#early.delete(watcher);
    }
    return true;
  }

  #create(request: WatchCreateRequest): void {
    this.#hub.refresh();
    const revision = this.#hub.appliedRevision;
    const startRevision = numberOf(request.startRevision);
    const watchId = watchIdOf(request.watchId);
    const range = { key: textOf(request.key), rangeEnd: textOf(request.rangeEnd) };
    // As in etcd, an empty key means the smallest one.
    if (range.key === "") range.key = "\0";
    const interval = intervalOf(range);
    if (startRevision < 0) return this.#refuse(WATCH_ERRORS.compacted);
    if (interval.start >= interval.end) return this.#refuse(WATCH_ERRORS.emptyRange);
    if (this.#watchers.size >= (this.#member.limits.maxWatchersPerStream ?? WATCHERS_MAX)) {
      return this.#refuse(WATCH_ERRORS.tooMany);
    }
    if (watchId !== 0 && this.#watchers.has(watchId)) return this.#refuse(WATCH_ERRORS.duplicateId);
    if (!this.#memory.take(range)) return this.#refuse(WATCH_ERRORS.noMemory);

    const watcher: Watcher = {
      id: watchId === 0 ? this.#freeId() : watchId,
      session: this,
      interest: {
        range,
        interval,
        ignorePuts: request.filters.includes(NO_PUT),
        ignoreDeletes: request.filters.includes(NO_DELETE),
        prevKv: request.prevKv,
      },
      progressNotify: request.progressNotify,
      fragment: request.fragment,
      next: startRevision === 0 ? revision + 1 : startRevision,
      active: false,
    };
    this.#watchers.set(watcher.id, watcher);
    if (watcher.next > this.#hub.revision + 1) this.#early.add(watcher);
    this.#send({ header: this.#member.header(revision), watchId: watchIdField(watcher.id), created: true });
    this.#hub.add(watcher);
    if (watcher.progressNotify) this.#startProgressTimer();
  }

  #freeId(): number {
    while (this.#watchers.has(this.#nextId)) this.#nextId += 1;
    return this.#nextId++;
  }

  #refuse(cancelReason: string): void {
    this.#send({ watchId: NO_WATCHER, created: true, canceled: true, cancelReason });
  }

  #cancel(id: WatchId): void {
    const watcher = this.#watchers.get(id);
    // etcd does not answer for an unknown id either.
    if (watcher === undefined) return;
    this.#remove(watcher);
    this.#send({ watchId: watchIdField(id), canceled: true });
    this.reportProgress();
  }

  #remove(watcher: Watcher): void {
    if (this.#watchers.delete(watcher.id)) this.#memory.giveBack(watcher.interest.range);
    this.#early.delete(watcher);
    this.#hub.delete(watcher);
  }

  #wantProgress(): void {
    this.#hub.refresh();
    const last = this.#hub.appliedRevision;
    this.#asked = { first: this.#asked?.first ?? last, last };
    this.reportProgress();
  }

  #startProgressTimer(): void {
    const ms = Math.min(this.#member.limits.progressNotifyMs ?? PROGRESS_NOTIFY_MS, TIMER_MS_MAX);
    this.#progressTimer ??= setInterval(() => void this.#onProgressTimer(), ms).unref();
  }

  /** The timers of streams that were opened together fire together. */
  async #onProgressTimer(): Promise<void> {
    if (this.#awaitsSlice) return;
    this.#awaitsSlice = true;
    await nextSlice();
    this.#awaitsSlice = false;
    this.#isNotifyDue = true;
    this.reportProgress();
  }

  /** Reports progress to watchers that have received nothing for a while. */
  #notifyProgress(): void {
    this.#isNotifyDue = false;
    for (const watcher of this.#watchers.values()) {
      if (!watcher.progressNotify || this.#isPaused) continue;
      if (!watcher.active && this.#hub.isUpToDate(watcher)) this.#send({ watchId: watchIdField(watcher.id) });
      watcher.active = false;
    }
  }

  #send(response: WatchResponse): void {
    this.#sendBytes(encodeWatchResponse({ header: this.#member.header(this.#hub.revision), ...response }));
  }

  #sendBytes(bytes: Message): void {
    if (this.#stream.send(bytes) || this.#isPaused) return;
    this.#isPaused = true;
    if (this.#watchers.size > 1) this.#reserve = new Reserve();
    let resolve = (): void => {};
    const promise = new Promise<void>((resolved) => {
      resolve = resolved;
    });
    this.#room = { promise, resolve };
  }
}
