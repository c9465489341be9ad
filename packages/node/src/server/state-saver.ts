/**
 * Keeps the applied state on the disk, so that a start has little to apply, and the log can be cut. `Compaction` decides when to
 * do either.
 */

import type { Plain } from "@quorate/core";
import type { Follower } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import { SLOW_FLUSH_MS } from "../shutdown.ts";
import type { Checkpoint, Storage } from "../storage/index.ts";
import { Compaction } from "./compaction.ts";
import type { CompactionLimits } from "./compaction.ts";
import { LaggingFollowers } from "./lagging-followers.ts";
import { READ_BYTES } from "./logged-reads.ts";
import { BREAK_TIMES } from "./stalled-snapshot.ts";

export type StateSaverOptions = {
  readonly storage: Pick<Storage<unknown>, "settle" | "save" | "storeChunks" | "changedBytes" | "room">;
  readonly limits: CompactionLimits;
  readonly electionMs: number;
  readonly clock: Clock;
  readonly onFailure: (error: unknown) => void;
  /** Called when about so many bytes of replaced pages are no longer used by any saved state. */
  readonly onReleased: (bytes: number) => void;
};

/** While the disk takes changes, work that can wait may add this share of the limit for them, and then has to wait. */
const ADDED_SHARE = 1 / 4;

/**
 * Changed pages in memory may have this many times the size at which the state is saved. Then commands have to wait for each portion
 * that the disk takes: a short wait for each, instead of a long one at the end, or too little memory.
 */
const UNSAVED_TIMES = 2;

/** After this time without new commits, the commit index is written to the disk. */
const SETTLE_MS = 100;

/**
 * The next flush may have to wait for that write, and two slow ones in a row would look like a lost member. So if a flush has taken this share of an
 * election timeout, the pause has to be so many election timeouts long.
 */
const SLOW_SHARE = 1 / 3;
const SLOW_SETTLE_TIMES = 10;

/** After this time, the log usually refers to the last saved state as well, and no longer to an earlier one. */
const RELEASED_MS = 500;

/** The log is kept for a follower that has been silent for up to so many election timeouts; during a transfer, for `BREAK_TIMES`. */
const SILENT_TIMES = 3;

export class StateSaver {
  readonly #options: StateSaverOptions;
  readonly #compaction: Compaction;
  readonly #lagging = new LaggingFollowers();
  /** The last commit index, and when it changed. */
  #committed = 0;
  #committedAt = 0;
  /** The save that is under way. */
  #saving: Promise<void> | null = null;
  /** The size of versions that deletions have moved into the history, and of commands, up to the last `relieve`. */
  #archived = 0;
  #relievedAt = 0;
  /** The write that `relieve` has begun, and the size of what the work that can wait has changed since then. */
  #relief: Promise<void> | null = null;
  #added = 0;
  /** The size of replaced pages that earlier saved states have, and when the last one was saved: null once that was reported. */
  #replaced = 0;
  #savedAt: number | null = null;
  /** When a chunk of this member's snapshot was last sent. */
  #chunkSentAt = -Infinity;
  /** The time that the last flush has taken. */
  #flushMs = 0;
  /** Whether the last saved state is older than the snapshot. Its pages stay on the disk until another one replaces it. */
  #isOutdated = false;

  constructor(options: StateSaverOptions) {
    this.#options = options;
    this.#compaction = new Compaction(options.limits);
  }

  get loggedBytes(): number {
    return this.#compaction.loggedBytes;
  }

  onApplied(command: Plain, changes = 1): void {
    this.#compaction.onApplied(command, this.#options.clock.now(), changes);
  }

  /** So many reads are in the log before an applied command. */
  onLoggedReads(reads: number): void {
    this.#compaction.onSkipped(reads, READ_BYTES);
  }

  /** `archived` is the size in bytes of what has become part of the history, and `replaced` that of stored pages that were replaced. */
  onSwept(changes: number, archived: number, replaced: number): void {
    this.#compaction.onSwept(changes);
    this.#archived += archived;
    this.#added += archived + replaced;
  }

  /** A command has moved so many bytes into the history. Neither its own size shows them, nor do the replaced pages. */
  onArchived(bytes: number): void {
    this.#archived += bytes;
  }

  /** A start has found this state, after the commands that were applied so far. The log can be cut there when it is long enough. */
  onFound(checkpoint: Checkpoint): void {
    this.#relievedAt = this.#compaction.appliedBytes;
    this.#compaction.onSaved({ ...this.#compaction.mark(checkpoint), isFound: true });
  }

  /** A snapshot from another member has replaced the state. `hasSaved` if the disk has a saved state, which is then an earlier one. */
  onRestored(hasSaved: boolean): void {
    this.#compaction.onRestored();
    this.#isOutdated = hasSaved || this.#saving !== null;
  }

  /** With some protocols a member that does not lead sends snapshots too, and does not know what their receivers lack. */
  onChunkSent(): void {
    this.#chunkSentAt = this.#options.clock.now();
  }

  /** A write of the log has taken this time. */
  onFlush(ms: number): void {
    this.#flushMs = ms;
  }

