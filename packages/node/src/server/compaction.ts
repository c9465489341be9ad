/**
 * Decides when to save the state, and when a saved state replaces the beginning of the log.
 *
 * A member starts with the latest saved state and applies the later entries of the log, so states are saved often. The log is
 * cut rarely, and at an earlier state, so that its latest commands stay there for members that lack a few of them.
 */

import { sizeOf } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { Checkpoint } from "../storage/index.ts";

export type CompactionLimits = {
  /** The number of commands after which there is another snapshot. */
  readonly commands: number;
  /** The size of commands, in bytes, after which there is another snapshot. */
  readonly bytes: number;
  /** The share of both that stays in the log. */
  readonly kept: number;
  /** The number of changed bytes after which pages are saved, since they take memory until then. */
  readonly changedBytes: number;
};

/**
 * How much longer the log may get for a follower that is receiving a snapshot. Without the entries after it, the follower would
 * need another snapshot.
 */
const HELD_TIMES = { commands: 10, bytes: 2 };
/** Frequent snapshots don't make a transfer shorter, so this many commands may always stay if their bytes fit. */
const HELD_COMMANDS_MIN = 100_000;

/**
 * A log whose commands no member needs from this one is cut once their size is so many times what it keeps. Each full garbage
 * collection has to mark them, and a start has to decode them.
 */
const SHARED_TIMES = 2;

/** Numbers of commands, their bytes, and the keys and versions that they changed, since this process started. */
type Count = { readonly commands: number; readonly bytes: number; readonly changes: number };

/** A saved state, with what was applied up to it. `isFound` if a start has found it. */
type Mark = { readonly checkpoint: Checkpoint; readonly isFound?: true } & Count;

type Situation = {
  /** Whether the member has no others. */
  readonly isAlone?: boolean;
  /** Whether the whole state fits into the limit for unsaved pages. */
  readonly isSmall?: boolean;
};

const ZERO: Count = { commands: 0, bytes: 0, changes: 0 };

/** With fewer changes, saving the state costs more than applying them at the next start. */
const CHANGES_MIN = 5_000;
/**
 * Changed pages are saved if they have at most this many bytes for each change: that takes little of the time for applying them.
 */
const BYTES_PER_CHANGE = 300;
/**
 * A member without others saves fewer changes once the first of them is this old, since its clients have to wait for its next start.
 * In a larger cluster they need not, and the saves would only delay writes.
 */
const PERIOD_MS = 500;
const PERIOD_CHANGES_MIN = 100;
/** The period is at least so many times as long as the last save took, since a large state or a slow disk makes each one costly. */
const PERIOD_TIMES = 20;
/**
 * Such a member does not wait for the end of the period if commands pause, since the save then delays none. A pause takes at least
 * this time, and so many times as long as the last save, so that the time between two writes to a slow disk does not count as one.
 */
const PAUSE_MS = 20;
const PAUSE_TIMES = 2;
/** After this time without commands, the state is saved for the next start. */
const IDLE_MS = 3_000;
const IDLE_CHANGES_MIN = 500;
/** A save at a stop delays no command, and a start applies commands slowly, since V8 has not compiled that code yet. */
const STOP_CHANGES_MIN = 100;

export class Compaction {
  readonly #limits: CompactionLimits;
  #applied: Count = ZERO;
  /** The state before the log's first entry, and the last saved state. */
  #cut: Count = ZERO;
  #saved: Count = ZERO;
  /** Saved states at which the log can be cut, the oldest first. */
  #marks: Mark[] = [];
  #appliedAt = 0;
  /** When the first command after the last `mark` was applied. */
  #firstAppliedAt: number | null = null;
  /** How long the last save took. */
  #savingMs = 0;

  constructor(limits: CompactionLimits) {
    this.#limits = limits;
  }

  /** The size of all commands that were applied, in bytes. */
  get appliedBytes(): number {
    return this.#applied.bytes;
  }

  /** The size of the applied commands that are still in the log. */
  get loggedBytes(): number {
    return this.#applied.bytes - this.#cut.bytes;
  }

  /** A single command can change all keys. */
  onApplied(command: Plain, now: number, changed = 1): void {
    const { commands, bytes, changes } = this.#applied;
    this.#applied = { commands: commands + 1, bytes: bytes + sizeOf(command), changes: changes + changed };
    this.#appliedAt = now;
    this.#firstAppliedAt ??= now;
  }

  /** So many entries of the log come before an applied command, and deliver nothing. They count as commands that change nothing. */
  onSkipped(entries: number, bytesEach: number): void {
    const { commands, bytes, changes } = this.#applied;
    this.#applied = { commands: commands + entries, bytes: bytes + entries * bytesEach, changes };
  }

  /** Called when so many versions that a compaction had hidden were removed. */
  onSwept(changed: number): void {
    const { commands, bytes, changes } = this.#applied;
    this.#applied = { commands, bytes, changes: changes + changed };
  }

