/**
 * Holds back messages with entries while too many commands wait to be applied. A member takes entries into its log many times as fast
 * as it applies them, and the log is in memory. So one that applies more slowly than the others would run out of memory.
 *
 * To the protocol this is a slow line: the leader goes on with the others and sends a snapshot later, or it waits if it needs this member.
 */

import { sizeOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { Queue } from "../queue.ts";
import type { Clock } from "../shell/clock.ts";

/** The size of all commands that were delivered, in two parts. */
type Backlog = { readonly appliedBytes: number; readonly waitingBytes: number };

export type HeldEntriesOptions<Message> = {
  readonly kinds: { hasEntries(message: Message): boolean; isInOrder(message: Message): boolean };
  readonly backlog: Backlog;
  /** With a backlog of this size the member is far behind. The held messages of each sender may have the same size. */
  readonly bytesMax: number;
  readonly electionMs: number;
  readonly clock: Pick<Clock, "now">;
  readonly deliver: (from: NodeId, message: Message) => void;
  /** Called for each message with entries that has to wait. */
  readonly onHeld: () => void;
  /** Called when messages of that member were dropped, and it should send them again now. */
  readonly onDropped: (from: NodeId) => void;
};

/** The waiting messages of one sender. */
type Line<Message> = {
  readonly held: Queue<{ readonly message: Message; readonly bytes: number }>;
  bytes: number;
  /** Whether a message had no room. The later ones would be of no use after that gap. */
  hasGap: boolean;
  heardAt: number;
  deliveredAt: number;
};

/** A member that is far behind takes this share of what it applies. So its backlog shrinks, and the line does not stand still. */
const PACE = 1 / 2;

/**
 * One command can take seconds, and some protocols have their heartbeats among the entries. So a message is delivered after this share
 * of an election timeout in any case, unless the backlog has grown by `ADDED_SHARE` of the limit.
 */
const QUIET_SHARE = 1 / 4;
const ADDED_SHARE = 1 / 2;

/** A sender that is silent for this share of an election timeout may be down. Its late messages would put off the election. */
const SILENT_SHARE = 1 / 2;

/**
 * The quorum of a new leader may need this member, and then all clients wait until it has the rest of the log. So for some election
 * timeouts after a change of the leader, its backlog may be several times as large.
 */
const AFTER_CHANGE = { elections: 10, times: 3 };

/** After so many bytes the rest waits for the next turn, so that no turn becomes long. */
const TURN_BYTES = 256 * 1024;

export class HeldEntries<Message extends Plain> {
  readonly #options: HeldEntriesOptions<Message>;
  readonly #lines = new Map<NodeId, Line<Message>>();
  /** The applied bytes when the member was last not far behind, and the size of the entries that it has taken since. */
  #appliedBefore = 0;
  #taken = 0;
  #leaderChangedAt = -Infinity;

  constructor(options: HeldEntriesOptions<Message>) {
    this.#options = options;
  }

  receive(from: NodeId, message: Message): void {
    const { kinds, clock, deliver, bytesMax, onHeld } = this.#options;
    const known = this.#lines.get(from);
    if (known === undefined && !this.#isFarBehind) return deliver(from, message);
    const now = clock.now();
    if (known !== undefined) known.heardAt = now;
    const hasEntries = kinds.hasEntries(message);
    if (!hasEntries && (known === undefined || !kinds.isInOrder(message))) return deliver(from, message);
    if (hasEntries) onHeld();
    const line = known ?? { held: new Queue(), bytes: 0, hasGap: false, heardAt: now, deliveredAt: now };
    this.#lines.set(from, line);
    line.hasGap ||= line.bytes >= bytesMax;
    if (!line.hasGap) {
      const bytes = sizeOf(message);
      line.held.add({ message, bytes });
      line.bytes += bytes;
    }
    // While the applier waits for the disk, this member may have no turns.
    this.release();
  }

  /** The leader or the term has changed. */
  onLeaderChange(): void {
    this.#leaderChangedAt = this.#options.clock.now();
  }

  /** Delivers the held messages whose time has come. Call it in each turn. */
  release(): void {
    const { backlog, clock, electionMs, onDropped } = this.#options;
    if (!this.#isFarBehind) [this.#appliedBefore, this.#taken] = [backlog.appliedBytes, 0];
    for (const [from, line] of this.#lines) {
      const now = clock.now();
      const isSilent = now - line.heardAt >= electionMs * SILENT_SHARE;
      if (!isSilent) this.#releaseOf(from, line, now);
      if (!isSilent && !line.held.isEmpty) continue;
      this.#lines.delete(from);
      if (isSilent || line.hasGap) onDropped(from);
    }
  }

  #releaseOf(from: NodeId, line: Line<Message>, now: number): void {
    const { kinds, deliver } = this.#options;
    const end = line.bytes - TURN_BYTES;
    for (let next = line.held.first; next !== undefined && line.bytes > end; next = line.held.first) {
      if (kinds.hasEntries(next.message)) {
        if (this.#isFarBehind && !this.#mayTake(now - line.deliveredAt)) return;
        this.#taken += next.bytes;
      }
      line.held.take();
      line.bytes -= next.bytes;
      line.deliveredAt = now;
      deliver(from, next.message);
    }
  }

  get #isFarBehind(): boolean {
    const { backlog, bytesMax, clock, electionMs } = this.#options;
    if (backlog.waitingBytes < bytesMax) return false;
    const isAfterChange = clock.now() - this.#leaderChangedAt < electionMs * AFTER_CHANGE.elections;
    return !isAfterChange || backlog.waitingBytes >= bytesMax * AFTER_CHANGE.times;
  }

  /** Whether a member that is far behind may take more entries, so long after the last message. */
  #mayTake(quietMs: number): boolean {
    const { backlog, bytesMax, electionMs } = this.#options;
    const applied = backlog.appliedBytes - this.#appliedBefore;
    return this.#taken <= (quietMs >= electionMs * QUIET_SHARE ? applied + bytesMax * ADDED_SHARE : applied * PACE);
  }
}