  /** Called after each turn of the protocol. @param onWrite gets the write of the commit index, if it is time for that */
  onTurn(committed: number, onWrite: (written: Promise<void>) => void = () => undefined): void {
    const { clock, electionMs } = this.#options;
    const now = clock.now();
    const pauseMs = this.#flushMs < SLOW_SHARE * electionMs ? SETTLE_MS : SLOW_SETTLE_TIMES * electionMs;
    if (committed !== this.#committed) {
      this.#committed = committed;
      this.#committedAt = now;
    } else if (now - this.#committedAt >= pauseMs) {
      onWrite(this.settle(committed));
    }
    if (this.#savedAt === null || now - this.#savedAt < RELEASED_MS) return;
    this.#options.onReleased(this.#replaced);
    this.#replaced = 0;
    this.#savedAt = null;
  }

  /**
   * Usually the next write stores the commit index. Without a next write, a start would not know that the last entries are
   * committed.
   */
  settle(committed: number): Promise<void> {
    return this.#options.storage.settle(committed).catch(this.#options.onFailure);
  }

  /** The saved state that should replace the beginning of the log now, or null. `followers` is null if no member asks this one for entries. */
  cut(followers: readonly Follower[] | null): Checkpoint | null {
    const { clock, electionMs } = this.#options;
    const now = clock.now();
    // A cut would make the transfer of a snapshot begin again.
    const isSending = now - this.#chunkSentAt < BREAK_TIMES * electionMs;
    const needed = this.#lagging.neededAfter(followers, now, (isSending ? BREAK_TIMES : SILENT_TIMES) * electionMs);
    // Also those that are down count here: they may be back before the log has its full length.
    const shared = (followers ?? []).reduce((least, { match }) => Math.min(least, match), Infinity);
    return this.#compaction.next(needed, followers?.length === 0, isSending ? 0 : shared);
  }

  /** Saves the present state, if it is time. `followers` is as for `cut`, and `stateBytes` is the size of all its pages. */
  saveIfDue(present: () => Checkpoint, followers: readonly Follower[] | null, stateBytes: number): void {
    const { storage, limits, clock, onFailure } = this.#options;
    // A state this small can't exceed the limit for unsaved pages. Saving it early would only repeat writes of the same pages.
    const isSmall = stateBytes < limits.changedBytes * UNSAVED_TIMES;
    const isAlone = followers?.length === 0;
    // What was moved into the history only counts against the memory. The cheap saves that keep a start short go on.
    const isFull = !isSmall && storage.changedBytes + this.#archived >= limits.changedBytes;
    const changedBytes = isFull ? limits.changedBytes : storage.changedBytes;
    if (this.#saving !== null) return;
    if (!this.#isOutdated && !this.#compaction.isDue(clock.now(), changedBytes, { isAlone, isSmall })) return;
    this.#save(present()).catch(onFailure);
  }

  /** During a compaction, a save writes entries that are about to be removed. That is only worth it to keep the log short. */
  saveIfLogNeeds(present: () => Checkpoint): void {
    if (this.#saving === null && this.#compaction.isDueForLog()) this.#save(present()).catch(this.#options.onFailure);
  }

  #save(checkpoint: Checkpoint): Promise<void> {
    const { storage, clock } = this.#options;
    const begun = clock.now();
    const mark = this.#compaction.mark(checkpoint);
    this.#isOutdated = false;
    this.#archived = 0;
    this.#relievedAt = this.#compaction.appliedBytes;
    this.#replaced += storage.changedBytes;
    this.#saving = storage.save(checkpoint).then(() => {
      this.#saving = null;
      this.#savedAt = clock.now();
      this.#compaction.onSaved(mark, this.#savedAt - begun);
    });
    return this.#saving;
  }

  /**
   * Finishes the save under way, and saves the last state if the next start would have much to apply. `last` returns null if it
   * can't be saved.
   */
  async saveAtStop(last: () => Checkpoint | null): Promise<void> {
    while (this.#saving !== null) await this.#saving;
    const checkpoint = this.#compaction.isDueAtStop(this.#flushMs >= SLOW_FLUSH_MS) ? last() : null;
    if (checkpoint !== null) await this.#save(checkpoint);
  }

  /**
   * While work is left that can wait, the state is seldom saved, but the changed pages take memory. If they take too much, this writes
   * them without a list. It returns this write if the work has to wait for it. Commands alone don't make it wait: they can keep the
   * disk busy all the time, and then the work would never end.
   */
  relieve(pages: () => readonly Plain[]): Promise<void> | null {
    const { storage, limits, onFailure } = this.#options;
    if (this.#relief === null && storage.changedBytes + this.#newBytes >= limits.changedBytes) {
      this.#archived = 0;
      this.#relievedAt = this.#compaction.appliedBytes;
      this.#added = 0;
      this.#replaced += storage.changedBytes;
      this.#relief = storage.storeChunks(pages()).then(() => {
        this.#relief = null;
      });
      this.#relief.catch(onFailure);
    }
    return this.#added < limits.changedBytes * ADDED_SHARE ? null : this.#relief;
  }

  /** Null if the next command may change the state. Otherwise it has to wait for this. */
  room(): Promise<void> | null {
    const { storage, limits } = this.#options;
    return storage.room(limits.changedBytes * UNSAVED_TIMES, this.#newBytes);
  }

  /** The size of the data that deletions have moved into the history, and commands have added, since the last write began. */
  get #newBytes(): number {
    return this.#archived + this.#compaction.appliedBytes - this.#relievedAt;
  }
}