  /** Whether to save the state now. `changedBytes` is the size of pages to write that replace stored ones. */
  isDue(now: number, changedBytes: number, { isAlone = false, isSmall = false }: Situation = {}): boolean {
    const { commands: commandsMax, kept, changedBytes: changedMax } = this.#limits;
    const { commands, changes } = this.#since(this.#saved);
    if (commands === 0) return false;
    if (changedBytes >= changedMax && !isSmall) return true;
    if (this.isDueForLog()) return true;
    if (now - this.#appliedAt >= IDLE_MS && changes >= IDLE_CHANGES_MIN) return true;
    if (changedBytes > changes * BYTES_PER_CHANGE) return false;
    if (changes >= Math.min(CHANGES_MIN, commandsMax * kept)) return true;
    if (!isAlone || changes < PERIOD_CHANGES_MIN) return false;
    if (now - this.#appliedAt >= Math.max(PAUSE_MS, this.#savingMs * PAUSE_TIMES)) return true;
    return now - (this.#firstAppliedAt ?? now) >= Math.max(PERIOD_MS, this.#savingMs * PERIOD_TIMES);
  }

  /** Whether the log needs another saved state at which it can be cut. */
  isDueForLog(): boolean {
    const { commands, bytes } = this.#since(this.#saved);
    return commands >= this.#limits.commands || bytes >= this.#limits.bytes * this.#limits.kept;
  }

  /**
   * Whether a member that stops should save its state, since its next start would have much to apply. On a slow disk, that takes longer
   * than applying few changes, and a stop has little time.
   */
  isDueAtStop(isDiskSlow: boolean): boolean {
    const { commands, changes } = this.#since(this.#saved);
    // A sweep changes the state without a command, but a member must not have two different snapshots for one index.
    return commands > 0 && changes >= (isDiskSlow ? CHANGES_MIN : STOP_CHANGES_MIN);
  }

  /** The data to keep about a state that is being saved. */
  mark(checkpoint: Checkpoint): Mark {
    this.#firstAppliedAt = null;
    return { checkpoint, ...this.#applied };
  }

  /** While the state was being saved, the log may have been cut, or another member's snapshot may have replaced it. */
  onSaved(mark: Mark, tookMs = 0): void {
    this.#savingMs = tookMs;
    if (mark.commands <= this.#cut.commands) return;
    this.#saved = countOf(mark);
    this.#marks.push(mark);
  }

  /**
   * The saved state that should replace the beginning of the log now, or null. Some followers need the log after the index
   * `needed`: it stays up to `HELD_TIMES` and `HELD_COMMANDS_MIN`. Without other members (`isAlone`) the log is only needed for
   * the next start. Then it is cut at the last saved state, since it takes memory and time at that start: sooner than usual if it
   * has more commands than the state has chunks, which a cut has to list. So is a large log, if no member is known to lack
   * entries up to the index `shared`.
   */
  next(needed: number = Infinity, isAlone = false, shared = 0): Checkpoint | null {
    const { commands, bytes, kept } = this.#limits;
    const log = this.#since(this.#cut);
    // A start knows only the latest state. At a member that restarts often, none would ever get old.
    const isOverdue = log.commands >= commands * (1 + 2 * kept) || log.bytes >= bytes * (1 + 2 * kept);
    const isOld = (of: Mark): boolean => {
      if (isAlone || (isOverdue && of.isFound === true)) return true;
      const since = this.#since(of);
      return since.commands >= commands * kept || since.bytes >= bytes * kept;
    };
    // Only the latest sufficiently old state is needed. The others would keep pages on the disk.
    const latest = this.#marks.findLastIndex(isOld);
    if (latest > 0) this.#marks = this.#marks.slice(latest);
    const [chosen] = this.#marks;
    if (chosen === undefined || !isOld(chosen)) return null;
    const share = kept + (isAlone ? 0 : 1);
    const isUnused = isAlone || (chosen.checkpoint.applied <= shared && log.bytes >= bytes * kept * SHARED_TIMES);
    const isEarly = isUnused && log.commands > chosen.checkpoint.chunks.length;
    if (!isEarly && log.commands < commands * share && log.bytes < bytes * share) return null;
    const heldCommands = Math.max(commands * HELD_TIMES.commands, HELD_COMMANDS_MIN);
    const isLong = log.commands >= heldCommands || log.bytes >= bytes * HELD_TIMES.bytes;
    if (chosen.checkpoint.applied > needed && !isLong) return null;
    this.#cut = countOf(chosen);
    this.#marks = this.#marks.slice(1);
    return chosen.checkpoint;
  }

  /** Called when a snapshot from another member was restored: earlier commands are no longer in the log. */
  onRestored(): void {
    this.#cut = this.#applied;
    this.#saved = this.#applied;
    this.#marks = [];
  }

  #since({ commands, bytes, changes }: Count): Count {
    const { commands: allCommands, bytes: allBytes, changes: allChanges } = this.#applied;
    return { commands: allCommands - commands, bytes: allBytes - bytes, changes: allChanges - changes };
  }
}

/** Without the saved state, which would stay in memory. */
function countOf({ commands, bytes, changes }: Count): Count {
  return { commands, bytes, changes };
}
