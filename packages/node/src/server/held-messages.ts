/**
 * Holds back messages that bring work while too much of it waits in memory. A member takes in entries many times as fast as it applies
 * them, and a line can be faster than the disk. So a member that is slower than the others would run out of memory.
 *
 * To the protocol this is a slow line: the leader goes on with the others, or it waits if it needs this member.
 */

import type { NodeId } from "@quorate/core";
import { Queue } from "../queue.ts";
import type { Clock } from "../shell/clock.ts";

/** The size of all work that has come so far, in two parts. */
export type Backlog = { readonly doneBytes: number; readonly waitingBytes: number };

export type HeldMessagesOptions<Message> = {
  /** Whether a message adds to the backlog. */
  readonly bringsWork: (message: Message) => boolean;
  /** Whether a message has to stay behind earlier ones that wait. */
  readonly isInOrder: (message: Message) => boolean;
  readonly bytesOf: (message: Message) => number;
  readonly backlog: Backlog;
  /** With a backlog of this size the member is far behind. */
  readonly bytesMax: () => number;
  /** The size that the held messages of each sender may have. Default: the same. */
  readonly heldBytesMax?: () => number;
  readonly electionMs: number;
  readonly clock: Pick<Clock, "now">;
  readonly leader: () => NodeId | null;
  readonly deliver: (from: NodeId, message: Message) => void;
  /** Called for each message that brings work and can't pass at once. */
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

/** A member that is far behind takes this share of what it gets done. So its backlog shrinks, and the line does not stand still. */
const PACE = 3 / 4;

/**
 * One command or write can take seconds, and some protocols have their heartbeats among the entries. So a message is delivered
 * after this share of an election timeout in any case, unless the backlog has grown by `ADDED_SHARE` of the limit.
 */
const QUIET_SHARE = 1 / 4;
const ADDED_SHARE = 1 / 2;

/**
 * A leader that is silent for this share of an election timeout may be down. Its late messages would put off the election. Other senders
 * have no heartbeats, and may be waiting for an answer.
 */
const SILENT_SHARE = 1 / 2;

/**
 * The quorum of a new leader may need this member, and then all clients wait until it has the rest of the log. So for some election
 * timeouts after a change of the leader, its backlog may be several times as large.
 */
const AFTER_CHANGE = { elections: 10, times: 3 };

/** After so many bytes the rest waits for the next turn, so that no turn becomes long. */
const TURN_BYTES = 256 * 1024;

export class HeldMessages<Message> {
  readonly #options: HeldMessagesOptions<Message>;
  readonly #lines = new Map<NodeId, Line<Message>>();
  /** What was done when the member was last not far behind, and the size of the work that it has taken since. */
  #doneBefore = 0;
  #taken = 0;
  #leaderChangedAt = -Infinity;

  constructor(options: HeldMessagesOptions<Message>) {
    this.#options = options;
  }

  receive(from: NodeId, message: Message): void {
    const { bringsWork, isInOrder, bytesOf, clock, deliver, bytesMax, heldBytesMax = bytesMax, onHeld } = this.#options;
    const known = this.#lines.get(from);
    if (known === undefined && !this.#isFarBehind) return deliver(from, message);
    const now = clock.now();
    if (known !== undefined) known.heardAt = now;
    const hasWork = bringsWork(message);
    if (!hasWork && (known === undefined || !isInOrder(message))) return deliver(from, message);
    if (hasWork) onHeld();
    const line = known ?? { held: new Queue(), bytes: 0, hasGap: false, heardAt: now, deliveredAt: now };
    this.#lines.set(from, line);
    line.hasGap ||= line.bytes >= heldBytesMax();
    if (!line.hasGap) {
      const bytes = bytesOf(message);
      line.held.add({ message, bytes });
      line.bytes += bytes;
    }
    // While its work waits for the disk, this member may have no turns.
    this.release();
  }

  /** The leader or the term has changed. */
  onLeaderChange(): void {
    this.#leaderChangedAt = this.#options.clock.now();
  }

  /** Delivers the held messages whose time has come. Call it in each turn. */
  release(): void {
    const { backlog, clock, electionMs, leader, onDropped } = this.#options;
    if (!this.#isFarBehind) [this.#doneBefore, this.#taken] = [backlog.doneBytes, 0];
    for (const [from, line] of this.#lines) {
      const now = clock.now();
      const isSilent = now - line.heardAt >= electionMs * SILENT_SHARE && from === leader();
      if (!isSilent) this.#releaseOf(from, line, now);
      if (!isSilent && !line.held.isEmpty) continue;
      this.#lines.delete(from);
      if (isSilent || line.hasGap) onDropped(from);
    }
  }

  #releaseOf(from: NodeId, line: Line<Message>, now: number): void {
    const { bringsWork, deliver } = this.#options;
    const end = line.bytes - TURN_BYTES;
    for (let next = line.held.first; next !== undefined && line.bytes > end; next = line.held.first) {
      if (bringsWork(next.message)) {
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
    if (backlog.waitingBytes < bytesMax()) return false;
    const isAfterChange = clock.now() - this.#leaderChangedAt < electionMs * AFTER_CHANGE.elections;
    return !isAfterChange || backlog.waitingBytes >= bytesMax() * AFTER_CHANGE.times;
  }

  /** Whether a member that is far behind may take more work, so long after the last message. */
  #mayTake(quietMs: number): boolean {
    const { backlog, bytesMax, electionMs } = this.#options;
    const done = backlog.doneBytes - this.#doneBefore;
    return this.#taken <= (quietMs >= electionMs * QUIET_SHARE ? done + bytesMax() * ADDED_SHARE : done * PACE);
  }
}
